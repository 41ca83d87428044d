package io.grape.shards.planner;

import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;

/**
 * Input to the {@link Planner}.
 *
 * @param topology nodes eligible to hold units, excluding draining nodes
 * @param current current placement
 * @param stats load and size of each unit
 * @param limits thresholds for starting and stopping load balancing
 */
public record PlanRequest(Topology topology, Placement current, UnitStats stats, PlannerLimits limits) {
    public PlanRequest {
        if (stats.unitCount() != current.unitCount()) {
            throw new IllegalArgumentException(
                    "placement has " + current.unitCount() + " units, but the statistics cover " + stats.unitCount());
        }
    }

    /** Creates a request with default limits and no load or size statistics. */
    public static PlanRequest of(Topology topology, Placement current) {
        return new PlanRequest(topology, current, UnitStats.unknown(current.unitCount()), PlannerLimits.DEFAULT);
    }
}
