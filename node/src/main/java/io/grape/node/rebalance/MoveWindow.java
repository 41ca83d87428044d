package io.grape.node.rebalance;

import java.util.concurrent.TimeUnit;

/**
 * How many moves of a plan go on at a time: a few, and one more for each that has ended within the last second or so. So a plan gathers speed as fast
 * as its moves end, and where seals are held back for the sake of clients, nobody copies and watches fifty shards that wait.
 *
 * <p>Thread: the inbound agent's.
 */
final class MoveWindow {
    static final int LEAST = 6;

    private static final double HORIZON_NS = (double) TimeUnit.SECONDS.toNanos(1);

    private long runId = -1;
    private int done;
    private long seenNs;
    private double lately;

    /** Looks at the plan that runs, of which so many moves are done. Those that were at the first look count for nothing. */
    void saw(long run, int doneNow, long nowNs) {
        lately *= Math.exp((double) -Math.max(0, nowNs - seenNs) / HORIZON_NS);
        lately += run == runId ? Math.clamp(doneNow - done, 0, size()) : 0;
        runId = run;
        done = doneNow;
        seenNs = nowNs;
    }

    int size() {
        return LEAST + (int) Math.round(lately);
    }
}
