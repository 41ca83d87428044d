package io.grape.store.state;

import io.grape.platform.HotPath;
import io.grape.vectors.collection.LinkingPace;
import io.grape.vectors.collection.VectorCollection;
import java.util.concurrent.TimeUnit;

/**
 * How long the tails of collections may become that wait to be linked, by what goes on at the node.
 *
 * <p>While the node is written to in bulk, linking waits until a tail is as long as it may be then: ingestion has the cores. While it is
 * searched too, that is what a search scans in a fraction of a millisecond; and where a tail is twice as long, bulk writes are let in at half
 * the rate at which rows are linked, so that it becomes shorter without a stop. Until then they are let in one after the other, and slowly in their first seconds: what a client
 * has on its way, some thousand points, would take all cores for a quarter of a second.
 *
 * <p>{@link #mayLink} is for the threads that link; a {@link Gate} is for the one thread that lets writes in.
 */
public final class TailPacing implements LinkingPace {
    /** Links at once, and lets everything in that the collection itself has room for. */
    public static final TailPacing NONE = new TailPacing(new Activity(), 0, Long.MAX_VALUE / 2);

    private static final int LINKED_PER_WRITTEN = 2;

    /** Points of a batch that may have to wait for the one before. */
    private static final int LEAST_BATCH = 16;

    /** So few points may always come, one in so long: a core links eight in the meantime. */
    private static final long TRICKLE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** After which a batch is not waited for: it may have come to nothing. */
    private static final long LONGEST_TURN_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** What a point of a batch is given at the beginning of bulk writes; half as much after each second of them. */
    private static final long FIRST_POINT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long HALVING_NS = TimeUnit.SECONDS.toNanos(1);

    private final Activity activity;
    private final long deferredBytes;
    private final long searchedBytes;

    /**
     * @param activity      of the node
     * @param deferredBytes of vectors whose linking may wait while there are bulk writes and no searches; 0 for none
     * @param searchedBytes the same while there are searches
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

    /** Returns what lets the writes of one collection in. */
    Gate newGate() {
        return new Gate();
    }

    /** Lets writes of one collection in. One thread, which looks at the activity too. */
    final class Gate {
        private long openAtLinked;
        private long openAtRows;
        private long openedNs;
        private int openedPoints;
        private long letInNs;

        private Gate() {}

        /** Returns whether so many points should wait until more is linked. */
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
                // Bulk writes begin with this batch, and the next one waits for it.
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
         * Whether writes come so slowly that they are not what makes the tail long. That may be the rows of shards that are handed over, and
         * a busy machine may link slowly.
         */
        @HotPath
        private boolean isTrickle(int points) {
            return activity.lookedNs() - letInNs >= points * TRICKLE_NS;
        }

        /** Whether the batch that was let in last has not had its time. */
        @HotPath
        private boolean isTooSoon() {
            long halvings = Math.min(activity.bulkForNs() / HALVING_NS, Long.SIZE - 1);
            return activity.lookedNs() - openedNs < (openedPoints * FIRST_POINT_NS) >> halvings;
        }

        /** Whether the batch that was let in last is not among the rows yet. */
        @HotPath
        private boolean isStoring(VectorCollection collection) {
            return collection.points().rowCount() < openAtRows && activity.lookedNs() - openedNs < LONGEST_TURN_NS;
        }
    }
}
