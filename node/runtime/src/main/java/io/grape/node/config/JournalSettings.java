package io.grape.node.config;

import io.grape.raft.journal.JournalBackEnd;

/**
 * Journal and checkpoint settings.
 *
 * @param segmentMib size of each segment file, which is preallocated with zeros
 * @param minFreeMib free disk space below which writes that add data are rejected
 * @param checkpoint when to take checkpoints, which allow the journal to be truncated
 * @param backEnd how batches are appended
 */
public record JournalSettings(int segmentMib, int minFreeMib, CheckpointSettings checkpoint, JournalBackEnd backEnd) {
    /** Validates the settings. */
    public JournalSettings {
        // A segment must hold a batch with an entry of the maximum size.
        if (segmentMib < 16 || segmentMib > 1024 || Integer.bitCount(segmentMib) != 1) {
            throw NodeConfig.invalid(
                    "journal.segment-mib must be a power of two between 16 and 1024, but is " + segmentMib);
        }
        NodeConfig.requireAtLeast("journal.min-free-mib", minFreeMib, 0);
    }

    /** Uses positional writes. */
    public JournalSettings(int segmentMib, int minFreeMib, CheckpointSettings checkpoint) {
        this(segmentMib, minFreeMib, checkpoint, JournalBackEnd.WRITE);
    }

    /** Uses the default checkpoint settings. */
    public JournalSettings(int segmentMib, int minFreeMib) {
        this(segmentMib, minFreeMib, CheckpointSettings.defaults());
    }

    /** Returns the defaults: 64 MiB segments and 256 MiB of reserved free space. */
    public static JournalSettings defaults() {
        return new JournalSettings(64, 256);
    }
}
