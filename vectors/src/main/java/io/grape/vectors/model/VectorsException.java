package io.grape.vectors.model;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the vector module rejects a request or encounters a storage failure; {@link #reason} distinguishes the
 * cases. Where applicable, the message gives the file and the expected and actual values.
 */
public sealed class VectorsException extends RuntimeException permits DamagedPointException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** Creates an exception without a cause. */
    public VectorsException(Reason reason, String message) {
        this(reason, message, null);
    }

    /** Creates an exception with an underlying cause. */
    public VectorsException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns the reason for the rejection or failure. */
    public Reason reason() {
        return reason;
    }
}
