package io.grape.store.state;

import io.grape.platform.HotPath;
import io.grape.vectors.collection.LinkingPace;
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
 * <p>Indexing threads call {@link #mayLink}. Each {@link Gate} is confined to the thread that admits writes.
 */
public final class TailPacing implements LinkingPace {
    /** Never defers indexing, and throttles writes only at the collection's own backlog limit. */
    public static final TailPacing NONE = new TailPacing(new Activity(), 0, Long.MAX_VALUE / 2);

    private static final int LINKED_PER_WRITTEN = 2;

    /** Minimum size of a write that may have to wait for the previous batch. */
    private static final int LEAST_BATCH = 16;

    /**
     * Writes with at least this much time per point are admitted despite a backlog. One core indexes about eight
     * times as fast.
     */
    private static final long TRICKLE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Maximum wait for the previous batch to be stored, since it may have been rejected. */
    private static final long LONGEST_TURN_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Time per point at the start of a bulk load. It halves every second. */
    private static final long FIRST_POINT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long HALVING_NS = TimeUnit.SECONDS.toNanos(1);

    private final Activity activity;
    private final long deferredBytes;
    private final long searchedBytes;

    /**
     * @param activity the node's workload monitor
     * @param deferredBytes size of vectors that may stay unindexed during a bulk load without searches; 0 disables
     *     deferral
     * @param searchedBytes the same limit when there are searches
     */
    public TailPacing(Activity activity, long deferredBytes, long searchedBytes) {
        this.activity = activity;
        this.deferredBytes = deferredBytes;
        this.searchedBytes = searchedBytes;
    }

    @Override
    public boolean mayLink(long tailBytes, long maxTailBytes) {
        if (!activity.isBulk()) {
            return true;
        }
        long deferred = Math.min(deferredBytes, maxTailBytes / 2);
        return tailBytes >= (activity.isSearched() ? Math.min(deferred, searchedBytes) : deferred);
    }

    /** Creates the admission gate for one collection. */
    Gate newGate() {
        return new Gate();
    }

    /** Admits writes to one collection. Confined to the thread that samples the workload. */
    final class Gate {
        private long openAtLinked;
        private long openAtRows;
        private long openedNs;
        private int openedPoints;
        private long letInNs;

        private Gate() {}

        /** Returns whether a write of this many points must wait. If not, it is counted as admitted. */
        @HotPath
        boolean mustWait(VectorCollection collection, int points) {
            if (collection.isTailFull()) {
                return true;
            }
            if (!activity.isSearched()) {
                return false;
            }
            boolean isBatch = points >= LEAST_BATCH;
            long linked = collection.indexedRows();
            boolean isLong = collection.tailBytes() > 2 * searchedBytes;
            if (!activity.isBulk()) {
                activity.letIn(isBatch ? points : 0);
                if (!activity.isBulk()) {
                    return false;
                }
                // This batch starts a bulk load. Admit it and make the next batch wait.
            } else if (isLong
                    ? linked < openAtLinked && !isTrickle(points)
                    : isBatch && (isStoring(collection) || isTooSoon())) {
                return true;
            }
            letInNs = activity.lookedNs();
            openAtLinked = linked + (long) LINKED_PER_WRITTEN * points;
            if (isBatch) {
                openedPoints = points;
                openAtRows = collection.points().rowCount() + points;
                openedNs = activity.lookedNs();
            }
            return false;
        }

        /**
         * Returns whether writes are too infrequent to be the cause of the backlog, which may instead come from
         * migrated shards or a busy machine.
         */
        @HotPath
        private boolean isTrickle(int points) {
            return activity.lookedNs() - letInNs >= points * TRICKLE_NS;
        }

        /** Returns whether the slow-start delay of the last batch has yet to elapse. */
        @HotPath
        private boolean isTooSoon() {
            long halvings = Math.min(activity.bulkForNs() / HALVING_NS, Long.SIZE - 1);
            return activity.lookedNs() - openedNs < (openedPoints * FIRST_POINT_NS) >> halvings;
        }

        /** Returns whether the last admitted batch has neither been stored nor timed out. */
        @HotPath
        private boolean isStoring(VectorCollection collection) {
            return collection.points().rowCount() < openAtRows && activity.lookedNs() - openedNs < LONGEST_TURN_NS;
        }
    }
}
