package io.grape.cluster.rebalance;

import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.RebalanceMove;
import io.grape.shards.rebalance.RebalanceProgress;
import io.grape.shards.rebalance.RebalanceRun;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/**
 * Estimates the remaining time of a rebalance run from the progress observed by this leader. Each move is weighted by
 * its size plus a fixed overhead, so that empty shards also count. Confined to the inbound agent's thread.
 */
final class EtaEstimator {
    private static final long OVERHEAD_BYTES_PER_MOVE = 64 * 1024;
    private static final long UNKNOWN = -1;

    private long runId;
    private long startNs;
    private long startDoneBytes;
    private long lastNs;
    private long lastDoneBytes;
    private long totalBytes;

    /** Records the progress of the current run. */
    void update(RebalanceRun run, RebalanceProgress progress, IntToLongFunction stagedBytes, long nowNs) {
        long doneBytes = 0;
        totalBytes = 0;
        List<RebalanceMove> moves = run.moves();
        for (int i = 0; i < moves.size(); i++) {
            RebalanceMove move = moves.get(i);
            MoveState state = progress.states().get(i);
            boolean isFinished = state == MoveState.DONE || state == MoveState.ABORTED;
            totalBytes += move.bytes() + OVERHEAD_BYTES_PER_MOVE;
            doneBytes += isFinished ? move.bytes() + OVERHEAD_BYTES_PER_MOVE : 0;
            doneBytes += state == MoveState.RUNNING ? Math.min(move.bytes(), stagedBytes.applyAsLong(move.shard())) : 0;
        }
        if (run.runId() != runId || run.isPaused()) {
            runId = run.runId();
            startNs = nowNs;
            startDoneBytes = doneBytes;
        }
        lastNs = nowNs;
        lastDoneBytes = doneBytes;
    }

    /** Returns the remaining time at the average rate so far, or -1 if unknown. */
    long etaMs(RebalanceRun run) {
        if (!run.isRunning() || run.isPaused() || run.runId() != runId || lastDoneBytes <= startDoneBytes) {
            return UNKNOWN;
        }
        double nsPerByte = (double) (lastNs - startNs) / (double) (lastDoneBytes - startDoneBytes);
        return TimeUnit.NANOSECONDS.toMillis((long) (nsPerByte * (double) (totalBytes - lastDoneBytes)));
    }
}
