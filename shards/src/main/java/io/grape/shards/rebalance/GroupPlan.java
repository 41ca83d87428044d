package io.grape.shards.rebalance;

import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationTable;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The planner's word on which shards groups should own: groups stand in the place of nodes, and a shard has one owner.
 *
 * @param plan  as the planner made it
 * @param moves of it, as group 0 records them
 */
public record GroupPlan(Plan plan, List<RunMove> moves) {
    private static final int ONE_OWNER = 1;

    /** Copies the list. */
    public GroupPlan {
        moves = List.copyOf(moves);
    }

    /**
     * Plans. Pure.
     *
     * @param table      of group 0
     * @param groups     that may own shards; every other owner is emptied
     * @param migrations the last one of each shard; a shard whose migration goes on stays out of the plan
     * @param stats      work and size of each shard
     */
    public static GroupPlan of(
            ShardTable table,
            List<Integer> groups,
            List<MigrationTable.Entry> migrations,
            UnitStats stats,
            PlannerLimits limits) {
        int[] owners = new int[table.shardCount()];
        for (int shard = 0; shard < owners.length; shard++) {
            owners[shard] = table.groupOf(shard);
        }
        Map<Integer, Long> nextId = new HashMap<>();
        Map<Integer, Boolean> isMoving = new HashMap<>();
        for (MigrationTable.Entry entry : migrations) {
            nextId.put(entry.shard(), entry.migration().migrationId() + 1);
            isMoving.put(entry.shard(), !entry.isFinished());
        }
        Topology topology = Topology.of(groups.stream().map(NodeSpec::of).toList());
        Plan plan = Planner.plan(new PlanRequest(topology, new Placement(ONE_OWNER, owners), stats, limits));
        List<RunMove> moves = new ArrayList<>();
        for (Move move : plan.moves()) {
            // The planner calls an owner that is not to be one any more a vacancy; the table still names it.
            int from = table.groupOf(move.unit());
            if (!isMoving.getOrDefault(move.unit(), false) && from != move.to()) {
                long id = nextId.getOrDefault(move.unit(), 1L);
                moves.add(new RunMove(move.unit(), from, move.to(), move.reason(), move.bytes(), id));
            }
        }
        return new GroupPlan(plan, moves);
    }

    /** Returns the deviation that a trigger looks at: of counts, and of load where a placement can do anything about it. */
    public double deviation() {
        double load = plan.isBeyondPlacement() ? 0 : plan.load().before();
        return Math.max(plan.replicas().before(), load);
    }
}
