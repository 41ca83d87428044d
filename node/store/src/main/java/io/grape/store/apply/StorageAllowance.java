package io.grape.store.apply;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.query.update.PointDraft;
import io.grape.store.catalog.Collection;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.storage.CollectionStore;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * How much an update may write. A small update by filter can write gigabytes, and the amount is known only when it is
 * applied. Free space differs between replicas, so the leader measures it and records the allowance in the log entry.
 *
 * @param limit maximum value of {@link io.grape.store.state.ReplicaStores#updatedBytes} after the update; a limit on the running total also
 *     covers the updates that are ahead of this one in the log
 * @param isDiskLimit whether free disk space, and not a budget, determined the limit
 */
record StorageAllowance(long limit, boolean isDiskLimit) {
    private static final long MIN_EXTRA_BYTES = 1 << 20;
    private static final long MAX_EXTRA_BYTES = 1L << 42;

    /** The part of the free space that an update may take is 1 / this. The rest is for writes that follow it. */
    private static final int HEADROOM_DIVISOR = 2;

    /**
     * Measures the free space of a collection on this node. An update that needs no space is always allowed.
     *
     * @param maxInFlightBytes maximum size of the other requests that may be in flight
     */
    static StorageAllowance measure(
            DataStateMachine state, Collection collection, long requestBytes, long maxInFlightBytes) {
        // Read the total first. An update that finishes in between then counts twice instead of not at all.
        long total = state.stores().updatedBytes().get();
        long incoming = state.shards().incomingBytes();
        long rowBytes = PointDraft.fixedRowBytes(collection.schema());
        // Every group on the node may be about to apply the same operation.
        int groups = estimateGroups(state.shards());
        CollectionStore store = collection.store();

        long maxPending = requestBytes + maxInFlightBytes;
        long inBudget = allowedBytes(maxPending, extra -> {
            long bytes = maxPending + incoming + extra;
            return store.checkCapacity(bytes / rowBytes, bytes) == ErrorCode.OK
                    && store.checkNodeCapacity(extra * groups) == ErrorCode.OK;
        });
        long pending = requestBytes + state.pendingWrites().bytes();
        long onDisk = allowedBytes(
                pending,
                extra -> StorageAdmission.fitsDisk(collection, pending + incoming + extra, rowBytes)
                        && store.disk().fits(extra * groups));
        boolean isAtCeiling = store.checkCapacity(maxPending / rowBytes, maxPending) == ErrorCode.STORAGE_FULL;
        return new StorageAllowance(total + Math.min(inBudget, onDisk), onDisk <= inBudget || isAtCeiling);
    }

    /** Returns the pending bytes plus a share of the most that fits besides, or 0 if not even they fit. */
    private static long allowedBytes(long pendingBytes, LongPredicate fitsExtra) {
        long allowed = 0;
        for (long extra = 0;
                extra <= MAX_EXTRA_BYTES && fitsExtra.test(HEADROOM_DIVISOR * extra);
                extra = Math.max(MIN_EXTRA_BYTES, 2 * extra)) {
            allowed = pendingBytes + extra;
        }
        return allowed;
    }

    private static int estimateGroups(OwnedShards shards) {
        int owned = 0;
        for (int shard = 0; shard < shards.shardCount(); shard++) {
            owned += shards.checkShard(shard) == ErrorCode.NOT_OWNER ? 0 : 1;
        }
        return Math.ceilDiv(shards.shardCount(), Math.max(1, owned));
    }

    /** Returns the error for an update that needs more than the allowance, or null if it fits. */
    @Nullable
    GrapeException check(long requiredBytes, long updatedBytes) {
        long available = Math.max(0, limit - updatedBytes);
        if (requiredBytes <= available) {
            return null;
        }
        String problem = "the update needs " + requiredBytes + " bytes in one group, but may use only " + available;
        return isDiskLimit
                ? new GrapeException(
                        ErrorCode.STORAGE_FULL,
                        problem + " of the leader's free disk space; free some space or change fewer points at once")
                : new GrapeException(
                        ErrorCode.MEMORY_LIMIT,
                        problem
                                + " of the storage budget; delete points, change fewer at once, or raise limits.budget-mib and limits.node-budget-mib");
    }
}
