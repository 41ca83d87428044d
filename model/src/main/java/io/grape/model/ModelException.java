package io.grape.model;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;

/** Signals that a value or request is invalid regardless of the stored data. The code tells the kinds apart. */
public class ModelException extends GrapeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a specific code, such as {@code DIMENSION_MISMATCH}. */
    public ModelException(ErrorCode code, String message) {
        super(code, message);
    }

    /** Creates an exception with a specific code and details. */
    public ModelException(ErrorCode code, ErrorDetails details, String message) {
        super(code, details, message);
    }

    /** Returns a {@code MALFORMED_REQUEST}: the input does not parse into the expected type. */
    public static ModelException malformed(String message) {
        return new ModelException(ErrorCode.MALFORMED_REQUEST, message);
    }

    /** Returns a {@code VALIDATION_FAILED}: a value parses, but is outside its permitted range. */
    public static ModelException invalid(String message) {
        return new ModelException(ErrorCode.VALIDATION_FAILED, message);
    }

    /** Returns a {@code BAD_REQUEST}: valid values contradict each other or the schema, or a feature is unsupported. */
    public static ModelException badRequest(String message) {
        return new ModelException(ErrorCode.BAD_REQUEST, message);
    }
}
