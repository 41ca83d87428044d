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
final class Flood {
    /** Measurement window, long enough to span several write batches. */
    static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Length of a pause as a multiple of the preceding work period. */
    static final int REST_TO_TURN = 3;

    private boolean hasLooked;
    private long windowNs;
    private long windowRows;
    private long windowLinked;
    private long linkingNs;
    private long restEndsNs;
    private boolean isOn;

    /** Returns whether {@link #look} should be called. */
    boolean isLookDue(long nowNs) {
        return !hasLooked || nowNs - windowNs >= WINDOW_NS;
    }

    /**
     * Decides from the window just ended whether to throttle, and starts a new window.
     *
     * @param rows total number of rows appended
     * @param linked total number of rows indexed
     * @param mayRest whether unindexed rows were searched during the window and the backlog is allowed to grow
     */
    void look(long rows, long linked, boolean mayRest, long nowNs) {
        double arrivalRate = (double) (rows - windowRows) / (nowNs - windowNs);
        isOn = hasLooked && mayRest && arrivalRate * linkingNs > linked - windowLinked;
        hasLooked = true;
        windowNs = nowNs;
        windowRows = rows;
        windowLinked = linked;
        linkingNs = 0;
    }

    /** Returns whether indexing is currently paused. */
    boolean rests(long nowNs) {
        return isOn && nowNs - restEndsNs < 0;
    }

    /** Records a period of indexing work and computes the pause that follows it. */
    void onTurn(long beganNs, long endedNs) {
        linkingNs += endedNs - beganNs;
        restEndsNs = endedNs + Math.min(REST_TO_TURN * (endedNs - beganNs), WINDOW_NS / 2);
    }
}
