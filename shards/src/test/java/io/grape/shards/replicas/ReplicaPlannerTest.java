package io.grape.shards.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.replicas.ReplicaPlanner.Assignment;
import io.grape.shards.table.InitialShardTable;
import io.grape.shards.table.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ReplicaPlannerTest {
    private static final int ALL_NODES = ReplicaPlanner.ALL_NODES;

    private static ReplicaTable table(int groups, Integer... initialMembers) {
        ReplicaTable table = new ReplicaTable(InitialShardTable.of(64, groups, List.of(initialMembers)));
        table.groups()
                .forEach(group -> table.reportMembers(group.groupId(), 1, group.desiredVoters(), List.of(), List.of()));
        return table;
    }

    private static ReplicaPlanner planner(ReplicaTable table, int replicas, Integer... nodes) {
        return new ReplicaPlanner(table.groups(), List.of(nodes), table.drains(), replicas, List.of(), Map.of());
    }

    /** Applies assignments until the placement converges, and returns the number of replicas copied. */
    private static int converge(ReplicaTable table, int replicas, Integer... nodes) {
        int copiedReplicas = 0;
        long index = 10;
        for (int round = 0; round < 100; round++) {
            List<Assignment> assignments = planner(table, replicas, nodes).nextAssignments();
            if (assignments.isEmpty()) {
                return copiedReplicas;
            }
            for (Assignment assignment : assignments) {
                GroupReplicas before = table.get(assignment.groupId());
                assertThat(table.assign(assignment.groupId(), assignment.expectedIndex(), assignment.nodes(), false))
                        .isTrue();
                List<Integer> added = new ArrayList<>(assignment.nodes());
                added.removeAll(before.voters());
                copiedReplicas += added.size();
                table.reportMembers(assignment.groupId(), ++index, assignment.nodes(), List.of(), List.of());
            }
        }
        throw new AssertionError("placement did not converge: " + table.groups());
    }

    @Test
    void fullCopiesGoToAtMostNineNodesAndStayWhereTheyAre() {
        ReplicaTable table = table(1, 1, 2, 3);
        table.assignNonVoters(1, 1, List.of(11));
        ReplicaPlanner planner = planner(table, 3, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);

        assertThat(planner.nextAssignments()).isEmpty();
        assertThat(planner.nextNonVoters(Layout.FULL_COPIES))
                .containsExactly(new Assignment(1, 1, List.of(4, 5, 6, 7, 8, 11)));
        assertThat(planner.nextNonVoters(Layout.PARTITIONED)).containsExactly(new Assignment(1, 1, List.of()));
    }

    @Test
    void groupsThatAreStillBeingMergedGetNoFullCopies() {
        assertThat(planner(table(2, 1, 2, 3), 3, 1, 2, 3, 4).nextNonVoters(Layout.FULL_COPIES))
                .isEmpty();
    }

    private static Map<Integer, Integer> replicasByNode(ReplicaTable table) {
        Map<Integer, Integer> replicaCounts = new TreeMap<>();
        table.groups()
                .forEach(group -> group.desiredVoters().forEach(node -> replicaCounts.merge(node, 1, Integer::sum)));
        return replicaCounts;
    }

    @Test
    void fullReplicationIsCappedAtNineVoters() {
        ReplicaTable table = table(2, 1, 2);
        converge(table, ALL_NODES, 1, 2, 3);
        assertThat(table.groups()).allMatch(group -> group.desiredVoters().equals(List.of(1, 2, 3)));
        converge(table, ALL_NODES, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
        assertThat(table.groups()).allMatch(group -> group.desiredVoters().size() == 9);
        assertThat(table.groups()).allMatch(group -> group.desiredVoters().containsAll(List.of(1, 2, 3)));
    }

    @Test
    void joiningNodeReceivesExactlyItsShare() {
        ReplicaTable table = table(8, 1, 2, 3);
        assertThat(converge(table, 3, 1, 2, 3, 4)).isEqualTo(6);
        assertThat(replicasByNode(table)).isEqualTo(Map.of(1, 6, 2, 6, 3, 6, 4, 6));
        assertThat(converge(table, 3, 1, 2, 3, 4)).isZero();
    }

    @Test
    void limitsConcurrentGroupMoves() {
        assertThat(planner(table(32, 1, 2, 3), ALL_NODES, 1, 2, 3, 4).nextAssignments())
                .hasSize(4);
    }

    @Test
    void movingOrUnreportedGroupIsNotReassigned() {
        ReplicaTable table = new ReplicaTable(InitialShardTable.of(64, 2, List.of(1, 2)));
        assertThat(planner(table, ALL_NODES, 1, 2, 3).nextAssignments()).isEmpty();
        table.reportMembers(1, 1, List.of(1), List.of(2), List.of());
        assertThat(planner(table, ALL_NODES, 1, 2, 3).nextAssignments()).isEmpty();
        assertThat(planner(table, ALL_NODES, 1, 3).nextAssignments())
                .as("the target node was removed")
                .hasSize(1);
    }

    @Test
    void pinnedGroupMovesOnlyWhenNecessary() {
        ReplicaTable table = table(2, 1, 2);
        table.assign(1, 1, List.of(1), true);
        table.reportMembers(1, 2, List.of(1), List.of(), List.of());
        assertThat(planner(table, ALL_NODES, 1, 2).nextAssignments()).isEmpty();
        table.drain(new Drain(1, ReplicaMove.NO_NODE, false));
        assertThat(planner(table, ALL_NODES, 1, 2).nextAssignments())
                .extracting(Assignment::nodes)
                .containsExactly(List.of(2), List.of(2));
    }

    @Test
    void drainMovesReplicasToExplicitTarget() {
        ReplicaTable table = table(3, 1, 2, 3);
        table.drain(new Drain(2, 5, false));
        converge(table, 3, 1, 2, 3, 5);
        assertThat(replicasByNode(table)).doesNotContainKey(2).containsEntry(5, 3);
    }

    @Test
    void drainWithoutTargetSpreadsReplicasEvenly() {
        ReplicaTable table = table(6, 1, 2, 3);
        converge(table, 3, 1, 2, 3, 4);
        table.drain(new Drain(4, ReplicaMove.NO_NODE, false));
        assertThat(planner(table, 3, 1, 2, 3, 4).unplaceableGroups(4)).isEmpty();
        converge(table, 3, 1, 2, 3, 4);
        assertThat(replicasByNode(table)).isEqualTo(Map.of(1, 6, 2, 6, 3, 6));
    }

    @Test
    void reportsUnplaceableGroups() {
        ReplicaTable table = table(2, 1, 2, 3);
        assertThat(planner(table, 3, 1, 2, 3).unplaceableGroups(3)).containsExactly(1, 2);
        assertThat(planner(table, 2, 1, 2, 3).unplaceableGroups(3)).isEmpty();
        assertThat(planner(table, ALL_NODES, 1, 2, 3).unplaceableGroups(3)).isEmpty();
        assertThat(planner(table, ALL_NODES, 3).unplaceableGroups(3)).containsExactly(1, 2);
        assertThat(planner(table, 3, 1, 2, 3, 4).unplaceableGroups(4)).isEmpty();
    }

    @Test
    void parkedGroupReplacesOnlyIneligibleVoters() {
        ReplicaTable table = table(2, 1, 2, 3);
        table.retire(2);
        table.park(2);
        assertThat(converge(table, ALL_NODES, 1, 2, 3, 4))
                .as("only group 1 is replicated to node 4")
                .isEqualTo(1);
        assertThat(table.get(2).desiredVoters()).containsExactly(1, 2, 3);
        table.drain(new Drain(1, ReplicaMove.NO_NODE, false));
        converge(table, ALL_NODES, 1, 2, 3, 4);
        assertThat(table.get(2).desiredVoters()).containsExactly(2, 3, 4);
        converge(table, ALL_NODES, 1, 4);
        assertThat(table.get(2).desiredVoters()).as("no eligible voter remains").containsExactly(4);
    }

    @Test
    void lostGroupIsNeverAssigned() {
        ReplicaTable table = table(2, 1, 2, 3);
        table.retire(2);
        table.park(2);
        table.abandon(2, 1);
        assertThat(planner(table, ALL_NODES, 1, 2, 3, 4).nextAssignments())
                .extracting(Assignment::groupId)
                .containsExactly(1);
        assertThat(planner(table, 3, 1, 2, 4).nextAssignments())
                .extracting(Assignment::groupId)
                .containsExactly(1);
    }

    @Test
    void newGroupUsesHomeNodeAndLeastLoadedNodes() {
        ReplicaTable table = table(2, 1, 2, 3);
        assertThat(planner(table, 2, 1, 2, 3, 4, 5).nodesForNewGroup(4)).containsExactly(4, 5);
        assertThat(planner(table, 1, 1, 2, 3, 4).nodesForNewGroup(4)).containsExactly(4);
        assertThat(planner(table, ALL_NODES, 1, 2, 3, 4).nodesForNewGroup(4)).containsExactly(1, 2, 3, 4);
    }

    /** Repeatedly plans and applies the resulting assignments. */
    private static void applyAssignments(ReplicaTable table, Supplier<ReplicaPlanner> planners) {
        for (int round = 0; round < 40; round++) {
            for (Assignment assignment : planners.get().nextAssignments()) {
                table.assign(assignment.groupId(), assignment.expectedIndex(), assignment.nodes(), false);
                table.reportMembers(assignment.groupId(), 100 + round, assignment.nodes(), List.of(), List.of());
            }
        }
    }

    @Test
    void replicasAreSpreadAcrossZones() {
        Map<Integer, String> zones = Map.of(1, "a", 2, "a", 3, "b", 4, "b", 5, "c", 6, "c");
        Map<Integer, NodeSpec> nodeSpecs = new TreeMap<>();
        zones.forEach((node, zone) -> nodeSpecs.put(node, new NodeSpec(node, 1, zone)));
        ReplicaTable table = table(6, 1, 2, 3);
        List<Integer> nodes = List.of(1, 2, 3, 4, 5, 6);
        Supplier<ReplicaPlanner> planners =
                () -> new ReplicaPlanner(table.groups(), nodes, table.drains(), 3, List.of(), nodeSpecs);
        applyAssignments(table, planners);
        for (GroupReplicas group : table.groups()) {
            assertThat(group.desiredVoters())
                    .extracting(zones::get)
                    .as("%s", group)
                    .containsExactlyInAnyOrder("a", "b", "c");
        }
        assertThat(replicasByNode(table).values()).containsOnly(3);
        assertThat(planners.get().nodesForNewGroup(2)).extracting(zones::get).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void replicaCountIsProportionalToWeight() {
        ReplicaTable table = table(12, 1, 2, 3);
        Map<Integer, NodeSpec> nodeSpecs = Map.of(5, new NodeSpec(5, 2, ""));
        Supplier<ReplicaPlanner> planners = () ->
                new ReplicaPlanner(table.groups(), List.of(1, 2, 3, 4, 5), table.drains(), 2, List.of(), nodeSpecs);
        applyAssignments(table, planners);
        assertThat(replicasByNode(table)).isEqualTo(Map.of(1, 4, 2, 4, 3, 4, 4, 4, 5, 8));
        assertThat(planners.get().nodesForNewGroup(1)).hasSize(2).startsWith(1);
    }

    @Test
    void assignmentsToUnreachableNodeAreWithdrawn() {
        ReplicaTable table = table(8, 1, 2, 3);
        assertThat(plannerWithUnreachable(table, ALL_NODES, 4).eligibleNodes())
                .as("node 4 never started")
                .containsExactly(1, 2, 3);
        for (Assignment assignment : planner(table, ALL_NODES, 1, 2, 3, 4).nextAssignments()) {
            table.assign(assignment.groupId(), assignment.expectedIndex(), assignment.nodes(), false);
        }
        assertThat(planner(table, ALL_NODES, 1, 2, 3, 4).nextAssignments())
                .as("four groups are already moving")
                .isEmpty();
        assertThat(plannerWithUnreachable(table, ALL_NODES, 4).nextAssignments())
                .extracting(Assignment::nodes)
                .hasSize(4)
                .containsOnly(List.of(1, 2, 3));
        table.drain(new Drain(3, ReplicaMove.NO_NODE, false));
        assertThat(plannerWithUnreachable(table, ALL_NODES, 4).nextAssignments())
                .extracting(Assignment::nodes)
                .hasSize(8)
                .containsOnly(List.of(1, 2));
    }

    @Test
    void unreachableNodeKeepsItsReplicas() {
        ReplicaTable table = table(2, 1, 2, 3);
        table.assign(1, 1, List.of(1, 2), false);
        table.reportMembers(1, 2, List.of(1, 2), List.of(), List.of());
        assertThat(plannerWithUnreachable(table, ALL_NODES, 3).nextAssignments())
                .as("the unreachable node receives no new replicas")
                .isEmpty();
        assertThat(plannerWithUnreachable(table, ALL_NODES, 3).nodesForNewGroup(1))
                .containsExactly(1, 2);
        assertThat(planner(table, ALL_NODES, 1, 2, 3).nextAssignments())
                .extracting(Assignment::groupId)
                .containsExactly(1);
    }

    @Test
    void drainAvoidsUnreachableNodes() {
        ReplicaTable table = table(8, 1, 2, 3);
        converge(table, 3, 1, 2, 3, 4, 5);
        List<GroupReplicas> before = table.groups();
        table.drain(new Drain(1, ReplicaMove.NO_NODE, false));
        applyAssignments(
                table,
                () -> new ReplicaPlanner(
                        table.groups(), List.of(1, 2, 3, 4, 5), table.drains(), 3, List.of(4), Map.of()));
        assertThat(table.groups()).allMatch(group -> group.desiredVoters().size() == 3);
        assertThat(replicasByNode(table)).doesNotContainKey(1);
        assertThat(before)
                .allSatisfy(group -> assertThat(
                                table.get(group.groupId()).desiredVoters().contains(4))
                        .isEqualTo(group.desiredVoters().contains(4)));
    }

    private static ReplicaPlanner plannerWithUnreachable(ReplicaTable table, int replicas, int unreachableNode) {
        return new ReplicaPlanner(
                table.groups(),
                List.of(1, 2, 3, Math.max(3, unreachableNode)).stream()
                        .distinct()
                        .toList(),
                table.drains(),
                replicas,
                List.of(unreachableNode),
                Map.of());
    }

    @Test
    void plansNothingWithoutEligibleNodes() {
        ReplicaTable table = table(1, 1);
        table.drain(new Drain(1, ReplicaMove.NO_NODE, false));
        assertThat(planner(table, ALL_NODES, 1).nextAssignments()).isEmpty();
    }

    /** An empty assignment would be ignored by the table and proposed again indefinitely. */
    @Test
    void replicaStaysOnDrainingNodeWhileOthersAreUnreachable() {
        ReplicaTable table = table(2, 1, 2);
        for (int home = 1; home <= 2; home++) {
            table.assign(home, 1, List.of(home), false);
            table.reportMembers(home, 2, List.of(home), List.of(), List.of());
        }
        table.drain(new Drain(1, ReplicaMove.NO_NODE, false));
        List<Integer> nodes = List.of(1, 2);
        ReplicaPlanner peerUnreachable =
                new ReplicaPlanner(table.groups(), nodes, table.drains(), 1, List.of(2), Map.of());
        assertThat(peerUnreachable.nextAssignments()).isEmpty();
        assertThat(planner(table, 1, 1, 2).nextAssignments()).containsExactly(new Assignment(1, 2, List.of(2)));
    }

    @Test
    void drainTargetTakesPrecedenceOverOtherFreeNodes() {
        ReplicaTable table = table(1, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        table.drain(new Drain(3, 11, false));
        List<Assignment> assignments =
                planner(table, ALL_NODES, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11).nextAssignments();
        assertThat(assignments).containsExactly(new Assignment(1, 1, List.of(1, 2, 4, 5, 6, 7, 8, 9, 11)));
    }
}
