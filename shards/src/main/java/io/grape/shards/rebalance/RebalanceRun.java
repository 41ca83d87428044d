package io.grape.shards.rebalance;

import java.util.List;

/**
 * The current or most recent execution of a rebalance plan. Immutable.
 *
 * @param runId sequence number starting at 1, or 0 before the first run
 * @param isRunning whether the run is in progress
 * @param isPaused whether starting new migrations is suspended; carries over to the next run
 * @param moves moves in execution order
 */
public record RebalanceRun(long runId, boolean isRunning, boolean isPaused, List<RebalanceMove> moves) {
    /** The state before the first run. */
    public static final RebalanceRun NONE = new RebalanceRun(0, false, false, List.of());

    /** Makes a defensive copy of the moves. */
    public RebalanceRun {
        moves = List.copyOf(moves);
    }
}
