package io.grape.cluster.rebalance;

import io.grape.shards.planner.PlannerLimits;

/**
 * How a node plans when it leads group 0.
 *
 * @param limits      when balancing begins and ends, and how much moves at a time
 * @param isAutomatic whether plans begin by themselves
 * @param mostBytes   of shards that move at a time: new owners have the copies on the heap, and a checkpoint has several more of each
 */
public record RebalanceSettings(PlannerLimits limits, boolean isAutomatic, long mostBytes) {
    /** Of the heap. */
    private static final int PART_OF_HEAP = 16;

    /** Plans begin when an operator says so. */
    public static final RebalanceSettings MANUAL = new RebalanceSettings(PlannerLimits.DEFAULT, false);

    /** As given, for nodes with as much heap as this one. */
    public RebalanceSettings(PlannerLimits limits, boolean isAutomatic) {
        this(limits, isAutomatic, Runtime.getRuntime().maxMemory() / PART_OF_HEAP);
    }
}
