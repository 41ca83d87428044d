package io.grape.vectors.collection;

import java.util.concurrent.TimeUnit;

/**
 * Notices that a collection is searched while rows arrive faster than a core could link them, and then gives linking a quarter of its thread's
 * time at most.
 *
 * <p>The tail grows either way. But a core that is never idle sends whoever wakes up, the writer or the system with pages for the disk,
 * to the core that searches. Linking has all of the time again a moment after the rows have slowed down or the searches have ended. Thread: the
 * builder's. Times are nanoseconds of a monotonic clock.
 */
final class Flood {
    /** Long enough to see several batches. */
    static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A rest is so many times as long as the turn before it. */
    static final int REST_TO_TURN = 3;

    private boolean hasLooked;
    private long windowNs;
    private long windowRows;
    private long windowLinked;
    private long linkingNs;
    private long restEndsNs;
    private boolean isOn;

    /** Whether it is time to {@link #look}. */
    boolean isLookDue(long nowNs) {
        return !hasLooked || nowNs - windowNs >= WINDOW_NS;
    }

    /**
     * Judges the time since the last look.
     *
     * @param rows    that have arrived so far
     * @param linked  of those
     * @param mayRest whether anybody searched the tail meanwhile, and it has room to grow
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

    /** Whether linking waits. */
    boolean rests(long nowNs) {
        return isOn && nowNs - restEndsNs < 0;
    }

    /** Takes note of a turn in which rows could be linked. */
    void onTurn(long beganNs, long endedNs) {
        linkingNs += endedNs - beganNs;
        restEndsNs = endedNs + Math.min(REST_TO_TURN * (endedNs - beganNs), WINDOW_NS / 2);
    }
}
