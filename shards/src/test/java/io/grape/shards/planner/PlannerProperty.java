package io.grape.shards.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.SeededTest;
import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.RingPlacement;
import io.grape.shards.table.RingPlacementProperty;
import io.grape.shards.table.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PlannerProperty {
    @SeededTest(cases = 100)
    void plannedPlacementIsWellFormedAndMeetsQuotas(long seed) {
        Random random = new Random(seed);
        Topology before = RingPlacementProperty.randomTopology(random);
        Topology after = RingPlacementProperty.randomTopology(random);
        int units = 1 << random.nextInt(8);
        Placement initial = RingPlacement.place(before, units, 1 + random.nextInt(4));
        Plan plan = Planner.plan(PlanRequest.of(after, initial));
        RingPlacementProperty.assertWellFormed(after, plan.after());
        assertMeetsQuotas(after, initial, plan);
    }

    @SeededTest(cases = 60)
    void planningIsDeterministic(long seed) {
        assertThat(randomPlan(seed)).isEqualTo(randomPlan(seed));
    }

    @SeededTest(cases = 60)
    void replanningBalancedPlacementChangesNothing(long seed) {
        Random random = new Random(seed);
        Topology topology = RingPlacementProperty.randomTopology(random);
        Placement initial = RingPlacement.place(RingPlacementProperty.randomTopology(random), 128, 3);
        Plan first = Planner.plan(PlanRequest.of(topology, initial));
        Plan second = Planner.plan(PlanRequest.of(topology, first.after()));
        assertThat(second.moves()).isEmpty();
        assertThat(second.leaderTransfers()).isZero();
    }

    @SeededTest(cases = 60)
    void applyingMovesProducesPlannedPlacement(long seed) {
        Random random = new Random(seed);
        Topology topology = RingPlacementProperty.randomTopology(random);
        Placement initial = RingPlacement.place(RingPlacementProperty.randomTopology(random), 64, 3);
        double[] loads = random.doubles(64).map(load -> load * load * load).toArray();
        Plan plan = Planner.plan(
                new PlanRequest(topology, initial, new UnitStats(loads, new long[64]), PlannerLimits.DEFAULT));
        List<List<Integer>> replicas = nodesByUnit(initial);
        for (Move move : plan.moves()) {
            assertThat(replicas.get(move.unit())).doesNotContain(move.to());
            if (move.from() != Placement.VACANT) {
                assertThat(replicas.get(move.unit()).remove((Integer) move.from()))
                        .isTrue();
            }
            replicas.get(move.unit()).add(move.to());
        }
        List<List<Integer>> expected = nodesByUnit(plan.after());
        for (int unit = 0; unit < 64; unit++) {
            // Surplus replicas are dropped without a corresponding move.
            assertThat(replicas.get(unit)).containsAll(expected.get(unit));
        }
    }

    @SeededTest(cases = 60)
    void movementIsNearMinimalWithoutZones(long seed) {
        Random random = new Random(seed);
        int nodes = 4 + random.nextInt(20);
        List<NodeSpec> specs = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            specs.add(NodeSpec.of(node));
        }
        Placement initial = RingPlacement.place(Topology.of(specs), 512, 3);
        if (random.nextBoolean()) {
            specs.remove(random.nextInt(specs.size()));
        } else {
            specs.add(NodeSpec.of(nodes));
        }
        Topology after = Topology.of(specs);
        Plan plan = Planner.plan(PlanRequest.of(after, initial));
        int minMoves = MoveLowerBound.minMoves(after, initial);
        assertThat(plan.moves().size()).isBetween(minMoves, (int) (minMoves * 1.05));
    }

    private static Plan randomPlan(long seed) {
        Random random = new Random(seed);
        Topology before = RingPlacementProperty.randomTopology(random);
        Topology after = RingPlacementProperty.randomTopology(random);
        Placement initial = RingPlacement.place(before, 128, 3);
        double[] loads = random.doubles(128).toArray();
        return Planner.plan(
                new PlanRequest(after, initial, new UnitStats(loads, new long[128]), PlannerLimits.DEFAULT));
    }

    private static void assertMeetsQuotas(Topology after, Placement initial, Plan plan) {
        double[] shares = after.shares(initial.unitCount(), initial.replicationFactor());
        int[] replicas = RingPlacementProperty.countReplicas(after, plan.after());
        for (int node = 0; node < replicas.length; node++) {
            assertThat((double) replicas[node]).as("node %d", node).isBetween(shares[node] - 2, shares[node] + 2);
        }
    }

    private static List<List<Integer>> nodesByUnit(Placement placement) {
        List<List<Integer>> replicas = new ArrayList<>();
        for (int unit = 0; unit < placement.unitCount(); unit++) {
            List<Integer> nodes = new ArrayList<>();
            for (int slot = 0; slot < placement.replicationFactor(); slot++) {
                if (placement.node(unit, slot) != Placement.VACANT) {
                    nodes.add(placement.node(unit, slot));
                }
            }
            replicas.add(nodes);
        }
        return replicas;
    }
}
