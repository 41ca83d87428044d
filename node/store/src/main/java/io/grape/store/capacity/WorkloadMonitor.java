package io.grape.store.capacity;

import java.util.concurrent.TimeUnit;

/**
 * Detects whether the node is handling a bulk load, searches, or both. Background work is deferred during bulk loads,
 * and bulk loads are throttled during searches.
 *
 * <p>A single thread samples periodically; any thread may read the result.
 */
public final class WorkloadMonitor {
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

    private static final long BULK_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SEARCH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SEARCH_GAP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ClientPressure pressure = new ClientPressure();
    private boolean initialized;
    private long windowStartNs;
    private long windowStartBytes;
    private long lastSearchCount;
    private long windowPoints;
    private long lastBulkNs;
    private long bulkStartNs;
    private long lastSearchNs;
    private long lastSampleNs;
    private volatile boolean bulkLoading;
    private volatile boolean recentSearches;
    private volatile boolean searching;

    /**
     * Takes a sample. Must always be called from the same thread.
     *
     * @param writtenBytes total bytes written to the journal
     * @param searches total number of searches started
     * @param isSearchRunning whether one is unfinished; a slow search must not look like the absence of searches
     * @param nowNs monotonic time
     */
    public void sample(long writtenBytes, long searches, boolean isSearchRunning, long nowNs) {
        lastSampleNs = nowNs;
        if (!initialized) {
            initialized = true;
            windowStartNs = nowNs;
            windowStartBytes = writtenBytes;
            lastSearchCount = searches;
            return;
        }
        if (searches != lastSearchCount || isSearchRunning) {
            lastSearchCount = searches;
            lastSearchNs = nowNs;
            recentSearches = true;
        } else if (recentSearches && nowNs - lastSearchNs > SEARCH_TIMEOUT_NS) {
            recentSearches = false;
        }
        if (recentSearches || searching) {
            searching = nowNs - lastSearchNs <= SEARCH_GAP_NS;
        }
        long elapsedNs = nowNs - windowStartNs;
        if (elapsedNs < WINDOW_NS) {
            return;
        }
        long bytesInWindow = writtenBytes - windowStartBytes;
        windowStartNs = nowNs;
        windowStartBytes = writtenBytes;
        windowPoints = 0;
        if (bytesInWindow * TimeUnit.SECONDS.toNanos(1) / elapsedNs >= BULK_BYTES_PER_SECOND) {
            markBulkLoad();
        } else if (bulkLoading && nowNs - lastBulkNs > BULK_TIMEOUT_NS) {
            bulkLoading = false;
        }
    }

    /** Returns the signal by which background work yields. */
    public ClientPressure pressure() {
        return pressure;
    }

    /** Records an admitted batch that has not reached the journal yet. Sampling thread only. */
    void onBatchAdmitted(int points) {
        windowPoints += points;
        if (windowPoints >= BULK_POINTS) {
            markBulkLoad();
        }
    }

    private void markBulkLoad() {
        if (!bulkLoading) {
            bulkStartNs = lastSampleNs;
            bulkLoading = true;
        }
        lastBulkNs = lastSampleNs;
    }

    /** Returns the duration of the current bulk load; undefined if there is none. Sampling thread only. */
    long bulkDurationNs() {
        return lastSampleNs - bulkStartNs;
    }

    /** Returns the time of the last sample. Sampling thread only. */
    long lastSampleNs() {
        return lastSampleNs;
    }

    /** Returns whether bulk writes were detected in the last 500 ms. Thread-safe. */
    public boolean isBulkLoading() {
        return bulkLoading;
    }

    /** Returns whether there was a search in the last second. Thread-safe. */
    public boolean hasRecentSearches() {
        return recentSearches;
    }

    /** Returns whether there was a search in the last 50 ms. Thread-safe. */
    boolean isSearching() {
        return searching;
    }
}
