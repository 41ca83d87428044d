package io.grape.store.config;

import io.grape.codecs.MessageLimits;
import io.grape.common.config.Setting;
import io.grape.common.config.Setting.OnJoin;
import io.grape.common.config.Settings;
import io.grape.model.schema.CollectionSchema;

/**
 * Request and resource limits of a node. A request that exceeds a limit is rejected before it has any effect.
 *
 * @param maxMessageLength maximum request size in bytes
 * @param maxPayloadLength maximum payload size per point in bytes
 */
public record NodeLimits(
        int maxMessageLength,

        @Setting(
                key = "limits.max-batch-points",
                defaultValue = "1024",
                min = 1,
                description = "Maximum points per get or import message; clients also split bulk writes to several "
                        + "groups at this size")
        int maxBatchPoints,

        @Setting(
                key = "limits.max-k",
                defaultValue = "0",
                min = 0,
                description = "Maximum limit plus offset of a search; 0 leaves only the memory for results as a bound")
        int maxK,

        int maxPayloadLength,

        @Setting(
                key = "limits.max-sessions",
                defaultValue = "256",
                min = 1,
                description = "Maximum number of open client sessions")
        int maxSessions,

        @Setting(
                key = "limits.max-clients",
                defaultValue = "4096",
                min = 1,
                onJoin = OnJoin.COPIED,
                description = "Maximum clients tracked for write deduplication; the leader's value is replicated to "
                        + "its group")
        int maxClients,

        @Setting(
                key = "limits.max-collections",
                defaultValue = "" + NodeLimits.MAX_COLLECTIONS,
                min = 1,
                max = NodeLimits.MAX_COLLECTIONS,
                onJoin = OnJoin.COPIED,
                description = "Maximum number of collections; the leader's value is replicated to its group")
        int maxCollections,

        @Setting(
                key = "limits.in-flight-mib",
                defaultValue = "64",
                min = 1,
                scale = 1 << 20,
                description = "Maximum size of uncommitted writes; further writes are back-pressured")
        long inFlightBytes,

        @Setting(
                key = "limits.budget-mib",
                defaultValue = "" + (NodeLimits.UNLIMITED_BYTES >> 20),
                min = 1,
                scale = 1 << 20,
                description = "Storage quota per collection, by default unlimited (1 PiB); writes that might exceed "
                        + "it fail with MEMORY_LIMIT")
        long budgetBytes,

        @Setting(
                key = "limits.node-budget-mib",
                defaultValue = "" + (NodeLimits.UNLIMITED_BYTES >> 20),
                min = 1,
                scale = 1 << 20,
                description = "Storage quota for all collections on the node, by default unlimited (1 PiB); writes "
                        + "that might exceed it fail with MEMORY_LIMIT")
        long nodeBudgetBytes,

        @Setting(
                key = "limits.drop-retention-s",
                defaultValue = "86400",
                min = 0,
                scale = 1000,
                onJoin = OnJoin.COPIED,
                description = "How long a dropped collection can be brought back; 0 deletes it at once. The leader's "
                        + "value at the drop applies")
        long dropRetentionMs,

        @Setting(
                key = "limits.history-s",
                defaultValue = "86400",
                min = 0,
                max = 30 * 86400,
                description = "How far back a collection can be read or rewound; 0 keeps no history")
        int historySeconds,

        @Setting(
                key = "limits.history-disk-percent",
                defaultValue = "10",
                min = 0,
                max = 50,
                description = "Maximum share of the volume for the history that compactions would remove")
        int historyDiskPercent) {

    /** Maximum candidate list size of a graph search. */
    public static final int MAX_EF = CollectionSchema.MAX_EF;

    /** Maximum number of collections, which is what one SBE repeating group can list. */
    public static final int MAX_COLLECTIONS = 65_534;

    /** A budget of 1 PiB, which leaves the disk as the only limit. */
    public static final long UNLIMITED_BYTES = 1L << 50;

    /** Validates the sizes that code can set more finely than a configuration file. */
    public NodeLimits {
        requireAtLeast("maxMessageLength", maxMessageLength, 32 * 1024);
        requireAtLeast("maxPayloadLength", maxPayloadLength, 0);
        requireAtLeast("inFlightBytes", inFlightBytes, 32 * 1024);
    }

    /** Returns {@link #maxK}, or the largest integer if there is no such limit. */
    public int effectiveMaxK() {
        return maxK == 0 ? Integer.MAX_VALUE : maxK;
    }

    /** Returns the defaults. */
    public static NodeLimits defaults() {
        return Settings.defaults(NodeLimits.class, MessageLimits.MAX_REQUEST_BYTES, 4 << 20);
    }

    private static void requireAtLeast(String name, long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException(name + " must be at least " + min + ", but is " + value);
        }
    }
}
