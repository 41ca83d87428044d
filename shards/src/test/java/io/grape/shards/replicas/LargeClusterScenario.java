package io.grape.shards.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.planner.PlannerLimits;
import io.grape.shards.planner.UnitStats;
import io.grape.shards.rebalance.ShardRebalancePlan;
import io.grape.shards.table.InitialShardTable;
import io.grape.shards.table.NodeSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the replica and shard planners together on up to 50 nodes and 4,096 shards. */
class LargeClusterScenario {
    private static final int SHARDS = 4096;
    private static final int POINTS = 200_000;

    private final List<Integer> nodes = new ArrayList<>(List.of(1));
    private final List<Integer> unreachable = new ArrayList<>();
    private final Map<Integer, NodeSpec> specs = new HashMap<>();
    private final long[] points = new long[SHARDS];
    private ShardTable table = InitialShardTable.of(SHARDS, 1, nodes);
    private final ReplicaTable replicas = new ReplicaTable(table);
    private long index;

    @BeforeEach
    void bootstrap() {
        for (long id = 0; id < POINTS; id++) {
            points[table.shardOf(1, 0, id)]++;
        }
        nodes.forEach(groupId -> replicas.reportMembers(groupId, ++index, nodes, List.of(), List.of()));
    }

    @Test
    @Tag("extended")
    void staysBalancedThroughJoinsFailuresAndRemovals() {
        for (int nodeId = 2; nodeId <= 50; nodeId++) {
            join(nodeId);
            assertThat(moveShards()).as("only the new group's share moves").isEqualTo(SHARDS / nodeId);
            assertThat(deviation(points)).as("%d nodes", nodeId).isLessThan(0.03);
        }
        unreachable.addAll(List.of(2, 17, 18, 33, 50));
        for (int failed : unreachable) {
            replicas.drain(new Drain(failed, ReplicaMove.NO_NODE, true));
            moveReplicas();
            assertThat(replicas.groups()).allMatch(group -> group.voters().size() == 3 && !group.references(failed));
        }
        nodes.removeAll(unreachable);
        unreachable.forEach(replicas::retire);
        moveShards();
        unreachable.forEach(replicas::park);
        moveReplicas();
        assertThat(deviation(points)).as("after the removals").isLessThan(0.03);
        IntStream.rangeClosed(51, 55).forEach(this::join);
        moveShards();
        assertThat(deviation(points)).as("after the replacements").isLessThan(0.03);
    }

    @Test
    void everyGroupSpansThreeZones() {
        IntStream.rangeClosed(1, 50).forEach(id -> specs.put(id, new NodeSpec(id, 1, "zone-" + id % 5)));
        growToFifty();
        assertThat(replicas.groups())
                .allSatisfy(group -> assertThat(group.voters())
                        .extracting(id -> id % 5)
                        .hasSize(3)
                        .doesNotHaveDuplicates());
        assertThat(deviation(points)).isLessThan(0.03);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("extended")
    void swapsEvenOutMeasuredSizeOrLoad(boolean isSize) {
        growToFifty();
        long[] amounts = new long[SHARDS];
        Arrays.setAll(amounts, shard -> points[shard] << (table.groupOf(shard) % 3 == 0 ? 13 : 12));
        UnitStats stats = isSize
                ? new UnitStats(new double[SHARDS], amounts)
                : new UnitStats(Arrays.stream(amounts).asDoubleStream().toArray(), new long[SHARDS]);
        assertThat(deviation(amounts)).isGreaterThan(0.1);
        assertThat(planner().canSwap()).isTrue();
        applyUntilStable(() -> planner().nextSwap(table, stats));
        assertThat(deviation(amounts)).isLessThan(0.1);
        assertThat(planner().nextAssignments())
                .as("swaps keep the counts equal")
                .isEmpty();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void staysBalancedAtEverySizeWhileNodesJoinAndFail(int zones) {
        for (int nodeId = 1; nodeId <= 50 && zones > 0; nodeId++) {
            specs.put(nodeId, new NodeSpec(nodeId, 1, "zone-" + nodeId % zones));
        }
        for (int nodeId = 2; nodeId <= 50; nodeId++) {
            join(nodeId);
            moveShards();
            assertBalanced(zones);
        }
        while (nodes.size() > 3) {
            int failed = nodes.getFirst();
            unreachable.add(failed);
            replicas.drain(new Drain(failed, ReplicaMove.NO_NODE, true));
            replicas.retire(failed);
            moveReplicas();
            nodes.removeFirst();
            moveShards();
            replicas.park(failed);
            moveReplicas();
            assertBalanced(zones);
        }
    }

    /** Skips sizes at which a zone, which holds at most one of three copies, has more than a third of the nodes. */
    private void assertBalanced(int zones) {
        if (zones < 3 || 3 * Math.ceilDiv(nodes.size(), zones) <= nodes.size()) {
            assertThat(deviation(points)).as("%d nodes", nodes.size()).isLessThan(0.03);
        }
    }

    private void growToFifty() {
        IntStream.rangeClosed(2, 50).forEach(this::join);
        moveShards();
    }

    /** Adds a node, and a group with the same id. */
    private void join(int nodeId) {
        nodes.add(nodeId);
        moveReplicas();
        List<Integer> voters = planner().nodesForNewGroup(nodeId);
        replicas.create(nodeId, nodeId, voters);
        replicas.reportMembers(nodeId, ++index, voters, List.of(), List.of());
        List<ShardGroup> groups = new ArrayList<>(table.groups());
        groups.add(new ShardGroup(nodeId, ShardGroup.NO_LEADER, voters));
        table = table.withGroups(groups);
        moveReplicas();
    }

    private ReplicaPlanner planner() {
        return new ReplicaPlanner(replicas.groups(), nodes, replicas.drains(), 3, unreachable, specs);
    }

    private void moveReplicas() {
        applyUntilStable(() -> planner().nextAssignments());
    }

    private void applyUntilStable(Supplier<List<ReplicaPlanner.Assignment>> plan) {
        int rounds = 0;
        for (var next = plan.get(); !next.isEmpty(); next = plan.get()) {
            assertThat(++rounds).as("planning rounds").isLessThan(50);
            for (var assignment : next) {
                replicas.assign(assignment.groupId(), assignment.expectedIndex(), assignment.nodes(), false);
                replicas.reportMembers(assignment.groupId(), ++index, assignment.nodes(), List.of(), List.of());
            }
        }
    }

    private int moveShards() {
        var plan = ShardRebalancePlan.of(table, nodes, List.of(), UnitStats.unknown(SHARDS), PlannerLimits.DEFAULT);
        plan.moves().forEach(move -> table = table.withOwner(move.shard(), move.to()));
        return plan.moves().size();
    }

    /** Returns the standard deviation over the mean of the nodes' totals. */
    private double deviation(long[] amountByShard) {
        double[] totals = new double[nodes.size()];
        for (int shard = 0; shard < SHARDS; shard++) {
            for (int nodeId : replicas.get(table.groupOf(shard)).voters()) {
                totals[nodes.indexOf(nodeId)] += amountByShard[shard];
            }
        }
        double mean = Arrays.stream(totals).sum() / totals.length;
        return Math.sqrt(Arrays.stream(totals)
                        .map(total -> Math.pow(total / mean - 1, 2))
                        .sum()
                / totals.length);
    }
}
