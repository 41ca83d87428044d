package io.grape.reads.points;

import io.grape.codecs.RequestView;
import io.grape.engine.trace.RequestTrace;
import io.grape.vectors.search.WorkMeter;

/** The work meter that a {@link QueryWorker} gives to a handler. */
public interface ReadMeter extends WorkMeter {
    /** The size above which a request counts as long. */
    int LONG_REQUEST_BYTES = 256 << 10;

    /** The cost of analyzing a byte of text. */
    int COST_PER_REQUEST_BYTE = 256;

    /** Returns the trace of the running read, to which the handler reports its plan and the rows that it read. */
    RequestTrace trace();

    /** Returns whether the client may send the read again even though it was admitted. */
    default boolean isTentative() {
        return false;
    }

    /** Returns whether the read has run before, and was stopped to let shorter ones pass. */
    default boolean isRestarted() {
        return false;
    }

    /**
     * Charges in advance for a long request, whose decoded form can take dozens of times its size. The read then runs as a long
     * one from its start, so few such reads hold memory at once.
     */
    default void chargeForLength(RequestView request) {
        if (request.length() > LONG_REQUEST_BYTES) {
            charge((long) request.length() * COST_PER_REQUEST_BYTE);
        }
    }
}
