package io.grape.shards.migration;

/**
 * Thresholds at which the coordinator seals a shard or aborts its migration.
 *
 * @param sealBelowRows the shard is sealed after a copy round of at most this many rows
 * @param maxRounds maximum number of copy rounds before sealing or aborting
 * @param maxSealRows the migration is aborted if the last allowed round exceeds this many rows
 * @param chunkBytes size in bytes at which a chunk is sent
 * @param maxCopyBytes staging capacity of the destination; a larger round aborts the migration
 */
public record MigrationLimits(long sealBelowRows, int maxRounds, long maxSealRows, int chunkBytes, long maxCopyBytes) {
    /** Defaults suited to shards of a few thousand points. */
    public static final MigrationLimits DEFAULT = new MigrationLimits(64, 8, 4096);

    private static final int DEFAULT_CHUNK_BYTES = 32 * 1024;

    /** Creates limits with 32 KiB chunks and no bound on shard size. */
    public MigrationLimits(long sealBelowRows, int maxRounds, long maxSealRows) {
        this(sealBelowRows, maxRounds, maxSealRows, DEFAULT_CHUNK_BYTES, Long.MAX_VALUE);
    }

    public MigrationLimits {
        if (sealBelowRows < 0 || maxRounds < 1 || maxSealRows < sealBelowRows || chunkBytes < 1) {
            throw new IllegalArgumentException("invalid migration limits: sealBelowRows=" + sealBelowRows
                    + " maxRounds=" + maxRounds + " maxSealRows=" + maxSealRows + " chunkBytes=" + chunkBytes
                    + "; a shard could never be sealed");
        }
    }

    /** Returns a copy with the given staging capacity. */
    public MigrationLimits withMaxCopyBytes(long bytes) {
        return new MigrationLimits(sealBelowRows, maxRounds, maxSealRows, chunkBytes, bytes);
    }

    /** Returns whether a round with this many chunks is certain to exceed the staging capacity. */
    public boolean isTooLarge(int chunks) {
        return minBytesOf(chunks) > maxCopyBytes;
    }

    /** Returns a lower bound on the size of a round with this many chunks. All but the last chunk are full. */
    public long minBytesOf(int chunks) {
        return Math.max(0, chunks - 1L) * chunkBytes;
    }
}
