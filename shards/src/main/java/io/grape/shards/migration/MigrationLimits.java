package io.grape.shards.migration;

/**
 * Thresholds at which the coordinator seals a shard.
 *
 * @param sealBelowRows the shard is sealed after a copy round of at most this many rows
 * @param maxRounds maximum number of {@linkplain DestinationView#rounds rounds that do not converge} before sealing
 * @param maxSealRows maximum number of rows in the final round
 * @param chunkBytes size in bytes at which a chunk is sent
 * @param maxHeapChanges changed points that an export keeps on the heap; must be equal on all replicas
 */
public record MigrationLimits(long sealBelowRows, int maxRounds, long maxSealRows, int chunkBytes, int maxHeapChanges) {
    /** Defaults suited to shards of a few thousand points. */
    public static final MigrationLimits DEFAULT = new MigrationLimits(64, 8, 4096, 32 * 1024, 4096);

    private static final int MIN_ROW_COST = 512;

    public MigrationLimits {
        if (sealBelowRows < 0 || maxRounds < 1 || maxSealRows < sealBelowRows || chunkBytes < 1) {
            throw new IllegalArgumentException("invalid migration limits: sealBelowRows=" + sealBelowRows
                    + " maxRounds=" + maxRounds + " maxSealRows=" + maxSealRows + " chunkBytes=" + chunkBytes
                    + "; a shard could never be sealed");
        }
    }

    /** Returns the cost of copying a row or a deletion: its size in bytes, with a minimum for the work per row. */
    public static long cost(int rowBytes) {
        return Math.max(MIN_ROW_COST, rowBytes);
    }

    /**
     * Returns the maximum {@link #cost} of the uncopied changes at which a seal is proposed, 1 MiB by default. It leaves
     * half of {@link #maxSealRows} for the writes in flight.
     */
    public long maxSealCost() {
        return maxSealRows / 2 * MIN_ROW_COST;
    }
}
