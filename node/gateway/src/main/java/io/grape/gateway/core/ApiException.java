package io.grape.gateway.core;

import io.grape.client.collection.UpdateException;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.model.schema.StrictMode;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A failure as Qdrant's clients expect it: an HTTP status, from which the gRPC code follows, and a message. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(ApiException.class);

    private static final Set<ErrorCode> OPEN_OUTCOMES = Set.of(
            ErrorCode.TIMED_OUT,
            ErrorCode.LEADERSHIP_LOST,
            ErrorCode.SESSION_EXPIRED,
            ErrorCode.CLIENT_CLOSED,
            ErrorCode.IO_FAILURE,
            ErrorCode.OUTCOME_UNKNOWN);

    private final int status;
    private final int retryAfterSeconds;
    private final String grpcMessage;
    private final String grpcCode;

    /** Creates a failure with an HTTP status and the complete message for the client. */
    public ApiException(int status, String message) {
        this(status, message, message, status == 429 ? 1 : 0);
    }

    private ApiException(int status, String message, String grpcMessage, int retryAfterSeconds) {
        this(status, message, grpcMessage, retryAfterSeconds, grpcCode(status));
    }

    private ApiException(int status, String message, String grpcMessage, int retryAfterSeconds, String grpcCode) {
        super(message, null, false, false);
        this.grpcCode = grpcCode;
        this.retryAfterSeconds = retryAfterSeconds;
        this.status = status;
        this.grpcMessage = grpcMessage;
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
        ApiException translated = translate(error);
        boolean isPartial = error instanceof UpdateException update
                && !update.hadNoEffect()
                && (translated.invitesRepeat() || isFaultOfANode(update));
        return isPartial ? outcomeUnknown(error.getMessage(), error.code() == ErrorCode.TIMED_OUT) : translated;
    }

    /** Like {@link #of}, for a request that changes data or the cluster. */
    public static ApiException ofWrite(Throwable failure) {
        // Only the error of an embedding model has one of these codes and a subject, and it precedes the write.
        if (failure instanceof GrapeException error
                && !(error instanceof UpdateException)
                && OPEN_OUTCOMES.contains(error.code())
                && error.details().subject().isEmpty()) {
            return outcomeUnknown(error.getMessage(), error.code() == ErrorCode.TIMED_OUT);
        }
        return of(failure);
    }

    /**
     * Returns the failure of a write that may have been applied, in whole or in part. Browsers repeat a request after 408, and service
     * meshes after 503 and {@code UNAVAILABLE}, which would apply an increment twice.
     */
    static ApiException outcomeUnknown(String reason, boolean isTimeout) {
        String message = (isTimeout ? "Timeout" : "Service internal error") + ": " + reason
                + ". The write may have been applied; repeat it only if that is harmless";
        return new ApiException(500, message, message, 0, isTimeout ? "DEADLINE_EXCEEDED" : "UNKNOWN");
    }

    private boolean invitesRepeat() {
        return status == 408 || status == 429 || status == 503;
    }

    private static ApiException translate(GrapeException error) {
        String text = error.getMessage();
        ErrorDetails details = error.details();
        return switch (error.code()) {
            case MALFORMED_REQUEST -> inBody(400, "Format", text);
            case VALIDATION_FAILED -> inBody(422, "Validation", text);
            case UNKNOWN_VECTOR -> new ApiException(400, "Wrong input: " + ErrorPhrases.unknownVector(details, text));
            case DIMENSION_MISMATCH ->
                new ApiException(400, "Wrong input: " + ErrorPhrases.wrongDimension(details, text));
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
            case UNKNOWN_COLLECTION ->
                new ApiException(404, "Not found: " + ErrorPhrases.unknownCollection(details, text));
            case UNKNOWN_POINT -> new ApiException(404, "Not found: " + ErrorPhrases.unknownPoint(details, text));
            // Qdrant answers 404 only if both a target and its fallback are missing.
            case UNKNOWN_SHARD_KEY ->
                details.reason() == ErrorReason.NO_FALLBACK
                        ? new ApiException(404, "Not found: " + text)
                        : new ApiException(400, "Bad request: " + text);
            case TIMED_OUT -> new ApiException(408, "Timeout: " + text);
            case COLLECTION_EXISTS ->
                new ApiException(
                        details.reason() == ErrorReason.NAME_IS_ALIAS ? 400 : 409,
                        "Wrong input: " + ErrorPhrases.nameInUse(details, text));
            case VERSION_MISMATCH -> new ApiException(412, "Precondition failed: " + text);
            case BACK_PRESSURE, SESSION_LIMIT, SEQUENCE_OUT_OF_WINDOW, RATE_LIMITED -> tooManyRequests(error);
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
            default -> internal(error);
        };
    }

    private static ApiException inBody(int status, String kind, String text) {
        return new ApiException(status, kind + " error in JSON body: " + text, kind + " error in body: " + text, 0);
    }

    private static ApiException tooManyRequests(GrapeException error) {
        int delayMs = Math.max(0, error.details().retryAfterMs());
        int seconds = error.code() == ErrorCode.RATE_LIMITED ? Math.ceilDiv(delayMs, 1000) : 1;
        String message = "Rate limiting exceeded: " + error.getMessage();
        return new ApiException(429, message, message, seconds);
    }

    /** A 4xx would blame the request, and clients would assume that nothing was written or repeat all of it. */
    private static boolean isFaultOfANode(UpdateException update) {
        return switch (update.code()) {
            case AUTHENTICATION_FAILED, FORBIDDEN, UNSUPPORTED_VERSION -> true;

            // A text with too many tokens is the only fault of the request that the client cannot find itself.
            case STRICT_MODE_VIOLATION -> !update.details().subject().equals(StrictMode.MAX_LENGTH);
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

    /** Returns the message for a gRPC client, which has not sent JSON. */
    public String grpcMessage() {
        return grpcMessage;
    }

    /** Returns the name of the gRPC status code. */
    public String grpcCode() {
        return grpcCode;
    }

    private static String grpcCode(int status) {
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
