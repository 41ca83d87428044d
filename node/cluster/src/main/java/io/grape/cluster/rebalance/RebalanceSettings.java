package io.grape.cluster.rebalance;

import io.grape.shards.planner.PlannerLimits;

/**
 * The rebalance settings that a node applies while it leads the metadata group.
 *
 * @param limits thresholds for starting and stopping, and the concurrency limit
 * @param isAutomatic whether rebalancing starts automatically
 * @param maxInFlightBytes maximum total size of concurrently migrating shards, which bounds the time for which a
 *     cutover blocks writes; a larger shard migrates alone
 */
public record RebalanceSettings(PlannerLimits limits, boolean isAutomatic, long maxInFlightBytes) {
    private static final long DEFAULT_IN_FLIGHT_BYTES = 32L << 20;

    /** Default limits, with rebalancing started only by an operator. */
    public static final RebalanceSettings MANUAL = new RebalanceSettings(PlannerLimits.DEFAULT, false);

    /** Uses the default byte limit. */
    public RebalanceSettings(PlannerLimits limits, boolean isAutomatic) {
        this(limits, isAutomatic, DEFAULT_IN_FLIGHT_BYTES);
    }
}
