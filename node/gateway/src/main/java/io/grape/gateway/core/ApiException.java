package io.grape.gateway.core;

import io.grape.client.collection.UpdateException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.strict.RateErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A failure as Qdrant's clients expect it: an HTTP status, from which the gRPC code follows, and a message. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(ApiException.class);

    private final int status;
    private final int retryAfterSeconds;

    /** Creates a failure with an HTTP status and the complete message for the client. */
    public ApiException(int status, String message) {
        this(status, message, status == 429 ? 1 : 0);
    }

    private ApiException(int status, String message, int retryAfterSeconds) {
        super(message, null, false, false);
        this.retryAfterSeconds = retryAfterSeconds;
        this.status = status;
    }

    /** Returns the failure of a Qdrant operation that Grape lacks, with advice on what to use instead. */
    public static ApiException notImplemented(String operation, String equivalent) {
        return new ApiException(501, "Not implemented: Grape does not support " + operation + "; " + equivalent);
    }

    /** Translates any failure. An unexpected one is logged, and its details are withheld from the client. */
    public static ApiException of(Throwable failure) {
        if (failure instanceof ApiException known) {
            return known;
        }
        if (!(failure instanceof GrapeException error)) {
            return internal(failure);
        }
        String text = String.valueOf(error.getMessage());
        if (error instanceof UpdateException update && isPartialBecauseOfANode(update)) {
            return unavailable(text);
        }
        return switch (error.code()) {
            case MALFORMED_REQUEST -> new ApiException(400, "Format error in JSON body: " + text);
            case VALIDATION_FAILED -> new ApiException(422, "Validation error in JSON body: " + text);
            case UNKNOWN_VECTOR -> new ApiException(400, "Wrong input: " + ErrorPhrases.unknownVector(text));
            case DIMENSION_MISMATCH -> new ApiException(400, "Wrong input: " + ErrorPhrases.wrongDimension(text));
            case NOT_FINITE, PAYLOAD_TOO_LARGE, PAYLOAD_CONFLICT -> new ApiException(400, "Wrong input: " + text);
            case BAD_REQUEST,
                    INVALID_K,
                    INVALID_EF,
                    BATCH_TOO_LARGE,
                    WRITE_TOO_EXPENSIVE,
                    FILTER_TOO_WIDE,
                    STRICT_MODE_VIOLATION,
                    SHARD_KEY_EXISTS,
                    EMPTY_BATCH,
                    MESSAGE_TOO_LARGE,
                    COLLECTION_LIMIT,
                    COMPACTED,
                    INVALID_CONFIGURATION,
                    UNSUPPORTED_VERSION,
                    NODE_NOT_EMPTY -> new ApiException(400, "Bad request: " + text);
            case AUTHENTICATION_FAILED -> new ApiException(401, text);
            case FORBIDDEN -> new ApiException(403, "Forbidden: " + text);
            case UNKNOWN_COLLECTION -> new ApiException(404, "Not found: " + ErrorPhrases.unknownCollection(text));
            case UNKNOWN_POINT -> new ApiException(404, "Not found: " + ErrorPhrases.unknownPoint(text));
            // Qdrant answers 404 only if both a target and its fallback are missing.
            case UNKNOWN_SHARD_KEY ->
                text.startsWith("Neither ")
                        ? new ApiException(404, "Not found: " + text)
                        : new ApiException(400, "Bad request: " + text);
            case TIMED_OUT -> new ApiException(408, "Timeout: " + text);
            case COLLECTION_EXISTS ->
                new ApiException(
                        ErrorPhrases.isUsedByAlias(text) ? 400 : 409, "Wrong input: " + ErrorPhrases.nameInUse(text));
            case VERSION_MISMATCH -> new ApiException(412, "Precondition failed: " + text);
            case BACK_PRESSURE, SESSION_LIMIT, SEQUENCE_OUT_OF_WINDOW, RATE_LIMITED -> tooManyRequests(error, text);
            case NOT_LEADER,
                    NO_QUORUM,
                    NOT_OWNER,
                    MIGRATING,
                    NODE_STOPPING,
                    POSITION_NOT_REACHED,
                    LEADERSHIP_LOST,
                    QUARANTINED,
                    SESSION_UNKNOWN,
                    SESSION_EXPIRED,
                    STALE_CATALOG,
                    OUTCOME_UNKNOWN,
                    IO_FAILURE,
                    CLIENT_CLOSED -> unavailable(text);
            case MEMORY_LIMIT, STORAGE_FULL -> new ApiException(507, "Insufficient storage: " + text);
            case DATA_CORRUPT -> new ApiException(500, "Service internal error: " + text);
            default -> internal(failure);
        };
    }

    private static ApiException tooManyRequests(GrapeException error, String text) {
        int seconds = error.code() == ErrorCode.RATE_LIMITED
                ? RateErrors.retryAfterSeconds(error).orElse(0)
                : 1;
        return new ApiException(429, "Rate limiting exceeded: " + text, seconds);
    }

    /** A 4xx would blame the request, and clients would assume that nothing was written or repeat all of it. */
    private static boolean isPartialBecauseOfANode(UpdateException update) {
        return !update.hadNoEffect()
                && switch (update.code()) {
                    case AUTHENTICATION_FAILED, FORBIDDEN, UNSUPPORTED_VERSION -> true;
                    case BACK_PRESSURE, SESSION_LIMIT, SEQUENCE_OUT_OF_WINDOW, RATE_LIMITED -> true;
                    case STRICT_MODE_VIOLATION -> !ErrorPhrases.isTextTooLong(String.valueOf(update.getMessage()));
                    default -> false;
                };
    }

    static ApiException unavailable(String reason) {
        return new ApiException(503, "Service unavailable: " + reason);
    }

    private static ApiException internal(Throwable failure) {
        LOG.error("Gateway request failed: code={}", ErrorCode.INTERNAL, failure);
        return new ApiException(500, "Service internal error: see the node's log for details");
    }

    /** Returns the HTTP status code. */
    public int status() {
        return status;
    }

    /** Returns the seconds after which a client should repeat the request, or 0 to give no such advice. */
    public int retryAfterSeconds() {
        return retryAfterSeconds;
    }

    /** Returns the name of the gRPC status code. */
    public String grpcCode() {
        return switch (status) {
            case 400, 422 -> "INVALID_ARGUMENT";
            case 401 -> "UNAUTHENTICATED";
            case 403 -> "PERMISSION_DENIED";
            case 404 -> "NOT_FOUND";
            case 408 -> "DEADLINE_EXCEEDED";
            case 409 -> "ALREADY_EXISTS";
            case 412 -> "FAILED_PRECONDITION";
            case 413, 429, 507 -> "RESOURCE_EXHAUSTED";
            case 501 -> "UNIMPLEMENTED";
            case 503 -> "UNAVAILABLE";
            default -> "INTERNAL";
        };
    }
}
