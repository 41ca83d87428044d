package io.grape.shards.replicas;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The desired and last reported membership of a data group, as stored by the metadata group.
 *
 * <p>Immutable. Lists are sorted by node id.
 *
 * @param groupId group id
 * @param homeNodeId node that the group was created for, and its preferred leader
 * @param phase lifecycle phase
 * @param isPinned whether an operator chose the desired voters; the planner changes them only if necessary
 * @param desiredVoters nodes that should be voters
 * @param configurationIndex index of the last reported configuration, or {@link #NEVER_REPORTED}
 * @param voters last reported voters
 * @param learners last reported learners
 * @param formerTargets nodes from superseded assignments, retained until membership converges. The leader may already
 *     be adding them, so they must not be removed from the cluster.
 * @param desiredNonVoters nodes that should hold a copy as permanent learners; none is a desired voter
 * @param nonVoters last reported learners that have caught up as non-voters, and therefore serve reads
 */
public record GroupReplicas(
        int groupId,
        int homeNodeId,
        GroupPhase phase,
        boolean isPinned,
        List<Integer> desiredVoters,
        long configurationIndex,
        List<Integer> voters,
        List<Integer> learners,
        List<Integer> formerTargets,
        List<Integer> desiredNonVoters,
        List<Integer> nonVoters) {
    /** Configuration index of a group whose leader has not yet reported its membership. */
    public static final long NEVER_REPORTED = -1;

    public GroupReplicas {
        desiredVoters = desiredVoters.stream().sorted().toList();
        voters = voters.stream().sorted().toList();
        learners = learners.stream().sorted().toList();
        formerTargets = formerTargets.stream().sorted().toList();
        desiredNonVoters = desiredNonVoters.stream().sorted().toList();
        nonVoters = nonVoters.stream().sorted().toList();
    }

    /** Creates an entry without non-voters. */
    public GroupReplicas(
            int groupId,
            int homeNodeId,
            GroupPhase phase,
            boolean isPinned,
            List<Integer> desiredVoters,
            long configurationIndex,
            List<Integer> voters,
            List<Integer> learners,
            List<Integer> formerTargets) {
        this(
                groupId,
                homeNodeId,
                phase,
                isPinned,
                desiredVoters,
                configurationIndex,
                voters,
                learners,
                formerTargets,
                List.of(),
                List.of());
    }

    /** Creates an entry with no reported membership. */
    static GroupReplicas unreported(int groupId, int homeNodeId, GroupPhase phase, List<Integer> desiredVoters) {
        return new GroupReplicas(
                groupId, homeNodeId, phase, false, desiredVoters, NEVER_REPORTED, List.of(), List.of(), List.of());
    }

    /** Returns whether a leader has reported the group's membership. */
    public boolean isReported() {
        return configurationIndex != NEVER_REPORTED;
    }

    /** Returns whether the reported voters and non-voters are the desired ones, and there are no other learners. */
    public boolean isConverged() {
        return isReported()
                && desiredVoters.equals(voters)
                && desiredNonVoters.equals(nonVoters)
                && learners.equals(nonVoters);
    }

    /** Returns whether the node should hold a replica, with or without a vote. */
    public boolean isAssignedTo(int nodeId) {
        return desiredVoters.contains(nodeId) || desiredNonVoters.contains(nodeId);
    }

    /** Returns whether the node holds a replica or may be about to receive one. */
    public boolean references(int nodeId) {
        return isAssignedTo(nodeId)
                || voters.contains(nodeId)
                || learners.contains(nodeId)
                || formerTargets.contains(nodeId);
    }

    GroupReplicas withPhase(GroupPhase next) {
        return withHome(homeNodeId, next);
    }

    GroupReplicas withHome(int nodeId, GroupPhase next) {
        return new GroupReplicas(
                groupId,
                nodeId,
                next,
                isPinned,
                desiredVoters,
                configurationIndex,
                voters,
                learners,
                formerTargets,
                desiredNonVoters,
                nonVoters);
    }

    GroupReplicas withDesiredVoters(List<Integer> nodes, boolean pinned) {
        return withDesired(nodes, desiredNonVoters, pinned);
    }

    GroupReplicas withDesiredNonVoters(List<Integer> nodes) {
        return withDesired(desiredVoters, nodes, isPinned);
    }

    private GroupReplicas withDesired(List<Integer> nextVoters, List<Integer> copies, boolean pinned) {
        List<Integer> nextNonVoters =
                copies.stream().filter(node -> !nextVoters.contains(node)).toList();
        Set<Integer> superseded = new TreeSet<>(formerTargets);
        superseded.addAll(desiredVoters);
        superseded.addAll(desiredNonVoters);
        nextVoters.forEach(superseded::remove);
        nextNonVoters.forEach(superseded::remove);
        return new GroupReplicas(
                groupId,
                homeNodeId,
                phase,
                pinned,
                nextVoters,
                configurationIndex,
                voters,
                learners,
                List.copyOf(superseded),
                nextNonVoters,
                nonVoters);
    }

    GroupReplicas withNonVoters(List<Integer> desired, List<Integer> reported) {
        return new GroupReplicas(
                groupId,
                homeNodeId,
                phase,
                isPinned,
                desiredVoters,
                configurationIndex,
                voters,
                learners,
                formerTargets,
                desired,
                reported);
    }

    GroupReplicas withReportedMembers(
            long index, List<Integer> newVoters, List<Integer> newLearners, List<Integer> newNonVoters) {
        Function<List<Integer>, GroupReplicas> withFormerTargets = former -> new GroupReplicas(
                groupId,
                homeNodeId,
                phase,
                isPinned,
                desiredVoters,
                index,
                newVoters,
                newLearners,
                former,
                desiredNonVoters,
                newNonVoters);
        GroupReplicas released = withFormerTargets.apply(List.of());
        return released.isConverged() ? released : withFormerTargets.apply(formerTargets);
    }

    /** Returns a copy in the {@code LOST} phase, with no actual or desired members. */
    GroupReplicas asLost() {
        long index = Math.max(configurationIndex, 0);
        return new GroupReplicas(
                groupId, homeNodeId, GroupPhase.LOST, false, List.of(), index, List.of(), List.of(), List.of());
    }
}
