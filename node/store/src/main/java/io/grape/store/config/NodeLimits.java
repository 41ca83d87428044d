package io.grape.store.config;

import io.grape.codecs.MessageLimits;
import io.grape.model.schema.CollectionSchema;
import java.util.concurrent.TimeUnit;

/**
 * Request and resource limits of a node. A request that exceeds a limit is rejected before it has any effect.
 *
 * @param maxMessageLength maximum request size in bytes
 * @param maxBatchPoints maximum number of points in a get or import message; for upserts and deletes, only the size at
 *     which clients split a batch that is not atomic
 * @param maxK maximum number of results per search
 * @param maxPayloadLength maximum payload size per point in bytes
 * @param maxSessions maximum number of open sessions
 * @param maxClients maximum number of clients in the deduplication table; the leader's value applies
 * @param maxCollections maximum number of collections; the leader's value applies
 * @param inFlightBytes maximum size of uncommitted writes in a group's log
 * @param budgetBytes off-heap limit per collection
 * @param nodeBudgetBytes off-heap limit for all collections on the node
 * @param dropRetentionMs how long a dropped collection is kept, or 0; the leader's value applies
 */
public record NodeLimits(
        int maxMessageLength,
        int maxBatchPoints,
        int maxK,
        int maxPayloadLength,
        int maxSessions,
        int maxClients,
        int maxCollections,
        long inFlightBytes,
        long budgetBytes,
        long nodeBudgetBytes,
        long dropRetentionMs) {

    /** Maximum candidate list size of a graph search. */
    public static final int MAX_EF = CollectionSchema.MAX_EF;

    /** Maximum number of collections, which is what one SBE repeating group can list. */
    public static final int MAX_COLLECTIONS = 65_534;

    /** A budget of 1 PiB, which leaves the disk as the only limit. */
    public static final long UNLIMITED_BYTES = 1L << 50;

    /** Validates the limits. */
    public NodeLimits {
        requireAtLeast("maxMessageLength", maxMessageLength, 32 * 1024);
        requireAtLeast("maxBatchPoints", maxBatchPoints, 1);
        requireAtLeast("maxK", maxK, 1);
        if (maxK > MessageLimits.MAX_K) {
            throw new IllegalArgumentException("maxK must be at most " + MessageLimits.MAX_K + ", but is " + maxK);
        }
        requireAtLeast("maxPayloadLength", maxPayloadLength, 0);
        requireAtLeast("maxSessions", maxSessions, 1);
        requireAtLeast("maxClients", maxClients, 1);
        requireAtLeast("maxCollections", maxCollections, 1);
        if (maxCollections > MAX_COLLECTIONS) {
            throw new IllegalArgumentException(
                    "maxCollections must be at most " + MAX_COLLECTIONS + ", but is " + maxCollections);
        }
        requireAtLeast("inFlightBytes", inFlightBytes, 32 * 1024);
        requireAtLeast("budgetBytes", budgetBytes, 1);
        requireAtLeast("nodeBudgetBytes", nodeBudgetBytes, 1);
    }

    /** Returns the default limits. */
    public static NodeLimits defaults() {
        return new NodeLimits(
                MessageLimits.MAX_REQUEST_BYTES,
                1024,
                MessageLimits.MAX_K,
                4 << 20,
                256,
                4096,
                MAX_COLLECTIONS,
                64L << 20,
                UNLIMITED_BYTES,
                UNLIMITED_BYTES,
                TimeUnit.HOURS.toMillis(24));
    }

    private static void requireAtLeast(String name, long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException(name + " must be at least " + min + ", but is " + value);
        }
    }
}
