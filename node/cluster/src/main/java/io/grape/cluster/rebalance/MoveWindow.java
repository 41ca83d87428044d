package io.grape.cluster.rebalance;

import java.util.concurrent.TimeUnit;

/**
 * Limits the concurrent migrations of a rebalance run to a minimum plus the number completed in about the last
 * second. The window grows with throughput and stays small when cutovers are throttled, so shards are not copied long
 * before they can be sealed.
 *
 * <p>The first migration in a process runs alone, because it executes cold code on every node and takes several times
 * longer.
 *
 * <p>Confined to the inbound agent's thread.
 */
final class MoveWindow {
    static final int LEAST = 6;

    private static final double HORIZON_NS = (double) TimeUnit.SECONDS.toNanos(1);

    /** During warm-up the limit grows by one per interval, in case the first migration is stuck. */
    private static final long FIRST_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private long runId = -1;
    private long beganNs;
    private long endedEver;
    private int done;
    private long seenNs;
    private double lately;

    /**
     * Records the number of completed moves in a run. Moves completed before the run's first update do not grow the
     * window.
     */
    void saw(long run, int doneNow, long nowNs) {
        lately *= Math.exp((double) -Math.max(0, nowNs - seenNs) / HORIZON_NS);
        int ended = run == runId ? Math.clamp(doneNow - done, 0, size()) : 0;
        lately += ended;
        endedEver += ended;
        beganNs = runId < 0 ? nowNs : beganNs;
        runId = run;
        done = doneNow;
        seenNs = nowNs;
    }

    /** Returns the concurrency limit as of the last update, taking warm-up into account. */
    int open() {
        return (int) Math.min(size(), 1 + endedEver + (seenNs - beganNs) / FIRST_NS);
    }

    /** Returns the concurrency limit that applies after warm-up. */
    int size() {
        return LEAST + (int) Math.round(lately);
    }
}
