package io.grape.shards.replicas;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The desired and last reported membership of a data group, as stored by the metadata group.
 *
 * <p>Immutable. Lists are sorted by node id.
 *
 * @param groupId group id
 * @param home node that the group was created for, and its preferred leader
 * @param phase lifecycle phase
 * @param isPinned whether an operator chose the desired voters; the planner changes them only if necessary
 * @param wanted nodes that should be voters
 * @param configurationIndex index of the last reported configuration, or {@link #NEVER_REPORTED}
 * @param voters last reported voters
 * @param learners last reported learners
 * @param asked nodes from superseded assignments, retained until membership converges. The leader may already be
 *     adding them, so they must not be removed from the cluster.
 */
public record GroupReplicas(
        int groupId,
        int home,
        GroupPhase phase,
        boolean isPinned,
        List<Integer> wanted,
        long configurationIndex,
        List<Integer> voters,
        List<Integer> learners,
        List<Integer> asked) {
    /** Configuration index of a group whose leader has not yet reported its membership. */
    public static final long NEVER_REPORTED = -1;

    public GroupReplicas {
        wanted = wanted.stream().sorted().toList();
        voters = voters.stream().sorted().toList();
        learners = learners.stream().sorted().toList();
        asked = asked.stream().sorted().toList();
    }

    /** Creates an entry with no reported membership. */
    static GroupReplicas unreported(int groupId, int home, GroupPhase phase, List<Integer> wanted) {
        return new GroupReplicas(groupId, home, phase, false, wanted, NEVER_REPORTED, List.of(), List.of(), List.of());
    }

    /** Returns whether a leader has reported the group's membership. */
    public boolean isReported() {
        return configurationIndex != NEVER_REPORTED;
    }

    /** Returns whether the reported voters equal the desired voters and there are no learners. */
    public boolean isSettled() {
        return isReported() && wanted.equals(voters) && learners.isEmpty();
    }

    /** Returns whether the node holds a replica or may be about to receive one. */
    public boolean names(int nodeId) {
        return wanted.contains(nodeId)
                || voters.contains(nodeId)
                || learners.contains(nodeId)
                || asked.contains(nodeId);
    }

    GroupReplicas in(GroupPhase next) {
        return new GroupReplicas(groupId, home, next, isPinned, wanted, configurationIndex, voters, learners, asked);
    }

    GroupReplicas wanting(List<Integer> nodes, boolean pinned) {
        Set<Integer> before = new TreeSet<>(asked);
        before.addAll(wanted);
        nodes.forEach(before::remove);
        return new GroupReplicas(
                groupId, home, phase, pinned, nodes, configurationIndex, voters, learners, List.copyOf(before));
    }

    GroupReplicas reported(long index, List<Integer> newVoters, List<Integer> newLearners) {
        GroupReplicas next =
                new GroupReplicas(groupId, home, phase, isPinned, wanted, index, newVoters, newLearners, List.of());
        return next.isSettled()
                ? next
                : new GroupReplicas(groupId, home, phase, isPinned, wanted, index, newVoters, newLearners, asked);
    }

    /** Returns a copy in the {@code LOST} phase, with no actual or desired members. */
    GroupReplicas lost() {
        long index = Math.max(configurationIndex, 0);
        return new GroupReplicas(
                groupId, home, GroupPhase.LOST, false, List.of(), index, List.of(), List.of(), List.of());
    }

    GroupReplicas madeFor(int node, List<Integer> nodes) {
        GroupReplicas next = wanting(nodes, false);
        return new GroupReplicas(
                groupId, node, GroupPhase.FORMING, false, nodes, configurationIndex, voters, learners, next.asked());
    }
}
