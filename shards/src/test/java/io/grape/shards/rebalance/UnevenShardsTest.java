package io.grape.shards.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.planner.Plan;
import io.grape.shards.planner.PlanRequest;
import io.grape.shards.planner.Planner;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.Topology;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnevenShardsTest {
    private static final int SHARDS = 128;
    private static final long MIB = 1 << 20;
    private static final List<Integer> GROUPS = List.of(1, 2, 3, 4);
    private static final Topology TOPOLOGY =
            Topology.of(GROUPS.stream().map(NodeSpec::of).toList());

    private final long[] bytes = new long[SHARDS];
    private final double[] loads = new double[SHARDS];

    @Test
    void sizesAndLoadsAreBalancedAndStayThere() {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            Arrays.setAll(bytes, shard -> 4000 * MIB / (4 + random.nextInt(SHARDS)));
            Arrays.setAll(loads, shard -> 1.0 / (4 + random.nextInt(SHARDS)));
            UnitStats stats = new UnitStats(loads, bytes);
            // Group 4 is new, or all groups stay, or group 5 retires.
            int oldGroups = 3 + seed % 3;
            int[] owners = IntStream.range(0, SHARDS)
                    .map(shard -> 1 + shard % oldGroups)
                    .toArray();

            Placement after = plan(new Placement(1, owners), stats).after();

            for (double[] totals : List.of(totals(after, shard -> bytes[shard]), totals(after, stats::load))) {
                double share = Arrays.stream(totals).sum() / GROUPS.size();
                assertThat(Arrays.stream(totals)).as("seed %d", seed).allMatch(total -> total <= 1.1 * share);
            }
            assertThat(plan(after, stats).moves()).as("seed %d", seed).isEmpty();
            assertThat(plan(after, stats.withoutLoad()).moves())
                    .as("seed %d", seed)
                    .isEmpty();
            assertThat(OversizedShard.find(stats, GROUPS.size(), PlannerLimits.DEFAULT))
                    .isEmpty();
        }
    }

    @Test
    void oversizedShardStaysAndIsReportedWhileTheRestIsBalanced() {
        Arrays.fill(bytes, MIB);
        bytes[5] = 127 * MIB;

        ShardRebalancePlan plan = spreadFromOneGroup();

        assertThat(plan.isWorthwhile()).isTrue();
        assertThat(plan.explain()).contains("sizes are balanced");
        assertThat(plan.moves()).noneMatch(move -> move.shard() == 5);
        assertThat(totals(plan.plan().after(), shard -> 1)).containsExactly(7, 41, 40, 40);
        List<OversizedShard> oversized = OversizedShard.find(new UnitStats(loads, bytes), 4, PlannerLimits.DEFAULT);
        assertThat(oversized).containsExactly(new OversizedShard(5, 2, 0));
        assertThat(oversized.getFirst().explain()).contains("Shard 5", "200 %");
    }

    @Test
    void nearlyEmptyShardsAreBalancedByCount() {
        bytes[5] = MIB / 2;
        assertThat(totals(spreadFromOneGroup().plan().after(), shard -> 1)).containsOnly(32);
        assertThat(OversizedShard.find(new UnitStats(loads, bytes), 4, PlannerLimits.DEFAULT))
                .isEmpty();
    }

    @Test
    void evenShardsAreBalancedByCountWhileMostSizesAreUnreported() {
        Arrays.fill(bytes, 0, 2, 100 * MIB);
        UnitStats stats = new UnitStats(loads, bytes).assumingEvenSizes().withoutLoad();
        ShardTable table = ShardTable.of(SHARDS, new ShardGroup(1, ShardGroup.NO_LEADER, List.of(1)));

        ShardRebalancePlan plan = ShardRebalancePlan.of(table, GROUPS, List.of(), stats, PlannerLimits.DEFAULT);

        assertThat(totals(plan.plan().after(), shard -> 1)).containsOnly(32);
        assertThat(OversizedShard.find(stats, 4, PlannerLimits.DEFAULT)).isEmpty();
    }

    private ShardRebalancePlan spreadFromOneGroup() {
        ShardTable table = ShardTable.of(SHARDS, new ShardGroup(1, ShardGroup.NO_LEADER, List.of(1)));
        return ShardRebalancePlan.of(table, GROUPS, List.of(), new UnitStats(loads, bytes), PlannerLimits.DEFAULT);
    }

    private static Plan plan(Placement current, UnitStats stats) {
        return Planner.planUneven(new PlanRequest(TOPOLOGY, current, stats, PlannerLimits.DEFAULT));
    }

    private static double[] totals(Placement placement, IntToDoubleFunction value) {
        double[] totals = new double[GROUPS.size()];
        IntStream.range(0, SHARDS).forEach(shard -> totals[placement.node(shard, 0) - 1] += value.applyAsDouble(shard));
        return totals;
    }
}
