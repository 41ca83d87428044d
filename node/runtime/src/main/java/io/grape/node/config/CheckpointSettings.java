package io.grape.node.config;

/**
 * Checkpoint triggers, log retention and snapshot transfer limits.
 *
 * @param entries number of applied entries that triggers a checkpoint
 * @param intervalSeconds elapsed time that triggers a checkpoint, unless only clock entries were applied
 * @param trailingEntries log entries retained before a checkpoint for lagging followers
 * @param trailingMib journal size above which fewer trailing entries are retained
 * @param sendMibPerSecond maximum snapshot send rate of a node, across all groups
 */
public record CheckpointSettings(
        int entries, int intervalSeconds, int trailingEntries, int trailingMib, int sendMibPerSecond) {
    /** Journal growth that triggers a checkpoint. */
    public static final int JOURNAL_MIB = 256;

    /** Maximum concurrent outgoing snapshots of a node, across all groups. */
    public static final int SEND_STREAMS = 2;

    private static final int DEFAULT_TRAILING_MIB = 64;

    /** Validates the settings. */
    public CheckpointSettings {
        NodeConfig.requireAtLeast("checkpoint.entries", entries, 1);
        NodeConfig.requireAtLeast("checkpoint.interval-s", intervalSeconds, 1);
        NodeConfig.requireAtLeast("checkpoint.trailing-entries", trailingEntries, 0);
        NodeConfig.requireAtLeast("checkpoint.trailing-mib", trailingMib, 0);
        NodeConfig.requireAtLeast("checkpoint.send-mib-per-s", sendMibPerSecond, 1);
    }

    /** Uses the default for {@code trailingMib}. */
    public CheckpointSettings(int entries, int intervalSeconds, int trailingEntries, int sendMibPerSecond) {
        this(entries, intervalSeconds, trailingEntries, DEFAULT_TRAILING_MIB, sendMibPerSecond);
    }

    /**
     * Returns the defaults: checkpoint within 1,000,000 entries, 256 MiB or 5 minutes; retain up to 10,000 entries or 64
     * MiB; send up to two snapshots at a total of 64 MiB/s.
     */
    public static CheckpointSettings defaults() {
        return new CheckpointSettings(1_000_000, 300, 10_000, 64);
    }
}
