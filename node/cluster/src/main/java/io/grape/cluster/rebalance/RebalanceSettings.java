package io.grape.cluster.rebalance;

import io.grape.shards.planner.PlannerLimits;

/**
 * The rebalance settings that a node applies while it leads the metadata group.
 *
 * @param limits thresholds for starting and stopping, and the concurrency limit
 * @param isAutomatic whether rebalancing starts automatically
 * @param maxInFlightBytes maximum total size of concurrently migrating shards; destinations stage them on the heap,
 *     and a checkpoint creates several more copies
 */
public record RebalanceSettings(PlannerLimits limits, boolean isAutomatic, long maxInFlightBytes) {
    /** By default, migrating shards may total one sixteenth of the heap. */
    private static final int HEAP_DIVISOR = 16;

    /** Default limits, with rebalancing started only by an operator. */
    public static final RebalanceSettings MANUAL = new RebalanceSettings(PlannerLimits.DEFAULT, false);

    /** Derives the byte limit from the local heap size, assuming that all nodes have the same. */
    public RebalanceSettings(PlannerLimits limits, boolean isAutomatic) {
        this(limits, isAutomatic, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    }
}
