package io.grape.durability.checkpoint;

/**
 * The ordered steps of checkpointing, log compaction, snapshot installation and copying. Tests inject crashes at these
 * points. Recovery is described in {@code docs/design/durability.md}.
 */
public enum CheckpointStep {
    /** The apply thread has captured the catalog, deduplication state and store sizes. */
    CAPTURED,
    /** The store files are synced. */
    STORES_SYNCED,
    /** All block checksums are computed. */
    CHECKSUMMED,
    /** The manifest is written under its temporary name. */
    MANIFEST_WRITTEN,
    /** The temporary manifest is synced. */
    MANIFEST_SYNCED,
    /** The manifest is renamed to its final name. */
    MANIFEST_RENAMED,
    /** The rename is durable, which makes this the latest checkpoint. */
    MANIFEST_DURABLE,
    /** Older manifests and unreferenced store directories are deleted. */
    OLD_REMOVED,
    /** The snapshot marker is staged in the journal. */
    COMPACTED,
    /** A snapshot's manifest has been received. */
    INCOMING_MANIFEST,
    /** A snapshot block has been received and written. */
    INCOMING_BLOCK,
    /** All snapshot blocks are received and synced. */
    INCOMING_SYNCED,
    /** The snapshot's stores are open, and its manifest is the latest durable checkpoint. */
    INSTALLED,
    /** The apply thread has switched to the snapshot's state. */
    SWAPPED;

    /** A test hook, called on the thread that completed the step. It may throw to simulate a crash. */
    @FunctionalInterface
    public interface Listener {
        /** Does nothing. */
        Listener NONE = step -> {};

        /** Called after a step completes. */
        void reached(CheckpointStep step);
    }
}
