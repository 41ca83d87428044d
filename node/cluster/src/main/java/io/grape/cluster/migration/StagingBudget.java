package io.grape.cluster.migration;

import io.grape.shards.migration.MigrationLimits;
import org.agrona.collections.Long2LongHashMap;

/**
 * Limits the total bytes staged by concurrent migrations. A rebalance plan keeps itself within the size limit of a
 * single copy, but manual migrations are not coordinated. One node may host every destination group, so the budget is
 * cluster-wide. Each shard is charged for its largest observed copy round.
 *
 * <p>A new metadata leader rebuilds the total from the rounds that it observes. Confined to the inbound agent's
 * thread.
 */
final class StagingBudget {
    /** The budget in maximum-size copies: one for a rebalance plan and one for manual migrations. */
    static final int MAX_FULL_COPIES = 2;

    private final MigrationLimits limits;
    private final Long2LongHashMap bytesByShard = new Long2LongHashMap(0);
    private long reservedBytes;

    StagingBudget(MigrationLimits limits) {
        this.limits = limits;
    }

    /**
     * Grows the shard's reservation to cover {@code chunks} chunks. If that exceeds the budget, releases the
     * reservation and returns false, and the caller must abort the migration.
     */
    boolean tryReserve(int shard, int chunks) {
        long additionalBytes = limits.minBytesOf(chunks) - bytesByShard.get(shard);
        if (additionalBytes <= 0) {
            return true;
        }
        if ((reservedBytes + additionalBytes) / MAX_FULL_COPIES > limits.maxCopyBytes()) {
            release(shard);
            return false;
        }
        bytesByShard.put(shard, limits.minBytesOf(chunks));
        reservedBytes += additionalBytes;
        return true;
    }

    /** Releases the shard's reservation. */
    void release(int shard) {
        reservedBytes -= bytesByShard.remove(shard);
    }
}
