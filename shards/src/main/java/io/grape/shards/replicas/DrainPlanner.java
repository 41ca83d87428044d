package io.grape.shards.replicas;

import io.grape.shards.planner.Move;
import io.grape.shards.planner.Plan;
import io.grape.shards.planner.PlanRequest;
import io.grape.shards.planner.Planner;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds new nodes for the replicas of a draining or failed node by planning a placement without it.
 *
 * <p>Stateless and thread-safe.
 */
public final class DrainPlanner {
    private DrainPlanner() {}

    /** The planned moves, and the groups for which no replacement node exists. */
    public record Result(List<ReplicaMove> moves, List<Integer> unplaceableGroups) {
        public Result {
            moves = List.copyOf(moves);
            unplaceableGroups = List.copyOf(unplaceableGroups);
        }

        /** Returns whether the node can be drained without reducing any group's replica count. */
        public boolean isFeasible() {
            return unplaceableGroups.isEmpty();
        }
    }

    /**
     * Plans the drain of one node.
     *
     * @param nodes all nodes, including the one to drain
     * @param groupIds group id of each unit in the placement
     * @param placement current replica placement
     * @param bytes size of each group
     * @param nodeId node to drain
     */
    public static Result plan(List<NodeSpec> nodes, int[] groupIds, Placement placement, long[] bytes, int nodeId) {
        List<NodeSpec> remainingNodes =
                nodes.stream().filter(node -> node.nodeId() != nodeId).toList();
        List<ReplicaMove> moves = new ArrayList<>();
        List<Integer> unplaceable = new ArrayList<>();
        if (remainingNodes.isEmpty()) {
            for (int unit = 0; unit < placement.unitCount(); unit++) {
                unplaceable.add(groupIds[unit]);
            }
            return new Result(moves, unplaceable);
        }
        UnitStats stats = new UnitStats(new double[groupIds.length], bytes);
        Plan plan = Planner.plan(new PlanRequest(Topology.of(remainingNodes), placement, stats, PlannerLimits.DEFAULT));
        for (int unit = 0; unit < placement.unitCount(); unit++) {
            if (placement.hasReplica(unit, nodeId)) {
                int to = target(plan, unit, nodeId);
                if (to == Placement.VACANT) {
                    unplaceable.add(groupIds[unit]);
                } else {
                    moves.add(new ReplicaMove(groupIds[unit], nodeId, to));
                }
            }
        }
        return new Result(moves, unplaceable);
    }

    private static int target(Plan plan, int unit, int nodeId) {
        for (Move move : plan.moves()) {
            if (move.unit() == unit && move.from() == nodeId) {
                return move.to();
            }
        }
        return Placement.VACANT;
    }
}
