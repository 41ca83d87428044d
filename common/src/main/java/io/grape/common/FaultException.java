package io.grape.common;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Signals a failure of a disk, a file or the Aeron media driver. The severity specifies what must be stopped to avoid
 * losing acknowledged writes.
 */
public final class FaultException extends GrapeException {
    private static final long serialVersionUID = 1L;

    /** The required response to a fault. */
    public enum Severity {
        /** The operation can be retried. */
        RETRY,
        /** The local replica must neither vote nor lead until it is repaired. */
        FAIL_GROUP,
        /** The process must stop because its in-memory and on-disk state may have diverged. */
        FAIL_NODE
    }

    private final Severity severity;

    /**
     * @param severity the required response
     * @param code the error code
     * @param message description including the path, offset, expected and actual values, and remedy
     * @param cause the underlying exception, or null
     */
    public FaultException(Severity severity, ErrorCode code, String message, @Nullable Throwable cause) {
        super(code, message, cause);
        this.severity = severity;
    }

    /** Returns the fault for failed I/O that stops the node. */
    public static FaultException io(String message, @Nullable Throwable cause) {
        return new FaultException(Severity.FAIL_NODE, ErrorCode.IO_FAILURE, message, cause);
    }

    /** Returns the fault for corrupt data, which stops the node unless the replica is quarantined instead. */
    public static FaultException corrupt(String message, @Nullable Throwable cause) {
        return new FaultException(Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, message, cause);
    }

    /** Returns the required response to this fault. */
    public Severity severity() {
        return severity;
    }
}
