package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;

/** The timeout of a write that was certainly not applied, which its message says. */
public final class UnappliedWriteTimeout extends GrapeException {
    private static final long serialVersionUID = 1L;

    private final String messageAsPart;

    UnappliedWriteTimeout(String message, String messageAsPart) {
        super(ErrorCode.TIMED_OUT, message);
        this.messageAsPart = messageAsPart;
    }

    /** Returns the error for a write that is one part of an update, of which other parts were applied. */
    public GrapeException asPart() {
        return withMessage(messageAsPart);
    }
}
