package io.grape.shards.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.table.NodeSpec;
import io.grape.shards.table.Placement;
import io.grape.shards.table.RingPlacement;
import io.grape.shards.table.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks placement against its balance and movement targets. Appends results to {@code target/placement.txt}.
 */
class PlacementQualityTest {
    private static final int RF = 3;
    private static final Path REPORT = Path.of("target", "placement.txt");

    @ParameterizedTest
    @CsvSource({
        "3, 1024", "5, 1024", "10, 1024", "50, 1024", "100, 1024",
        "3, 4096", "5, 4096", "10, 4096", "50, 4096", "100, 4096",
        "3, 16384", "5, 16384", "10, 16384", "50, 16384", "100, 16384"
    })
    @Tag("extended")
    void deviationAndMovementAreNearOptimal(int nodes, int shards) throws IOException {
        Topology topology = topology(nodes);
        Placement placement = RingPlacement.place(topology, shards, RF);
        double replicas = Deviation.ofReplicas(topology, placement);
        double leaders = Deviation.ofLeaders(topology, placement);
        Plan join = Planner.plan(PlanRequest.of(topology(nodes + 1), placement));
        int minJoinMoves = MoveLowerBound.minMoves(topology(nodes + 1), placement);
        Plan leave = Planner.plan(PlanRequest.of(topology(nodes), join.after()));
        int minLeaveMoves = MoveLowerBound.minMoves(topology(nodes), join.after());
        report(
                "%3d nodes %5d shards: replicas %.3f %% leaders %.3f %%, ring-preferred %.1f %%, "
                        + "join moves %d (min %d), leave moves %d (min %d)%n",
                nodes,
                shards,
                100 * replicas,
                100 * leaders,
                100 * ringPreferredFraction(topology, placement),
                join.moves().size(),
                minJoinMoves,
                leave.moves().size(),
                minLeaveMoves);
        assertThat(replicas).isLessThanOrEqualTo(Math.max(0.01, integerOptimum(shards * RF, nodes)) + 1e-12);
        assertThat(leaders).isLessThanOrEqualTo(Math.max(0.01, integerOptimum(shards, nodes)) + 1e-12);
        assertThat(join.moves().size()).isLessThanOrEqualTo((int) (minJoinMoves * 1.05));
        assertThat(leave.moves().size()).isLessThanOrEqualTo((int) (minLeaveMoves * 1.05));
    }

    @Test
    @Tag("extended")
    void randomMembershipChangesStayWithinOnePercentOfMinimumMoves() throws IOException {
        Random random = new Random(300);
        List<NodeSpec> nodes = new ArrayList<>(topology(20).nodes());
        Placement placement = RingPlacement.place(Topology.of(nodes), 1024, RF);
        int nextNodeId = 20;
        long totalMoves = 0;
        long minMoves = 0;
        for (int change = 0; change < 300; change++) {
            if (nodes.size() > 5 && (nodes.size() >= 100 || random.nextBoolean())) {
                nodes.remove(random.nextInt(nodes.size()));
            } else {
                nodes.add(NodeSpec.of(nextNodeId++));
            }
            Topology topology = Topology.of(nodes);
            Plan plan = Planner.plan(PlanRequest.of(topology, placement));
            minMoves += MoveLowerBound.minMoves(topology, placement);
            totalMoves += plan.moves().size();
            placement = plan.after();
            double optimum = integerOptimum(1024 * RF, nodes.size());
            assertThat(plan.replicas().after()).isLessThanOrEqualTo(Math.max(0.01, optimum) + 1e-12);
        }
        report("300 random changes: %d moves (min %d), %.4fx%n", totalMoves, minMoves, (double) totalMoves / minMoves);
        assertThat((double) totalMoves / minMoves).isLessThanOrEqualTo(1.01);
    }

    @ParameterizedTest
    @CsvSource({"3, 1024", "5, 1024", "10, 1024", "20, 1024", "20, 4096", "50, 4096", "50, 1024", "100, 1024"})
    void zipfLoadIsBalancedWhenLowerBoundAllows(int nodes, int shards) throws IOException {
        Topology topology = topology(nodes);
        double[] loads = zipf(shards, new SplittableRandom(nodes * 31L + shards));
        PlanRequest request = new PlanRequest(
                topology,
                RingPlacement.place(topology, shards, RF),
                new UnitStats(loads, new long[shards]),
                PlannerLimits.DEFAULT);
        Plan plan = Planner.plan(request);
        report(
                "zipf(1.0) %3d nodes %5d shards: load %s, bound %.1f %%, moves %d%n",
                nodes, shards, plan.load(), 100 * plan.loadBound(), plan.moves().size());
        if (plan.loadBound() < 0.10) {
            assertThat(plan.load().after()).isLessThan(0.10);
            assertThat(plan.isLoadTargetUnreachable()).isFalse();
        } else {
            assertThat(plan.moves()).isEmpty();
            assertThat(plan.explain()).contains("Read replicas");
        }
        assertThat(plan.replicas().after()).isLessThanOrEqualTo(plan.replicas().before());
    }

    private static double integerOptimum(int total, int nodes) {
        double share = (double) total / nodes;
        return Math.max(Math.ceil(share) - share, share - Math.floor(share)) / share;
    }

    private static double ringPreferredFraction(Topology topology, Placement placement) {
        long preferredReplicas = 0;
        for (int unit = 0; unit < placement.unitCount(); unit++) {
            int shard = unit;
            preferredReplicas += IntStream.of(topology.ring().preferenceList(unit, RF))
                    .filter(node -> placement.hasReplica(shard, node))
                    .count();
        }
        return (double) preferredReplicas / (placement.unitCount() * RF);
    }

    private static double[] zipf(int shards, SplittableRandom random) {
        double[] loads =
                IntStream.rangeClosed(1, shards).mapToDouble(rank -> 1.0 / rank).toArray();
        for (int i = shards - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            double load = loads[i];
            loads[i] = loads[j];
            loads[j] = load;
        }
        return loads;
    }

    private static Topology topology(int nodes) {
        return Topology.of(IntStream.range(0, nodes).mapToObj(NodeSpec::of).toList());
    }

    private static void report(String format, Object... arguments) throws IOException {
        Files.writeString(
                REPORT,
                String.format(Locale.ROOT, format, arguments),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
