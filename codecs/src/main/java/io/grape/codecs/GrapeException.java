package io.grape.codecs;

import io.grape.codecs.sbe.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a request was rejected because it is invalid or cannot currently be served.
 *
 * <p>The {@linkplain #code() code} is the wire protocol's error code. The message describes the problem and its
 * remedy, for people. Programs read the {@linkplain #details() details} instead.
 */
public class GrapeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final ErrorDetails details;

    /**
     * @param code the error code
     * @param message description of the problem and its remedy
     */
    public GrapeException(ErrorCode code, String message) {
        this(code, ErrorDetails.NONE, message);
    }

    /**
     * @param code the error code
     * @param message description of the problem and its remedy
     * @param cause the underlying exception, or null
     */
    public GrapeException(ErrorCode code, String message, @Nullable Throwable cause) {
        this(code, ErrorDetails.NONE, message, cause);
    }

    /** Creates an exception with details. */
    public GrapeException(ErrorCode code, ErrorDetails details, String message) {
        this(code, details, message, null);
    }

    /** Creates an exception with details and the underlying exception, which may be null. */
    public GrapeException(ErrorCode code, ErrorDetails details, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
        this.details = details;
    }

    /** Returns an exception with the same code and details but another message, whose cause is this one. */
    public GrapeException withMessage(String message) {
        return new GrapeException(code, details, message, this);
    }

    /** Returns the message, which is never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Returns the reason, the subject, and the expected and actual values, as far as they are known. */
    public ErrorDetails details() {
        return details;
    }

    /** Returns the error code. */
    public ErrorCode code() {
        return code;
    }
}
