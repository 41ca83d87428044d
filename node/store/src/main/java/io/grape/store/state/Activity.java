package io.grape.store.state;

import java.util.concurrent.TimeUnit;

/**
 * What goes on at a node just now: whether it is written to in bulk, and whether it is searched. Background work waits for the one, and
 * bulk writes make room for the other.
 *
 * <p>One thread looks, again and again; any may ask.
 */
public final class Activity {
    /** Of the journal: a tenth of what one core links meanwhile, and far above the heartbeats of an idle node. */
    private static final long BULK_BYTES_PER_SECOND = 1 << 20;

    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** So many points in batches within a window, more than a core links in one, are the beginning of bulk writes, which the journal would tell a window later. */
    private static final int BULK_POINTS = 64;

    private static final long BULK_LASTS_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SEARCHED_LASTS_NS = TimeUnit.SECONDS.toNanos(1);

    private boolean looked;
    private long windowNs;
    private long windowBytes;
    private long seenSearches;
    private long windowPoints;
    private long bulkNs;
    private long bulkBeganNs;
    private long searchedNs;
    private long lookedNs;
    private volatile boolean bulk;
    private volatile boolean searched;

    /**
     * Looks. One thread.
     *
     * @param writtenBytes that the journal has taken so far
     * @param searches     that were asked for so far
     * @param nowNs        monotonic
     */
    public void look(long writtenBytes, long searches, long nowNs) {
        lookedNs = nowNs;
        if (!looked) {
            looked = true;
            windowNs = nowNs;
            windowBytes = writtenBytes;
            seenSearches = searches;
            return;
        }
        if (searches != seenSearches) {
            seenSearches = searches;
            searchedNs = nowNs;
            searched = true;
        } else if (searched && nowNs - searchedNs > SEARCHED_LASTS_NS) {
            searched = false;
        }
        long passedNs = nowNs - windowNs;
        if (passedNs < WINDOW_NS) {
            return;
        }
        long wrote = writtenBytes - windowBytes;
        windowNs = nowNs;
        windowBytes = writtenBytes;
        windowPoints = 0;
        if (wrote * TimeUnit.SECONDS.toNanos(1) / passedNs >= BULK_BYTES_PER_SECOND) {
            sawBulk();
        } else if (bulk && nowNs - bulkNs > BULK_LASTS_NS) {
            bulk = false;
        }
    }

    /** Notes a batch that is on its way to the journal. The looking thread. */
    void letIn(int points) {
        windowPoints += points;
        if (windowPoints >= BULK_POINTS) {
            sawBulk();
        }
    }

    private void sawBulk() {
        if (!bulk) {
            bulkBeganNs = lookedNs;
            bulk = true;
        }
        bulkNs = lookedNs;
    }

    /** Returns for how long there have been bulk writes, if there are any, nanoseconds. The looking thread. */
    long bulkForNs() {
        return lookedNs - bulkBeganNs;
    }

    /** Returns when the looking thread looked last. That thread. */
    long lookedNs() {
        return lookedNs;
    }

    /** Whether the journal takes more than a megabyte a second, or did a moment ago. Any thread. */
    public boolean isBulk() {
        return bulk;
    }

    /** Whether there was a search within the last second. Any thread. */
    public boolean isSearched() {
        return searched;
    }
}
