package io.grape.codecs;

import io.grape.codecs.sbe.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a request was rejected because it is invalid or cannot currently be served.
 *
 * <p>The {@linkplain #code() code} is the wire protocol's error code. The message describes the problem and its
 * remedy.
 */
public class GrapeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /**
     * @param code the error code
     * @param message description of the problem and its remedy
     */
    public GrapeException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /**
     * @param code the error code
     * @param message description of the problem and its remedy
     * @param cause the underlying exception, or null
     */
    public GrapeException(ErrorCode code, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** Returns the error code. */
    public ErrorCode code() {
        return code;
    }
}
