package io.grape.shards.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.platform.testing.SeededTest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

public class RingPlacementProperty {
    @SeededTest(cases = 150)
    void placementMeetsQuotasAndZoneLimits(long seed) {
        Random random = new Random(seed);
        Topology topology = randomTopology(random);
        int units = 1 << random.nextInt(9);
        int replicationFactor = 1 + random.nextInt(5);
        Placement placement = RingPlacement.place(topology, units, replicationFactor);
        assertWellFormed(topology, placement);
        int[] quotas = topology.quotas(units, replicationFactor, new int[topology.size()]);
        assertThat(countReplicas(topology, placement)).containsExactly(quotas);
    }

    @SeededTest(cases = 50)
    void placementIsIndependentOfNodeOrder(long seed) {
        Random random = new Random(seed);
        Topology topology = randomTopology(random);
        List<NodeSpec> shuffled = new ArrayList<>(topology.nodes());
        Collections.shuffle(shuffled, random);
        assertThat(RingPlacement.place(Topology.of(shuffled), 256, 3)).isEqualTo(RingPlacement.place(topology, 256, 3));
    }

    @Test
    void leaderCountsDifferByAtMostOne() {
        Topology topology =
                Topology.of(IntStream.range(0, 7).mapToObj(NodeSpec::of).toList());
        Placement placement = RingPlacement.place(topology, 1024, 3);
        int[] leaderCounts = new int[7];
        IntStream.range(0, 1024).forEach(unit -> leaderCounts[placement.leader(unit)]++);
        assertThat(leaderCounts).containsOnly(146, 147);
    }

    @Test
    void fewerNodesThanReplicasLeaveSlotsVacant() {
        Topology topology = Topology.of(List.of(NodeSpec.of(4), NodeSpec.of(9)));
        Placement placement = RingPlacement.place(topology, 8, 3);
        for (int unit = 0; unit < 8; unit++) {
            assertThat(new int[] {placement.node(unit, 0), placement.node(unit, 1)})
                    .containsExactlyInAnyOrder(4, 9);
            assertThat(placement.node(unit, 2)).isEqualTo(Placement.VACANT);
        }
    }

    @Test
    void zoneLimitIsSmallestFeasibleValue() {
        assertThat(topologyWithZoneSizes(1, 1, 1).zoneLimit(3)).isEqualTo(1);
        assertThat(topologyWithZoneSizes(5, 5).zoneLimit(3)).isEqualTo(2);
        assertThat(topologyWithZoneSizes(1, 5).zoneLimit(4)).isEqualTo(3);
        assertThat(topologyWithZoneSizes(9).zoneLimit(3)).isEqualTo(3);
    }

    @Test
    void rejectsInvalidTopology() {
        assertThatThrownBy(() -> Topology.of(List.of())).isInstanceOf(GrapeException.class);
        assertThatThrownBy(() -> Topology.of(List.of(NodeSpec.of(1), NodeSpec.of(1))))
                .hasMessageContaining("twice");
        assertThatThrownBy(() -> new NodeSpec(1, 0, "")).isInstanceOf(GrapeException.class);
        assertThatThrownBy(() -> NodeSpec.of(-1)).isInstanceOf(GrapeException.class);
        assertThatThrownBy(() -> new Placement(3, new int[4])).isInstanceOf(IllegalArgumentException.class);
    }

    /** Asserts that every unit has a leader and is fully replicated on distinct nodes within the zone limit. */
    public static void assertWellFormed(Topology topology, Placement placement) {
        int replicas = topology.effectiveReplicas(placement.replicationFactor());
        int limit = topology.zoneLimit(placement.replicationFactor());
        for (int unit = 0; unit < placement.unitCount(); unit++) {
            List<Integer> nodes = new ArrayList<>();
            int[] replicasByZone = new int[topology.zoneCount()];
            for (int slot = 0; slot < placement.replicationFactor(); slot++) {
                if (placement.node(unit, slot) != Placement.VACANT) {
                    nodes.add(placement.node(unit, slot));
                    replicasByZone[topology.zoneOf(topology.indexOf(placement.node(unit, slot)))]++;
                }
            }
            assertThat(nodes).as("unit %d", unit).hasSize(replicas).doesNotHaveDuplicates();
            assertThat(Arrays.stream(replicasByZone).max().orElseThrow())
                    .as("unit %d", unit)
                    .isLessThanOrEqualTo(limit);
            assertThat(placement.leader(unit)).isNotEqualTo(Placement.VACANT);
        }
    }

    /** Returns the replica counts by node index. */
    public static int[] countReplicas(Topology topology, Placement placement) {
        int[] replicaCounts = new int[topology.size()];
        for (int node : placement.slots()) {
            if (node != Placement.VACANT) {
                replicaCounts[topology.indexOf(node)]++;
            }
        }
        return replicaCounts;
    }

    /** Generates a topology with random node ids, weights and zones. */
    public static Topology randomTopology(Random random) {
        int zones = random.nextInt(5);
        List<Integer> ids = new ArrayList<>(IntStream.range(0, 60).boxed().toList());
        Collections.shuffle(ids, random);
        boolean equalWeights = random.nextBoolean();
        return Topology.of(ids.subList(0, 1 + random.nextInt(20)).stream()
                .map(id -> new NodeSpec(
                        id,
                        equalWeights ? 1 : 0.5 + random.nextInt(4) * 0.5,
                        zones == 0 ? "" : "zone-" + random.nextInt(zones)))
                .toList());
    }

    private static Topology topologyWithZoneSizes(int... sizes) {
        List<NodeSpec> nodes = new ArrayList<>();
        for (int zone = 0; zone < sizes.length; zone++) {
            for (int i = 0; i < sizes[zone]; i++) {
                nodes.add(new NodeSpec(nodes.size(), 1, "zone-" + zone));
            }
        }
        return Topology.of(nodes);
    }
}
