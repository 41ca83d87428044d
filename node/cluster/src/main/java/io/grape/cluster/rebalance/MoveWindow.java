package io.grape.cluster.rebalance;

import java.util.concurrent.TimeUnit;

/**
 * How many moves of a plan go on at a time: a few, and one more for each that has ended within the last second or so. So a plan gathers speed as fast
 * as its moves end, and where seals are held back for the sake of clients, nobody copies and watches fifty shards that wait.
 *
 * <p>The first move that a process sees goes alone: all that it runs is run for the first time, on every node, and takes several times as long.
 *
 * <p>Thread: the inbound agent's.
 */
final class MoveWindow {
    static final int LEAST = 6;

    private static final double HORIZON_NS = (double) TimeUnit.SECONDS.toNanos(1);

    /** For each of these that passes one more may go beside the first, which may be stuck. */
    private static final long FIRST_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private long runId = -1;
    private long beganNs;
    private long endedEver;
    private int done;
    private long seenNs;
    private double lately;

    /** Looks at the plan that runs, of which so many moves are done. Those that were at the first look count for nothing. */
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

    /** Returns how many may go on at the last look. */
    int open() {
        return (int) Math.min(size(), 1 + endedEver + (seenNs - beganNs) / FIRST_NS);
    }

    /** Returns how many may once the first ones are over. */
    int size() {
        return LEAST + (int) Math.round(lately);
    }
}
