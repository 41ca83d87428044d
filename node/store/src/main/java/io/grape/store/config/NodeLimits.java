package io.grape.store.config;

/**
 * What a node accepts; above it is a refusal, never an error later.
 *
 * @param maxMessageLength bytes of one request
 * @param maxBatchPoints   points of one upsert, delete or get
 * @param maxK             neighbours of one search
 * @param maxPayloadLength bytes of one point's payload
 * @param maxSessions      open sessions
 * @param maxClients       clients whose sequences the replicated state remembers; the leader's counts
 * @param maxCollections   live collections; the leader's counts
 * @param maxDimension     dimension of a new collection
 * @param inFlightBytes    writes that may be in a group's log and not committed
 * @param budgetBytes      off-heap bytes of one collection
 * @param nodeBudgetBytes  off-heap bytes of all collections of the node
 */
public record NodeLimits(
        int maxMessageLength,
        int maxBatchPoints,
        int maxK,
        int maxPayloadLength,
        int maxSessions,
        int maxClients,
        int maxCollections,
        int maxDimension,
        long inFlightBytes,
        long budgetBytes,
        long nodeBudgetBytes) {
    /** Largest dimension of a collection. */
    public static final int MAX_DIMENSION = 4096;

    /** Widest search of a graph that a request may ask for. */
    public static final int MAX_EF = 4096;

    /** Most ids that a search may allow or deny. */
    public static final int MAX_FILTER_IDS = 4096;

    /** Checks the values. */
    public NodeLimits {
        if (maxMessageLength < 32 * 1024
                || maxBatchPoints < 1
                || maxK < 1
                || maxPayloadLength < 0
                || maxSessions < 1
                || maxClients < 1
                || maxCollections < 1
                || inFlightBytes < 32 * 1024
                || budgetBytes < 1
                || nodeBudgetBytes < 1) {
            throw new IllegalArgumentException(
                    "limits must be positive, and a message must be allowed at least 32 KiB for one vector");
        }
        if (maxDimension < 1 || maxDimension > MAX_DIMENSION) {
            throw new IllegalArgumentException("a dimension is 1 to " + MAX_DIMENSION);
        }
    }

    /** Returns the limits of a node that is told nothing else. */
    public static NodeLimits defaults() {
        return new NodeLimits(
                128 * 1024, 1024, 1024, 64 * 1024, 256, 4096, 64, MAX_DIMENSION, 64L << 20, 8L << 30, 32L << 30);
    }
}
