package io.grape.node.config;

/**
 * When a group's state is saved, and how much of the log stays behind it.
 *
 * @param entries          entries applied since the last checkpoint from which another is taken
 * @param journalMib       MiB written to the journal since then from which another is taken
 * @param intervalSeconds  time since then after which another is taken if more was applied than the passing of time
 * @param trailingEntries  entries that stay in the log for followers that are a little behind
 * @param trailingMib      MiB of the journal from which on fewer of them stay
 * @param sendMibPerSecond most MiB a second that a node sends of snapshots, all groups together
 * @param sendStreams      most followers that a node sends a snapshot to at a time, all groups together
 */
public record CheckpointSettings(
        int entries,
        int journalMib,
        int intervalSeconds,
        int trailingEntries,
        int trailingMib,
        int sendMibPerSecond,
        int sendStreams) {
    private static final int MOST_STREAMS = 64;
    private static final int USUAL_TRAILING_MIB = 64;
    private static final int USUAL_STREAMS = 2;

    /** Checks the values. */
    public CheckpointSettings {
        if (entries < 1 || journalMib < 1 || intervalSeconds < 1 || trailingEntries < 0 || sendMibPerSecond < 1) {
            throw NodeConfig.invalid("checkpoint.entries, checkpoint.journal-mib, checkpoint.interval-s and "
                    + "checkpoint.send-mib-per-s must be at least 1, checkpoint.trailing-entries at least 0");
        }
        if (trailingMib < 0) {
            throw NodeConfig.invalid("checkpoint.trailing-mib must be at least 0, not " + trailingMib);
        }
        if (sendStreams < 1 || sendStreams > MOST_STREAMS) {
            throw NodeConfig.invalid("checkpoint.send-streams must be 1 to " + MOST_STREAMS + ", not " + sendStreams);
        }
    }

    /** With the usual number of streams and bytes that stay. */
    public CheckpointSettings(
            int entries, int journalMib, int intervalSeconds, int trailingEntries, int sendMibPerSecond) {
        this(
                entries,
                journalMib,
                intervalSeconds,
                trailingEntries,
                USUAL_TRAILING_MIB,
                sendMibPerSecond,
                USUAL_STREAMS);
    }

    /** Returns a checkpoint every 100,000 entries, 256 MiB of journal or 5 minutes; 10,000 entries stay, or 64 MiB; 64 MiB/s to 2. */
    public static CheckpointSettings defaults() {
        return new CheckpointSettings(100_000, 256, 300, 10_000, 64);
    }
}
