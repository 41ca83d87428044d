package io.grape.vectors.collection;

import java.util.concurrent.TimeUnit;

/**
 * Limits indexing to about a quarter of the builder thread's time while a collection is being searched and rows
 * arrive faster than one core can index them.
 *
 * <p>During such a write burst the backlog grows either way. However, if the indexing core is never idle, the OS
 * schedules the writer and page writeback on the core that runs searches, which raises search latency. Throttling
 * ends shortly after writes slow down or searches stop.
 *
 * <p>Used only by the builder thread. Times are nanoseconds from a monotonic clock.
 */
final class IndexingThrottle {
    /** Measurement window, long enough to span several write batches. */
    static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Length of a pause as a multiple of the preceding work period. */
    static final int PAUSE_TO_WORK_RATIO = 3;

    private boolean hasBaseline;
    private long windowStartNs;
    private long rowsAtWindowStart;
    private long indexedAtWindowStart;
    private long indexingTimeNs;
    private long pauseDeadlineNs;
    private boolean throttling;

    /** Returns whether {@link #update} should be called. */
    boolean isUpdateDue(long nowNs) {
        return !hasBaseline || nowNs - windowStartNs >= WINDOW_NS;
    }

    /**
     * Decides from the window just ended whether to throttle, and starts a new window.
     *
     * @param rows total number of rows appended
     * @param indexedRows total number of rows indexed
     * @param mayThrottle whether unindexed rows were searched during the window and the backlog is allowed to grow
     */
    void update(long rows, long indexedRows, boolean mayThrottle, long nowNs) {
        double arrivalRate = (double) (rows - rowsAtWindowStart) / (nowNs - windowStartNs);
        throttling = hasBaseline && mayThrottle && arrivalRate * indexingTimeNs > indexedRows - indexedAtWindowStart;
        hasBaseline = true;
        windowStartNs = nowNs;
        rowsAtWindowStart = rows;
        indexedAtWindowStart = indexedRows;
        indexingTimeNs = 0;
    }

    /** Returns whether indexing is currently paused. */
    boolean isPaused(long nowNs) {
        return throttling && nowNs - pauseDeadlineNs < 0;
    }

    /** Records a period of indexing work and computes the pause that follows it. */
    void recordWork(long startNs, long endNs) {
        indexingTimeNs += endNs - startNs;
        pauseDeadlineNs = endNs + Math.min(PAUSE_TO_WORK_RATIO * (endNs - startNs), WINDOW_NS / 2);
    }
}
