package io.grape.store.capacity;

import io.grape.platform.HotPath;
import io.grape.vectors.collection.IndexingPolicy;
import io.grape.vectors.collection.VectorCollection;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the backlog of unindexed rows according to the node's workload.
 *
 * <p>During a bulk load, indexing is deferred until the backlog reaches a limit, which leaves the CPU to ingestion.
 * If searches are also running:
 *
 * <ul>
 *   <li>The limit drops to a size that a search can scan in a fraction of a millisecond.
 *   <li>Above twice that limit, writes are admitted at half the indexing rate, so the backlog shrinks without stalling
 *       them.
 *   <li>Otherwise, batches are admitted one at a time with a slow start, so that a client's initial burst cannot occupy
 *       every core.
 * </ul>
 *
 * <p>Indexing threads call {@link #mayIndex}. Each {@link Gate} is confined to the thread that admits writes.
 */
public final class IndexingBackpressure implements IndexingPolicy {
    /** Never defers indexing, and throttles writes only at the collection's own backlog limit. */
    public static final IndexingBackpressure NONE =
            new IndexingBackpressure(new WorkloadMonitor(), 0, Long.MAX_VALUE / 2);

    private static final int INDEXED_ROWS_PER_WRITTEN_ROW = 2;

    /** Minimum size of a write that may have to wait for the previous batch. */
    private static final int MIN_BATCH_POINTS = 16;

    /**
     * Writes with at least this much time per point are admitted despite a backlog. One core indexes about eight
     * times as fast.
     */
    private static final long LOW_RATE_POINT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Maximum wait for the previous batch to be stored, since it may have been rejected. */
    private static final long BATCH_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Time per point at the start of a bulk load. It halves every second. */
    private static final long INITIAL_POINT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long HALVING_PERIOD_NS = TimeUnit.SECONDS.toNanos(1);

    private final WorkloadMonitor workload;
    private final long deferredBytes;
    private final long duringSearchBytes;

    /**
     * @param workload the node's workload monitor
     * @param deferredBytes size of vectors that may stay unindexed during a bulk load without searches; 0 disables
     *     deferral
     * @param duringSearchBytes the same limit when there are searches
     */
    public IndexingBackpressure(WorkloadMonitor workload, long deferredBytes, long duringSearchBytes) {
        this.workload = workload;
        this.deferredBytes = deferredBytes;
        this.duringSearchBytes = duringSearchBytes;
    }

    @Override
    public boolean mayIndex(long unindexedBytes, long maxUnindexedBytes) {
        // Every search scans the backlog, so delaying a large one would add to the overload.
        if (shouldYield() && unindexedBytes < Math.min(duringSearchBytes, maxUnindexedBytes / 2)) {
            return false;
        }
        if (!workload.isBulkLoading()) {
            return true;
        }
        long deferred = Math.min(deferredBytes, maxUnindexedBytes / 2);
        return unindexedBytes >= (workload.hasRecentSearches() ? Math.min(deferred, duringSearchBytes) : deferred);
    }

    @Override
    public boolean expectsMoreRows(long quantizedBytes, long maxUnindexedBytes) {
        return workload.isBulkLoading()
                && !workload.hasRecentSearches()
                && quantizedBytes < Math.min(deferredBytes, maxUnindexedBytes / 2);
    }

    @Override
    public boolean shouldYield() {
        return workload.pressure().shouldYield();
    }

    @Override
    public boolean isSearching() {
        return workload.isSearching();
    }

    /** Creates the admission gate for one collection. */
    public Gate newGate() {
        return new Gate();
    }

    /** Admits writes to one collection. Confined to the thread that samples the workload. */
    public final class Gate {
        private long requiredProgress;
        private long lastProgress;
        private long requiredSequence;
        private long lastBatchNs;
        private int lastBatchPoints;
        private long lastAdmittedNs;

        private Gate() {}

        /**
         * Returns whether a write must wait, which it may if the backlog is full or during a bulk load
         * that competes with searches. Call it once per attempt, because an admitted write delays the next one.
         */
        @HotPath
        public boolean shouldThrottle(VectorCollection collection, int points) {
            long progress = collection.indexingProgress();
            // A graph that is dropped takes its progress with it, which the others need not make up for.
            if (progress < lastProgress) {
                requiredProgress = 0;
            }
            lastProgress = progress;
            if (collection.isBacklogFull()) {
                // An exempt bulk load may have left hours of work, so slow other writes down instead of stopping them.
                if (progress < requiredProgress) {
                    return true;
                }
                charge(collection, points);
                return false;
            }
            if (!workload.hasRecentSearches()) {
                return false;
            }
            boolean isBatch = points >= MIN_BATCH_POINTS;
            if (!workload.isBulkLoading()) {
                workload.onBatchAdmitted(isBatch ? points : 0);
                if (!workload.isBulkLoading()) {
                    return false;
                }
                // This batch starts a bulk load. Admit it and make the next batch wait.
            } else if (collection.backlogBytes() > 2 * duringSearchBytes) {
                // Large backlog: wait until indexing has made up for the previous write.
                if (progress < requiredProgress && !isLowRate(points)) {
                    return true;
                }
            } else if (isBatch && (isBatchPending(collection) || isRateLimited())) {
                // Small backlog: admit one batch at a time.
                return true;
            }
            lastAdmittedNs = workload.lastSampleNs();
            charge(collection, points);
            if (isBatch) {
                lastBatchPoints = points;
                requiredSequence = collection.points().sequence() + points;
                lastBatchNs = workload.lastSampleNs();
            }
            return false;
        }

        /** Sets the indexing that must follow an admitted write. A small one does not cancel that of a large one. */
        @HotPath
        private void charge(VectorCollection collection, int points) {
            long rows = INDEXED_ROWS_PER_WRITTEN_ROW * collection.growingGraphs() * points;
            requiredProgress = Math.max(requiredProgress, lastProgress + rows);
        }

        /**
         * Returns whether writes are too infrequent to be the cause of the backlog, which may instead come from
         * migrated shards or a busy machine.
         */
        @HotPath
        private boolean isLowRate(int points) {
            return workload.lastSampleNs() - lastAdmittedNs >= points * LOW_RATE_POINT_INTERVAL_NS;
        }

        /** Returns whether the slow-start delay of the last batch has yet to elapse. */
        @HotPath
        private boolean isRateLimited() {
            long halvings = Math.min(workload.bulkDurationNs() / HALVING_PERIOD_NS, Long.SIZE - 1);
            return workload.lastSampleNs() - lastBatchNs < (lastBatchPoints * INITIAL_POINT_INTERVAL_NS) >> halvings;
        }

        /** Returns whether the last admitted batch has neither been stored nor timed out. */
        @HotPath
        private boolean isBatchPending(VectorCollection collection) {
            return collection.points().sequence() < requiredSequence
                    && workload.lastSampleNs() - lastBatchNs < BATCH_TIMEOUT_NS;
        }
    }
}
