package io.grape.server.session;

import io.grape.codecs.BackPressure;
import io.grape.codecs.Operation;
import io.grape.codecs.Sequences;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import java.util.Locale;

/**
 * The retry delay and default message of each error code, and the messages for requests that never reach a handler.
 * Handlers replace the default message through {@link io.grape.codecs.RequestView#reject}.
 */
public final class ErrorMessages {
    /** The retry delay of errors that a retry cannot resolve. */
    public static final int NO_RETRY = -1;

    private ErrorMessages() {}

    /** Returns a human-readable description of an error and its remedy. */
    public static String text(ErrorCode code) {
        return switch (code) {
            case NOT_LEADER -> "this node is not the group's leader; retry on the node given in leaderNodeId";
            case NOT_OWNER ->
                "the group does not own all requested points; refresh the shard table and retry on the owner";
            case MIGRATING -> "the shard is migrating to another group; retry after retryAfterMs";
            case BACK_PRESSURE -> BackPressure.OVERLOAD.message();
            case QUARANTINED -> "this replica has found corruption; retry on another node";
            case DATA_CORRUPT -> "stored data is corrupt; ask the cluster administrator to run grape status";
            case NODE_STOPPING -> "the node is shutting down; retry on another node";
            case POSITION_NOT_REACHED ->
                "this replica has not yet applied the requested log position; retry or read from the leader";
            case SESSION_LIMIT -> "the node has reached its session limit; close idle clients or use another node";
            case AUTHENTICATION_FAILED ->
                "the API key is missing or invalid, or the token has expired; request a new one from the cluster administrator";
            case FORBIDDEN -> "the API key's role does not permit this operation; use a key with a higher role";
            case SEQUENCE_OUT_OF_WINDOW ->
                "the sequence number is more than " + Sequences.WINDOW
                        + " ahead of the oldest unacknowledged write; wait for responses before sending more";
            case SESSION_EXPIRED ->
                "the client's deduplication state has expired, so the outcome of this write is unknown; "
                        + "read the points to check it (later writes are accepted)";
            case VERSION_MISMATCH ->
                "a point does not have the expected version; read it again and use its current version";
            case UNKNOWN_POINT -> "a listed point does not exist; upsert it first";
            case PAYLOAD_CONFLICT -> "a stored value has the wrong type or would overflow; set it first";
            case COMPACTED ->
                "the requested position has been compacted; read the points again and resume from the "
                        + "position in that response";
            case COLLECTION_LIMIT -> "the cluster has reached its collection limit; drop a collection first";
            case MEMORY_LIMIT ->
                "this write and those in flight could exceed the vector storage budget; delete points,"
                        + " raise limits.budget-mib (shared by the groups) or limits.node-budget-mib,"
                        + " or lower limits.in-flight-mib";
            case STORAGE_FULL -> "not enough free disk space; free some space and retry";
            case LEADERSHIP_LOST ->
                "the node lost leadership before the write committed; "
                        + "retry on the new leader with the same sequence number";
            case SESSION_UNKNOWN -> "the session is not open on this node; reconnect";
            case INVALID_CONFIGURATION ->
                "invalid cluster change: the shard, group or node does not exist, the node id is in use "
                        + "at another endpoint, or the cluster has reached its node limit";
            case NODE_NOT_EMPTY ->
                "the node still hosts or is assigned replicas; "
                        + "drain it first, or force its removal if it is permanently down";
            case INTERNAL -> "internal error; please report it as a bug and include the node's log";
            default -> invalidRequestText(code);
        };
    }

    private static String invalidRequestText(ErrorCode code) {
        return switch (code) {
            case UNSUPPORTED_VERSION ->
                "unsupported protocol version; use a client from the same release as the server";
            case MALFORMED_MESSAGE ->
                "the message is truncated or inconsistent and was not processed; correct the client's encoder";
            case MESSAGE_TOO_LARGE -> "the message exceeds the node's maximum message length; send smaller batches";
            case UNKNOWN_COLLECTION -> "no such collection; check the name or create the collection first";
            case COLLECTION_EXISTS ->
                "a collection with this name already exists with a different schema; "
                        + "drop it or choose another name";
            case STALE_CATALOG -> "the name or alias now refers to another collection; look it up again";
            case DIMENSION_MISMATCH ->
                "the vector's dimension does not match the collection's; "
                        + "check that the same embedding model is used for the whole collection";
            case NOT_FINITE -> "a vector contains NaN or an infinite value; the whole request was rejected";
            case INVALID_K -> "k must be between 1 and the node's configured maximum";
            case INVALID_EF -> "ef must be between 1 and 4096, or 0 for the default";
            case WRITE_TOO_EXPENSIVE -> "the write would take too much time or heap; divide it into several";
            case BATCH_TOO_LARGE -> "the batch exceeds the node's maximum batch size; send smaller batches";
            case FILTER_TOO_WIDE -> "a part of the filter would be ignored; correct it, or list the ids";
            case STRICT_MODE_VIOLATION -> "the collection's strict mode forbids the request; change either of them";
            case RATE_LIMITED -> "the collection's rate limit is exceeded; retry later";
            case EMPTY_BATCH -> "the batch must contain at least one point";
            case PAYLOAD_TOO_LARGE -> "a payload exceeds the node's maximum payload size; make it smaller";
            case MALFORMED_REQUEST -> "the request body cannot be decoded; correct its syntax and field types";
            case VALIDATION_FAILED -> "a value in the request is outside its permitted range; correct it";
            case BAD_REQUEST -> "the request does not fit the collection's schema; change the request or the schema";
            case UNKNOWN_SHARD_KEY -> "the collection has no such shard key; check the key or create it first";
            case SHARD_KEY_EXISTS -> "the shard key already exists; use it, or delete it first";
            case UNKNOWN_VECTOR -> "the collection has no vector with this name; check the name or add the vector";
            default -> code.name();
        };
    }

    /** Returns the message for a request that the session's role does not permit. */
    public static String forbidden(int templateId) {
        Operation operation = Operation.of(templateId);
        if (operation == null) {
            return unknownRequest(templateId);
        }
        return "the API key's role does not permit " + operation + "; use a key with the "
                + operation.role().name().toLowerCase(Locale.ROOT) + " role";
    }

    /** Returns the message for a valid frame that is not a request. */
    public static String unknownRequest(int templateId) {
        return "template " + templateId
                + " is not a request that this node supports; use a client from the same release as the server";
    }

    /** Returns the message for a frame that was rejected before decoding. */
    public static String invalidFrame(ErrorCode code, MessageHeaderDecoder header, int length, int maxLength) {
        if (code == ErrorCode.MESSAGE_TOO_LARGE) {
            return "the request is " + length + " bytes long, but the maximum is " + maxLength
                    + "; send smaller batches";
        }
        return text(code) + " (received " + length + " bytes of template " + header.templateId() + ", schema "
                + header.schemaId() + " version " + header.version() + "; this node has schema "
                + MessageHeaderDecoder.SCHEMA_ID + " version " + MessageHeaderDecoder.SCHEMA_VERSION + ")";
    }

    /** Returns the suggested retry delay in milliseconds, or {@link #NO_RETRY}. */
    public static int retryAfterMs(ErrorCode code) {
        return switch (code) {
            case NOT_LEADER, QUARANTINED, LEADERSHIP_LOST, NOT_OWNER -> 0;
            case BACK_PRESSURE -> 10;
            case MIGRATING, POSITION_NOT_REACHED -> 50;
            case NODE_STOPPING, SESSION_LIMIT, RATE_LIMITED, STORAGE_FULL, MEMORY_LIMIT -> 1_000;
            default -> NO_RETRY;
        };
    }
}
