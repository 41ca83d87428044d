package io.grape.mapping;

/** A table is ambiguous, or a row does not fit its mapping. */
public final class MappingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message is shown to the user. */
    public MappingException(String message) {
        super(message);
    }
}
