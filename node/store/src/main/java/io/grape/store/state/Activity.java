package io.grape.store.state;

import java.util.concurrent.TimeUnit;

/**
 * Detects whether the node is handling a bulk load, searches, or both. Background work is deferred during bulk loads,
 * and bulk loads are throttled during searches.
 *
 * <p>A single thread samples periodically; any thread may read the result.
 */
public final class Activity {
    /**
     * Journal write rate that indicates a bulk load. About a tenth of one core's indexing rate, and far above idle
     * traffic.
     */
    private static final long BULK_BYTES_PER_SECOND = 1 << 20;

    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * Batched points per window that indicate a bulk load, one window before the journal rate would. This is more
     * than one core can index in a window.
     */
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
     * Takes a sample. Must always be called from the same thread.
     *
     * @param writtenBytes total bytes written to the journal
     * @param searches total number of searches
     * @param nowNs monotonic time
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

    /** Records an admitted batch that has not reached the journal yet. Sampling thread only. */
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

    /** Returns the duration of the current bulk load; undefined if there is none. Sampling thread only. */
    long bulkForNs() {
        return lookedNs - bulkBeganNs;
    }

    /** Returns the time of the last sample. Sampling thread only. */
    long lookedNs() {
        return lookedNs;
    }

    /** Returns whether bulk writes were detected in the last 500 ms. Thread-safe. */
    public boolean isBulk() {
        return bulk;
    }

    /** Returns whether there was a search in the last second. Thread-safe. */
    public boolean isSearched() {
        return searched;
    }
}
