package io.grape.shards.migration.group;

/** Outcome of importing a chunk. */
public enum ChunkResult {
    /** The rows were staged. */
    ACCEPTED,
    /** The rows were staged and the round is complete. */
    ROUND_COMPLETE,
    /** Ignored: the chunk is a duplicate or belongs to an earlier migration, round or attempt. */
    STALE,
    /** Ignored: earlier chunks are missing. The sender should resume from the cursor. */
    GAP,
    /** Ignored: the checksum does not match. */
    CORRUPT
}
