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
final class MigrationWindow {
    static final int MIN_SIZE = 6;

    private static final double DECAY_NS = (double) TimeUnit.SECONDS.toNanos(1);

    /** During warm-up the limit grows by one per interval, in case the first migration is stuck. */
    private static final long WARMUP_STEP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private long runId = -1;
    private long startNs;
    private long totalCompleted;
    private int lastCompleted;
    private long lastUpdateNs;
    private double recentCompletions;

    /**
     * Records the number of completed moves in a run. Moves completed before the run's first update do not grow the
     * window.
     */
    void update(long currentRunId, int completed, long nowNs) {
        recentCompletions *= Math.exp((double) -Math.max(0, nowNs - lastUpdateNs) / DECAY_NS);
        int newlyCompleted = currentRunId == runId ? Math.clamp(completed - lastCompleted, 0, size()) : 0;
        recentCompletions += newlyCompleted;
        totalCompleted += newlyCompleted;
        startNs = runId < 0 ? nowNs : startNs;
        runId = currentRunId;
        lastCompleted = completed;
        lastUpdateNs = nowNs;
    }

    /** Returns the concurrency limit as of the last update, taking warm-up into account. */
    int limit() {
        return (int) Math.min(size(), 1 + totalCompleted + (lastUpdateNs - startNs) / WARMUP_STEP_NS);
    }

    /** Returns the concurrency limit that applies after warm-up. */
    int size() {
        return MIN_SIZE + (int) Math.round(recentCompletions);
    }
}
