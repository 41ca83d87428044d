package io.grape.transport;

import io.aeron.Publication;
import io.grape.platform.HotPath;

/** The result of an offer, which callers must check. {@link #SENT} does not imply delivery. */
public enum SendOutcome {
    /** The message was appended to the term buffer, or queued for it. */
    SENT(0),
    /** The publication is back pressured; retry later. */
    BACK_PRESSURED(1),
    /** No subscriber is connected. */
    NOT_CONNECTED(2),
    /** The term is being rotated; retry immediately. */
    ADMIN_ACTION(3),
    /** The publication is closed or could not be created. */
    CLOSED(4),
    /** The publication has reached its maximum position and must be re-created. */
    MAX_POSITION_EXCEEDED(5),
    /** The message exceeds the maximum length of a request or reply. */
    TOO_LONG(6);

    /** Number of outcomes. */
    static final int COUNT = 7;

    private final int counterIndex;

    SendOutcome(int counterIndex) {
        this.counterIndex = counterIndex;
    }

    /** Returns this outcome's counter index, from 0 to {@code COUNT - 1}. */
    int counterIndex() {
        return counterIndex;
    }

    /** Converts the return value of {@code Publication.offer} to an outcome. */
    @HotPath
    static SendOutcome of(long position) {
        if (position >= 0) {
            return SENT;
        }
        if (position == Publication.BACK_PRESSURED) {
            return BACK_PRESSURED;
        }
        if (position == Publication.NOT_CONNECTED) {
            return NOT_CONNECTED;
        }
        if (position == Publication.ADMIN_ACTION) {
            return ADMIN_ACTION;
        }
        if (position == Publication.MAX_POSITION_EXCEEDED) {
            return MAX_POSITION_EXCEEDED;
        }
        return CLOSED;
    }

    /** Returns whether the failure is transient, so that a retry may soon succeed. */
    public boolean isTransient() {
        return this == BACK_PRESSURED || this == ADMIN_ACTION;
    }
}
