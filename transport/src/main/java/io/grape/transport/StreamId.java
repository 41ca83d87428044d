package io.grape.transport;

/**
 * Ids of a node's Aeron streams. Separate streams prevent bulk data from causing head-of-line blocking of heartbeats.
 */
public final class StreamId {
    /** Client requests. */
    public static final int INGRESS = 1;
    /** Responses to clients, and the return direction of TLS between nodes. */
    public static final int EGRESS = 2;
    /** Appends between nodes, and the other messages that do not use {@link #CONTROL}. */
    public static final int RAFT = 3;
    /** Snapshots and shard migrations between nodes. */
    public static final int BULK = 4;
    /** Heartbeats, votes and other short messages between nodes. */
    public static final int CONTROL = 5;

    /** Added to the id of a stream to a node if it uses TLS, so that a mismatch can be reported. */
    static final int TLS_OFFSET = 10;

    private StreamId() {}
}
