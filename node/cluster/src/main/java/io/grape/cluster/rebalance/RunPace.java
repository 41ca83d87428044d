package io.grape.cluster.rebalance;

import io.grape.shards.rebalance.MoveState;
import io.grape.shards.rebalance.RebalanceRun;
import io.grape.shards.rebalance.RunMove;
import io.grape.shards.rebalance.RunProgress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/**
 * Estimates the remaining time of a rebalance run from the progress observed by this leader. Each move is weighted by
 * its size plus a fixed overhead, so that empty shards also count. Confined to the inbound agent's thread.
 */
final class RunPace {
    private static final long BYTES_A_MOVE = 64 * 1024;
    private static final long UNKNOWN = -1;

    private long runId;
    private long firstNs;
    private long firstDone;
    private long lastNs;
    private long lastDone;
    private long total;

    /** Records the progress of the current run. */
    void saw(RebalanceRun run, RunProgress progress, IntToLongFunction bytesHeld, long nowNs) {
        long done = 0;
        total = 0;
        List<RunMove> moves = run.moves();
        for (int i = 0; i < moves.size(); i++) {
            RunMove move = moves.get(i);
            MoveState state = progress.states().get(i);
            boolean isOver = state == MoveState.DONE || state == MoveState.GIVEN_UP;
            total += move.bytes() + BYTES_A_MOVE;
            done += isOver ? move.bytes() + BYTES_A_MOVE : 0;
            done += state == MoveState.MOVES ? Math.min(move.bytes(), bytesHeld.applyAsLong(move.shard())) : 0;
        }
        if (run.runId() != runId || run.isPaused()) {
            runId = run.runId();
            firstNs = nowNs;
            firstDone = done;
        }
        lastNs = nowNs;
        lastDone = done;
    }

    /** Returns the remaining time at the average rate so far, or -1 if unknown. */
    long etaMs(RebalanceRun run) {
        if (!run.isRunning() || run.isPaused() || run.runId() != runId || lastDone <= firstDone) {
            return UNKNOWN;
        }
        double nsAByte = (double) (lastNs - firstNs) / (double) (lastDone - firstDone);
        return TimeUnit.NANOSECONDS.toMillis((long) (nsAByte * (double) (total - lastDone)));
    }
}
