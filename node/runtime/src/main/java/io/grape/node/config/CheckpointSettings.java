package io.grape.node.config;

import io.grape.common.config.Setting;
import io.grape.common.config.Settings;

/** Checkpoint triggers, log retention and snapshot transfer limits. */
public record CheckpointSettings(
        @Setting(
                key = "checkpoint.entries",
                defaultValue = "1000000",
                min = 1,
                description = "Take a checkpoint after at most this many applied entries")
        int entries,

        @Setting(
                key = "checkpoint.interval-s",
                defaultValue = "300",
                min = 1,
                description = "Take a checkpoint after at most this long, unless only clock entries were applied")
        int intervalSeconds,

        @Setting(
                key = "checkpoint.trailing-entries",
                defaultValue = "10000",
                min = 0,
                description = "Log entries retained before a checkpoint for lagging followers")
        int trailingEntries,

        @Setting(
                key = "checkpoint.trailing-mib",
                defaultValue = "64",
                min = 0,
                description = "Journal size above which fewer trailing entries are retained, to bound startup time; a "
                        + "lagging follower is allowed another 5 % of the size of the data")
        int trailingMib,

        @Setting(
                key = "checkpoint.send-mib-per-s",
                defaultValue = "64",
                min = 1,
                description = "Maximum snapshot send rate of a node, across all groups")
        int sendMibPerSecond) {
    /** Journal growth that triggers a checkpoint. */
    public static final int JOURNAL_MIB = 256;

    /** Maximum concurrent outgoing snapshots of a node, across all groups. */
    public static final int SEND_STREAMS = 2;

    /** Returns the defaults. */
    public static CheckpointSettings defaults() {
        return Settings.defaults(CheckpointSettings.class);
    }
}
