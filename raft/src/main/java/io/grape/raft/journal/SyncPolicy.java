package io.grape.raft.journal;

import java.util.Locale;

/** Determines when the journal is synced to disk and when a write is acknowledged. */
public enum SyncPolicy {
    /** Acknowledges a write after its batch is synced. Acknowledged writes survive power loss. */
    FORCE,
    /** Acknowledges after the write and syncs periodically. Power loss can lose up to one interval of writes. */
    ASYNC,
    /**
     * Acknowledges after the write and leaves writeback to the operating system. Survives a process crash but not
     * power loss.
     */
    NONE;

    /** Returns the name used in configuration, metrics and benchmarks. */
    public String configName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
