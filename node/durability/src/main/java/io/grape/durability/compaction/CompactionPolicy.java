package io.grape.durability.compaction;

import io.grape.vectors.PointStore;
import io.grape.vectors.StoreCompaction;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a store is compacted without being asked. A store that is being written waits until two thirds of it
 * are garbage, which bounds write amplification. Half is enough while writes only trickle in, and a fifth once they
 * stop. At a fifth, a steady trickle would have four rows copied for each one that it writes.
 *
 * <p>Confined to the apply thread.
 */
final class CompactionPolicy {
    /** Minimum number of deleted rows for compacting a store that is being written. */
    private static final long MIN_DELETED_ROWS = 16_384;

    /**
     * Delay after a compaction before a small store that is being written is compacted. Frequent compactions would
     * amplify writes for little space saved.
     */
    private static final long COOLDOWN_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long SMALL_STORE_BYTES = 256L << 20;
    private static final int SMALL_STORE_BUDGET_DIVISOR = 4;

    /** A store is idle after this long without writes, or with a trickle if half of it is garbage. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_TRICKLE_WRITES = 256;
    private static final long MIN_IDLE_GARBAGE_BYTES = 64 << 10;
    private static final int IDLE_LIVE_BYTES_PER_GARBAGE_BYTE = 4;

    /** The start of the current observation period of each store with enough garbage. */
    private final Map<PointStore, Observation> observations = new WeakHashMap<>();

    private long cooldownEndNs;

    private record Observation(long sequence, long timeNs) {}

    CompactionPolicy(long nowNs) {
        this.cooldownEndNs = nowNs;
    }

    /**
     * Returns whether to compact a store now. Call every few seconds.
     *
     * @param isMigrating whether shards are being copied out, which a new store would make start again
     */
    boolean isDue(PointStore store, boolean isMigrating, long nowNs) {
        if (!store.damage().isEmpty()) {
            // A damaged point cannot be copied. Once none is left, a copy lets snapshots and indexing resume.
            return StoreCompaction.hasGarbage(store) && store.damagedPoints(1).isEmpty();
        }
        return (StoreCompaction.shouldCompact(store, MIN_DELETED_ROWS)
                        && (nowNs - cooldownEndNs >= 0 || !isSmall(store)))
                || (store.garbageBytes()
                                >= Math.max(
                                        MIN_IDLE_GARBAGE_BYTES, store.liveBytes() / IDLE_LIVE_BYTES_PER_GARBAGE_BYTE)
                        && !isMigrating
                        && isIdle(store, nowNs));
    }

    void onCompacted(long nowNs) {
        cooldownEndNs = nowNs + COOLDOWN_NS;
    }

    private boolean isIdle(PointStore store, long nowNs) {
        long maxWrites = store.garbageBytes() >= store.liveBytes() ? MAX_TRICKLE_WRITES : 0;
        Observation since = observations.get(store);
        if (since == null || store.sequence() - since.sequence() > maxWrites) {
            observations.put(store, new Observation(store.sequence(), nowNs));
            return false;
        }
        return nowNs - since.timeNs() >= IDLE_NS;
    }

    private static boolean isSmall(PointStore store) {
        return store.fileBytes() < Math.min(SMALL_STORE_BYTES, store.budgetBytes() / SMALL_STORE_BUDGET_DIVISOR);
    }
}
