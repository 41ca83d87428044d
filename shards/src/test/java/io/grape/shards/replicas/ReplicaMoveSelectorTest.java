package io.grape.shards.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaMoveSelectorTest {
    private static GroupMembers members(List<Integer> voters, List<Integer> learners) {
        return new GroupMembers(1, false, voters, learners, voters.getFirst(), learners);
    }

    @Test
    void pairsAdditionWithRemoval() {
        GroupMembers members = members(List.of(1, 2, 3), List.of());
        assertThat(ReplicaMoveSelector.next(7, List.of(2, 3, 4), List.of(), members))
                .isEqualTo(new ReplicaMove(7, 1, 4));
        assertThat(ReplicaMoveSelector.next(7, List.of(1, 2, 3, 4), List.of(), members))
                .isEqualTo(new ReplicaMove(7, -1, 4));
        assertThat(ReplicaMoveSelector.next(7, List.of(1, 2), List.of(), members))
                .isEqualTo(new ReplicaMove(7, 3, -1));
        assertThat(ReplicaMoveSelector.next(7, List.of(1, 2, 3), List.of(), members))
                .isNull();
    }

    @Test
    void obsoleteLearnerIsRemovedLast() {
        GroupMembers members = members(List.of(1, 2, 3), List.of(4));
        assertThat(ReplicaMoveSelector.next(7, List.of(1, 2, 3), List.of(), members))
                .isEqualTo(new ReplicaMove(7, 4, -1));
        assertThat(ReplicaMoveSelector.next(7, List.of(1, 2, 5), List.of(), members))
                .isEqualTo(new ReplicaMove(7, 3, 5));
    }

    @Test
    void homeNodeIsPreferredLeaderUnlessDraining() {
        GroupReplicas first = convergedGroup(1, 1, List.of(1, 2, 3));
        GroupReplicas second = convergedGroup(2, 2, List.of(1, 2, 3));
        GroupReplicas third = convergedGroup(3, 3, List.of(1, 2, 3));
        assertThat(PreferredLeaders.of(List.of(first, second, third), List.of()))
                .isEqualTo(Map.of(1, 1, 2, 2, 3, 3));
        Map<Integer, Integer> drained =
                PreferredLeaders.of(List.of(first, second, third), List.of(new Drain(3, ReplicaMove.NO_NODE, false)));
        assertThat(drained).containsEntry(1, 1).containsEntry(2, 2);
        assertThat(drained.get(3)).isIn(1, 2);
    }

    @Test
    void leadersAreBalancedWhenGroupsShareHomeNode() {
        List<GroupReplicas> groups = List.of(
                convergedGroup(1, 1, List.of(1, 2)),
                convergedGroup(2, 1, List.of(1, 2)),
                convergedGroup(3, 1, List.of(1, 2)),
                convergedGroup(4, 1, List.of(1, 2)));
        assertThat(PreferredLeaders.of(groups, List.of()).values()).containsExactlyInAnyOrder(1, 1, 2, 2);
    }

    @Test
    void noPreferredLeaderWithoutEligibleVoter() {
        GroupReplicas singleVoter = convergedGroup(1, 1, List.of(1));
        assertThat(PreferredLeaders.of(List.of(singleVoter), List.of(new Drain(1, 2, false))))
                .isEmpty();
        GroupReplicas expanding = singleVoter.withDesiredVoters(List.of(1, 2), false);
        assertThat(PreferredLeaders.of(List.of(expanding), List.of(new Drain(1, 2, false))))
                .as("node 2 does not vote yet")
                .isEmpty();
    }

    private static GroupReplicas convergedGroup(int groupId, int home, List<Integer> nodes) {
        return new GroupReplicas(
                groupId, home, GroupPhase.SERVING, false, nodes, 1, nodes, List.of(), List.of(), List.of(), List.of());
    }
}
