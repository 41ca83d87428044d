package io.grape.node.config;

import io.grape.common.config.Setting;
import io.grape.common.config.Settings;
import io.grape.raft.journal.JournalBackEnd;

/**
 * Journal and checkpoint settings.
 *
 * @param checkpoint when to take checkpoints, which allow the journal to be truncated
 */
public record JournalSettings(
        @Setting(
                key = "journal.segment-mib",
                defaultValue = "64",
                min = 16,
                max = 1024,
                rangeReason = "so that a segment holds the largest entry",
                syntax = "MiB, a power of two",
                description = "Size of the segment files of a new journal, which are preallocated with zeros")
        int segmentMib,

        @Setting(
                key = "journal.min-free-mib",
                defaultValue = "256",
                min = 0,
                description = "Free disk space below which writes that add data are rejected")
        int minFreeMib,

        CheckpointSettings checkpoint,

        @Setting(
                key = "journal.back-end",
                defaultValue = "write",
                description = "How the journal is appended to: with positional writes (write) or through a memory "
                        + "mapping (mapped)")
        JournalBackEnd backEnd) {
    /** Validates the settings. */
    public JournalSettings {
        if (Integer.bitCount(segmentMib) != 1) {
            throw NodeConfig.invalid("journal.segment-mib must be a power of two, but is " + segmentMib);
        }
    }

    /** Returns the defaults. */
    public static JournalSettings defaults() {
        return Settings.defaults(JournalSettings.class, CheckpointSettings.defaults());
    }
}
