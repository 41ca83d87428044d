package io.grape.codecs;

/**
 * Fields that have the same name, type and meaning in every request that declares them.
 *
 * <p>Their offsets are derived from the schema; see {@link Operation#offsetOf} and {@link RequestView}.
 */
public enum RequestField {
    /** The session that sent the request. */
    SESSION_ID("sessionId"),
    /** The id that matches the reply to the request. */
    CORRELATION_ID("correlationId"),
    /** The client whose writes are deduplicated. */
    CLIENT_ID("clientId"),
    /** The write's sequence number. */
    SEQUENCE("sequence"),
    /** The sequence number up to which the client has received all replies. */
    ACKNOWLEDGED_THROUGH("acknowledgedThrough"),
    /** A log index that was committed before the write was first sent. */
    KNOWN_INDEX("knownIndex"),
    /** The epoch of the shard table that routed the write. */
    TABLE_EPOCH("tableEpoch"),
    /** The log index that an at-least read waits for. */
    MIN_POSITION("minPosition"),
    /** The time after which the node stops the read. */
    TIMEOUT_MS("timeoutMs"),
    /** The destination group. */
    GROUP_ID("groupId"),
    /** The target collection. */
    COLLECTION_ID("collectionId"),

    /** The hash of a name or alias that the target collection must still have. */
    NAME_HASH("nameHash"),
    /** Whether the client has checked the request against its cached schema. */
    IS_CHECKED("isChecked"),
    /** The read's consistency level. */
    CONSISTENCY("consistency");

    private final String schemaName;

    RequestField(String schemaName) {
        this.schemaName = schemaName;
    }

    String schemaName() {
        return schemaName;
    }
}
