package io.grape.shards.migration;

/**
 * When a coordinator seals, and when it gives up.
 *
 * @param sealBelowRows a round with at most so many rows is small enough to seal after it
 * @param maxRounds     rounds after which the shard is sealed, or the migration aborted
 * @param maxSealRows   after the last allowed round the shard is sealed only if that round had at most so many rows
 * @param chunkBytes    a chunk is sent once it holds so many bytes of rows
 * @param maxCopyBytes  a migration is aborted once a round has brought more: the destination has no room to stage it
 */
public record HandoffLimits(long sealBelowRows, int maxRounds, long maxSealRows, int chunkBytes, long maxCopyBytes) {
    /** For shards of some thousands of points. */
    public static final HandoffLimits DEFAULT = new HandoffLimits(64, 8, 4096);

    private static final int CHUNK_BYTES = 32 * 1024;

    /** As given, in chunks of 32 KiB, and for shards of any size. */
    public HandoffLimits(long sealBelowRows, int maxRounds, long maxSealRows) {
        this(sealBelowRows, maxRounds, maxSealRows, CHUNK_BYTES, Long.MAX_VALUE);
    }

    public HandoffLimits {
        if (sealBelowRows < 0 || maxRounds < 1 || maxSealRows < sealBelowRows || chunkBytes < 1) {
            throw new IllegalArgumentException("sealBelowRows=" + sealBelowRows + " maxRounds=" + maxRounds
                    + " maxSealRows=" + maxSealRows + " chunkBytes=" + chunkBytes
                    + ": a shard could never be sealed");
        }
    }

    /** Returns the same for shards up to a size. */
    public HandoffLimits withMaxCopyBytes(long bytes) {
        return new HandoffLimits(sealBelowRows, maxRounds, maxSealRows, chunkBytes, bytes);
    }

    /** Returns whether a round of which so many chunks have arrived is too large. */
    public boolean isTooLarge(int chunks) {
        return leastBytesOf(chunks) > maxCopyBytes;
    }

    /** Returns what so many chunks of a round hold at least: only its last one is not full. */
    public long leastBytesOf(int chunks) {
        return Math.max(0, chunks - 1L) * chunkBytes;
    }
}
