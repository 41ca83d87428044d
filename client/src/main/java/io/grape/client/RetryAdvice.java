package io.grape.client;

import io.grape.codecs.sbe.ErrorCode;

/**
 * Classifies error codes by how a caller should respond to them.
 *
 * <p>The client already retries {@link #ANOTHER_NODE}, {@link #LATER} and {@link #SAME_SEQUENCE} errors until the
 * request's deadline, so applications mostly see timeouts and the other categories. The exception is a read that
 * overload has shed: it fails with {@code BACK_PRESSURE} once the retry budget is spent. {@code RATE_LIMITED} is
 * reported at once too.
 */
public enum RetryAdvice {
    /** Retry on another node, for example because leadership has changed or the node is shutting down. */
    ANOTHER_NODE("retry on another node"),
    /** The condition is temporary. Retry the same request after a delay. */
    LATER("retry after a delay"),
    /**
     * The write may have been applied. A retry is deduplicated only if it uses the same client id and sequence
     * number; calling a {@link GrapeClient} method again assigns a new number.
     */
    SAME_SEQUENCE("the outcome is unknown: read the data to check, or repeat the write if it is idempotent"),
    /**
     * The write may have been applied, and the cluster has discarded its deduplication record. Read the data to find
     * out.
     */
    READ_BACK("the outcome is unknown and a retry cannot be deduplicated: read the data to check"),
    /** The request cannot succeed unless it is changed. */
    CHANGE_REQUEST("correct the request"),
    /** An operator must resolve a problem with limits, storage, credentials or configuration. */
    OPERATOR("operator action is required: see the error message"),
    /** Retrying cannot help, because an internal error occurred or the client is closed. */
    NEVER("do not retry");

    private final String description;

    RetryAdvice(String description) {
        this.description = description;
    }

    /** Returns a human-readable description of the advice. */
    public String description() {
        return description;
    }

    /** Returns whether resending the unchanged request can succeed. */
    public boolean isRetryable() {
        return this == ANOTHER_NODE || this == LATER || this == SAME_SEQUENCE;
    }

    /**
     * Classifies an error code.
     *
     * @param code the code from a {@link io.grape.codecs.GrapeException} or an error callback
     * @return the recommended response
     */
    public static RetryAdvice of(ErrorCode code) {
        return switch (code) {
            case NOT_LEADER, NO_QUORUM, QUARANTINED, NOT_OWNER, NODE_STOPPING, SESSION_UNKNOWN -> ANOTHER_NODE;
            case BACK_PRESSURE, MIGRATING, POSITION_NOT_REACHED, SESSION_LIMIT, RATE_LIMITED -> LATER;
            case LEADERSHIP_LOST, TIMED_OUT, OUTCOME_UNKNOWN -> SAME_SEQUENCE;
            case SESSION_EXPIRED -> READ_BACK;
            case SEQUENCE_OUT_OF_WINDOW,
                    VERSION_MISMATCH,
                    UNKNOWN_POINT,
                    PAYLOAD_CONFLICT,
                    COMPACTED,
                    MALFORMED_MESSAGE,
                    MESSAGE_TOO_LARGE,
                    MALFORMED_REQUEST,
                    VALIDATION_FAILED,
                    BAD_REQUEST,
                    UNKNOWN_VECTOR,
                    UNKNOWN_SHARD_KEY,
                    SHARD_KEY_EXISTS,
                    STALE_CATALOG,
                    UNKNOWN_COLLECTION,
                    COLLECTION_EXISTS,
                    DIMENSION_MISMATCH,
                    NOT_FINITE,
                    INVALID_K,
                    INVALID_EF,
                    BATCH_TOO_LARGE,
                    WRITE_TOO_EXPENSIVE,
                    FILTER_TOO_WIDE,
                    STRICT_MODE_VIOLATION,
                    EMPTY_BATCH,
                    PAYLOAD_TOO_LARGE -> CHANGE_REQUEST;
            case AUTHENTICATION_FAILED,
                    FORBIDDEN,
                    UNSUPPORTED_VERSION,
                    COLLECTION_LIMIT,
                    MEMORY_LIMIT,
                    STORAGE_FULL,
                    PORT_IN_USE,
                    DATA_OWNED_BY_OTHER_NODE,
                    DATA_FORMAT_UNSUPPORTED,
                    DATA_LOCKED,
                    DISK_SPACE,
                    DATA_CORRUPT,
                    INVALID_CONFIGURATION,
                    NODE_NOT_EMPTY,
                    IO_FAILURE -> OPERATOR;
            case OK, CLIENT_CLOSED, INTERNAL, NULL_VAL, SBE_UNKNOWN -> NEVER;
        };
    }
}
