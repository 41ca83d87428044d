package io.grape.shards.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.replicas.PlacementPlan.Want;
import io.grape.shards.table.FirstTable;
import io.grape.shards.table.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PlacementPlanTest {
    private static final int EVERY = PlacementPlan.EVERY_NODE;

    private static ReplicaTable table(int groups, Integer... founders) {
        ReplicaTable table = new ReplicaTable(FirstTable.of(64, groups, List.of(founders)));
        table.groups().forEach(group -> table.report(group.groupId(), 1, group.wanted(), List.of()));
        return table;
    }

    private static PlacementPlan plan(ReplicaTable table, int replicas, Integer... nodes) {
        return new PlacementPlan(table.groups(), List.of(nodes), table.drains(), replicas, List.of(), Map.of());
    }

    /** Applies assignments until the placement converges, and returns the number of replicas copied. */
    private static int settle(ReplicaTable table, int replicas, Integer... nodes) {
        int sent = 0;
        long index = 10;
        for (int round = 0; round < 100; round++) {
            List<Want> wants = plan(table, replicas, nodes).next();
            if (wants.isEmpty()) {
                return sent;
            }
            for (Want want : wants) {
                GroupReplicas before = table.of(want.groupId());
                assertThat(table.want(want.groupId(), want.expectedIndex(), want.nodes(), false))
                        .isTrue();
                List<Integer> coming = new ArrayList<>(want.nodes());
                coming.removeAll(before.voters());
                sent += coming.size();
                table.report(want.groupId(), ++index, want.nodes(), List.of());
            }
        }
        throw new AssertionError("placement did not converge: " + table.groups());
    }

    private static Map<Integer, Integer> held(ReplicaTable table) {
        Map<Integer, Integer> held = new TreeMap<>();
        table.groups().forEach(group -> group.wanted().forEach(node -> held.merge(node, 1, Integer::sum)));
        return held;
    }

    @Test
    void everyNodeHoldsEveryGroupUpToNine() {
        ReplicaTable table = table(2, 1, 2);
        settle(table, EVERY, 1, 2, 3);
        assertThat(table.groups()).allMatch(group -> group.wanted().equals(List.of(1, 2, 3)));
        settle(table, EVERY, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
        assertThat(table.groups()).allMatch(group -> group.wanted().size() == 9);
        assertThat(table.groups()).allMatch(group -> group.wanted().containsAll(List.of(1, 2, 3)));
    }

    @Test
    void aNodeThatJoinsTakesItsShareAndNoMoreIsSent() {
        ReplicaTable table = table(8, 1, 2, 3);
        assertThat(settle(table, 3, 1, 2, 3, 4)).isEqualTo(6);
        assertThat(held(table)).isEqualTo(Map.of(1, 6, 2, 6, 3, 6, 4, 6));
        assertThat(settle(table, 3, 1, 2, 3, 4)).isZero();
    }

    @Test
    void fewGroupsMoveAtATime() {
        assertThat(plan(table(32, 1, 2, 3), EVERY, 1, 2, 3, 4).next()).hasSize(4);
    }

    @Test
    void aGroupThatMovesOrWasNotHeardOfIsLeftAlone() {
        ReplicaTable table = new ReplicaTable(FirstTable.of(64, 2, List.of(1, 2)));
        assertThat(plan(table, EVERY, 1, 2, 3).next()).isEmpty();
        table.report(1, 1, List.of(1), List.of(2));
        assertThat(plan(table, EVERY, 1, 2, 3).next()).isEmpty();
        assertThat(plan(table, EVERY, 1, 3).next())
                .as("the target node was removed")
                .hasSize(1);
    }

    @Test
    void aGroupThatWasPlacedByHandMovesOnlyIfItMust() {
        ReplicaTable table = table(2, 1, 2);
        table.want(1, 1, List.of(1), true);
        table.report(1, 2, List.of(1), List.of());
        assertThat(plan(table, EVERY, 1, 2).next()).isEmpty();
        table.drain(new Drain(1, ReplicaMove.NOBODY, false));
        assertThat(plan(table, EVERY, 1, 2).next()).extracting(Want::nodes).containsExactly(List.of(2), List.of(2));
    }

    @Test
    void aDrainedNodeIsEmptiedOntoTheNodeThatWasNamed() {
        ReplicaTable table = table(3, 1, 2, 3);
        table.drain(new Drain(2, 5, false));
        settle(table, 3, 1, 2, 3, 5);
        assertThat(held(table)).doesNotContainKey(2).containsEntry(5, 3);
    }

    @Test
    void withoutANameTheOthersTakeTheirShares() {
        ReplicaTable table = table(6, 1, 2, 3);
        settle(table, 3, 1, 2, 3, 4);
        table.drain(new Drain(4, ReplicaMove.NOBODY, false));
        assertThat(plan(table, 3, 1, 2, 3, 4).groupsWithoutPlace(4)).isEmpty();
        settle(table, 3, 1, 2, 3, 4);
        assertThat(held(table)).isEqualTo(Map.of(1, 6, 2, 6, 3, 6));
    }

    @Test
    void whatHasNoPlaceIsNamed() {
        ReplicaTable table = table(2, 1, 2, 3);
        assertThat(plan(table, 3, 1, 2, 3).groupsWithoutPlace(3)).containsExactly(1, 2);
        assertThat(plan(table, 2, 1, 2, 3).groupsWithoutPlace(3)).isEmpty();
        assertThat(plan(table, EVERY, 1, 2, 3).groupsWithoutPlace(3)).isEmpty();
        assertThat(plan(table, EVERY, 3).groupsWithoutPlace(3)).containsExactly(1, 2);
        assertThat(plan(table, 3, 1, 2, 3, 4).groupsWithoutPlace(4)).isEmpty();
    }

    @Test
    void aGroupThatIsParkedStaysWithThoseWhoStay() {
        ReplicaTable table = table(2, 1, 2, 3);
        table.retire(2);
        table.park(2);
        assertThat(settle(table, EVERY, 1, 2, 3, 4))
                .as("only group 1 is replicated to node 4")
                .isEqualTo(1);
        assertThat(table.of(2).wanted()).containsExactly(1, 2, 3);
        table.drain(new Drain(1, ReplicaMove.NOBODY, false));
        settle(table, EVERY, 1, 2, 3, 4);
        assertThat(table.of(2).wanted()).containsExactly(2, 3);
        settle(table, EVERY, 1, 4);
        assertThat(table.of(2).wanted()).as("no eligible voter remains").containsExactly(4);
    }

    @Test
    void aGroupThatIsLostIsWantedNowhere() {
        ReplicaTable table = table(2, 1, 2, 3);
        table.retire(2);
        table.park(2);
        table.giveUp(2, 1);
        assertThat(plan(table, EVERY, 1, 2, 3, 4).next())
                .extracting(Want::groupId)
                .containsExactly(1);
        assertThat(plan(table, 3, 1, 2, 4).next()).extracting(Want::groupId).containsExactly(1);
    }

    @Test
    void aNewGroupStandsAtHomeAndWhereLeastIsHeld() {
        ReplicaTable table = table(2, 1, 2, 3);
        assertThat(plan(table, 2, 1, 2, 3, 4, 5).forNewGroup(4)).containsExactly(4, 5);
        assertThat(plan(table, 1, 1, 2, 3, 4).forNewGroup(4)).containsExactly(4);
        assertThat(plan(table, EVERY, 1, 2, 3, 4).forNewGroup(4)).containsExactly(1, 2, 3, 4);
    }

    /** Repeatedly plans and applies the resulting assignments. */
    private static void carryOut(ReplicaTable table, Supplier<PlacementPlan> plans) {
        for (int round = 0; round < 40; round++) {
            for (Want want : plans.get().next()) {
                table.want(want.groupId(), want.expectedIndex(), want.nodes(), false);
                table.report(want.groupId(), 100 + round, want.nodes(), List.of());
            }
        }
    }

    @Test
    void replicasStandInDifferentZones() {
        Map<Integer, String> zones = Map.of(1, "a", 2, "a", 3, "b", 4, "b", 5, "c", 6, "c");
        Map<Integer, NodeSpec> special = new TreeMap<>();
        zones.forEach((node, zone) -> special.put(node, new NodeSpec(node, 1, zone)));
        ReplicaTable table = table(6, 1, 2, 3);
        List<Integer> nodes = List.of(1, 2, 3, 4, 5, 6);
        Supplier<PlacementPlan> plans =
                () -> new PlacementPlan(table.groups(), nodes, table.drains(), 3, List.of(), special);
        carryOut(table, plans);
        for (GroupReplicas group : table.groups()) {
            assertThat(group.wanted()).extracting(zones::get).as("%s", group).containsExactlyInAnyOrder("a", "b", "c");
        }
        assertThat(held(table).values()).containsOnly(3);
        assertThat(plans.get().forNewGroup(2)).extracting(zones::get).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void aNodeHoldsReplicasByItsWeight() {
        ReplicaTable table = table(12, 1, 2, 3);
        Map<Integer, NodeSpec> special = Map.of(5, new NodeSpec(5, 2, ""));
        Supplier<PlacementPlan> plans =
                () -> new PlacementPlan(table.groups(), List.of(1, 2, 3, 4, 5), table.drains(), 2, List.of(), special);
        carryOut(table, plans);
        assertThat(held(table)).isEqualTo(Map.of(1, 4, 2, 4, 3, 4, 4, 4, 5, 8));
        assertThat(plans.get().forNewGroup(1)).hasSize(2).startsWith(1);
    }

    @Test
    void nobodyWaitsForANodeThatIsSilent() {
        ReplicaTable table = table(8, 1, 2, 3);
        assertThat(silent(table, EVERY, 4).placeable()).as("node 4 never started").containsExactly(1, 2, 3);
        for (Want want : plan(table, EVERY, 1, 2, 3, 4).next()) {
            table.want(want.groupId(), want.expectedIndex(), want.nodes(), false);
        }
        assertThat(plan(table, EVERY, 1, 2, 3, 4).next()).as("four groups are already moving").isEmpty();
        assertThat(silent(table, EVERY, 4).next())
                .extracting(Want::nodes)
                .hasSize(4)
                .containsOnly(List.of(1, 2, 3));
        table.drain(new Drain(3, ReplicaMove.NOBODY, false));
        assertThat(silent(table, EVERY, 4).next())
                .extracting(Want::nodes)
                .hasSize(8)
                .containsOnly(List.of(1, 2));
    }

    @Test
    void aNodeThatIsSilentKeepsWhatItHolds() {
        ReplicaTable table = table(2, 1, 2, 3);
        table.want(1, 1, List.of(1, 2), false);
        table.report(1, 2, List.of(1, 2), List.of());
        assertThat(silent(table, EVERY, 3).next()).as("the unreachable node receives no new replicas").isEmpty();
        assertThat(silent(table, EVERY, 3).forNewGroup(1)).containsExactly(1, 2);
        assertThat(plan(table, EVERY, 1, 2, 3).next()).extracting(Want::groupId).containsExactly(1);
    }

    @Test
    void aDrainSendsNothingToANodeThatIsSilent() {
        ReplicaTable table = table(8, 1, 2, 3);
        settle(table, 3, 1, 2, 3, 4, 5);
        List<GroupReplicas> before = table.groups();
        table.drain(new Drain(1, ReplicaMove.NOBODY, false));
        carryOut(
                table,
                () -> new PlacementPlan(
                        table.groups(), List.of(1, 2, 3, 4, 5), table.drains(), 3, List.of(4), Map.of()));
        assertThat(table.groups()).allMatch(group -> group.wanted().size() == 3);
        assertThat(held(table)).doesNotContainKey(1);
        assertThat(before)
                .allSatisfy(
                        group -> assertThat(table.of(group.groupId()).wanted().contains(4))
                                .isEqualTo(group.wanted().contains(4)));
    }

    private static PlacementPlan silent(ReplicaTable table, int replicas, int silent) {
        return new PlacementPlan(
                table.groups(),
                List.of(1, 2, 3, Math.max(3, silent)).stream().distinct().toList(),
                table.drains(),
                replicas,
                List.of(silent),
                Map.of());
    }

    @Test
    void nothingIsPlannedWhereNothingMayStand() {
        ReplicaTable table = table(1, 1);
        table.drain(new Drain(1, ReplicaMove.NOBODY, false));
        assertThat(plan(table, EVERY, 1).next()).isEmpty();
    }

    /** An empty assignment would be ignored by the table and proposed again indefinitely. */
    @Test
    void aReplicaStaysOnADrainedNodeWhileNobodyElseIsHeard() {
        ReplicaTable table = table(2, 1, 2);
        for (int home = 1; home <= 2; home++) {
            table.want(home, 1, List.of(home), false);
            table.report(home, 2, List.of(home), List.of());
        }
        table.drain(new Drain(1, ReplicaMove.NOBODY, false));
        List<Integer> nodes = List.of(1, 2);
        PlacementPlan alone = new PlacementPlan(table.groups(), nodes, table.drains(), 1, List.of(2), Map.of());
        assertThat(alone.next()).isEmpty();
        assertThat(plan(table, 1, 1, 2).next()).containsExactly(new Want(1, 2, List.of(2)));
    }

    @Test
    void whoeverReplacesANodeTakesItsReplicasAlsoWhereOthersHaveRoom() {
        ReplicaTable table = table(1, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        table.drain(new Drain(3, 11, false));
        List<Want> wants = plan(table, EVERY, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11).next();
        assertThat(wants).containsExactly(new Want(1, 1, List.of(1, 2, 4, 5, 6, 7, 8, 9, 11)));
    }
}
