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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A plan that balances shards across groups. It reuses {@link Planner} by treating groups as nodes, with a
 * replication factor of 1.
 *
 * @param plan the planner's output
 * @param moves the moves in the form that the metadata group stores
 * @param size the deviation in bytes per group; null if the shards are so even that their counts were balanced instead
 */
public record ShardRebalancePlan(Plan plan, List<RebalanceMove> moves, Plan.@Nullable DeviationChange size) {
    private static final int OWNERS_PER_SHARD = 1;

    /** Makes a defensive copy of the moves. */
    public ShardRebalancePlan {
        moves = List.copyOf(moves);
    }

    /**
     * Computes a plan without side effects.
     *
     * @param table current shard table
     * @param groups groups eligible to own shards; all others are drained
     * @param migrations latest migration of each shard; shards still migrating get no move
     * @param stats load and size of each shard
     */
    public static ShardRebalancePlan of(
            ShardTable table,
            List<Integer> groups,
            List<MigrationTable.Entry> migrations,
            UnitStats stats,
            PlannerLimits limits) {
        int[] owners =
                IntStream.range(0, table.shardCount()).map(table::groupOf).toArray();
        Map<Integer, Long> nextMigrationIds = new HashMap<>();
        Map<Integer, Boolean> isMigrating = new HashMap<>();
        for (MigrationTable.Entry entry : migrations) {
            nextMigrationIds.put(entry.shard(), entry.migration().migrationId() + 1);
            isMigrating.put(entry.shard(), !entry.isFinished());
        }
        Topology topology = Topology.of(groups.stream().map(NodeSpec::of).toList());
        PlanRequest request = new PlanRequest(topology, new Placement(OWNERS_PER_SHARD, owners), stats, limits);
        boolean isUneven = stats.hasUnevenSizes();
        Plan plan = isUneven ? Planner.planUneven(request) : Planner.plan(request);
        List<RebalanceMove> moves = new ArrayList<>();
        for (Move move : plan.moves()) {
            // The planner treats an ineligible owner as a vacancy, so read the source from the table.
            int from = table.groupOf(move.unit());
            if (!isMigrating.getOrDefault(move.unit(), false) && from != move.to()) {
                long id = nextMigrationIds.getOrDefault(move.unit(), 1L);
                moves.add(new RebalanceMove(move.unit(), from, move.to(), move.reason(), move.bytes(), id));
            }
        }
        return new ShardRebalancePlan(plan, moves, isUneven ? Planner.sizeDeviation(request, plan.after()) : null);
    }

    /** Returns a human-readable summary. */
    public String explain() {
        return size == null
                ? plan.explain()
                : plan.explain() + "Shards are uneven, so sizes are balanced instead of counts:\nsize     " + size
                        + "\n";
    }

    /**
     * Returns the deviation for the rebalance trigger: the larger of the count (or size) and load deviations. Load is ignored
     * if no placement can balance it.
     */
    public double deviation() {
        double load = plan.isLoadTargetUnreachable() ? 0 : plan.load().before();
        return Math.max((size == null ? plan.replicas() : size).before(), load);
    }

    /** Returns whether the plan has moves and the deviation justifies an automatic run. */
    public boolean isWorthwhile() {
        return !moves.isEmpty() && (size != null || deviation() > plan.limits().startDeviation());
    }
}
