package io.grape.shards.replicas;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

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

    /** Creates an entry with no reported membership. */
    static GroupReplicas unreported(int groupId, int homeNodeId, GroupPhase phase, List<Integer> desiredVoters) {
        List<Integer> none = List.of();
        return new GroupReplicas(
                groupId, homeNodeId, phase, false, desiredVoters, NEVER_REPORTED, none, none, none, none, none);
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
        return with(copy -> {
            copy.homeNodeId = nodeId;
            copy.phase = next;
        });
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
        return with(copy -> {
            copy.isPinned = pinned;
            copy.desiredVoters = nextVoters;
            copy.desiredNonVoters = nextNonVoters;
            copy.formerTargets = List.copyOf(superseded);
        });
    }

    GroupReplicas withNonVoters(List<Integer> desired, List<Integer> reported) {
        return with(copy -> {
            copy.desiredNonVoters = desired;
            copy.nonVoters = reported;
        });
    }

    GroupReplicas withReportedMembers(
            long index, List<Integer> newVoters, List<Integer> newLearners, List<Integer> newNonVoters) {
        GroupReplicas reported = with(copy -> {
            copy.configurationIndex = index;
            copy.voters = newVoters;
            copy.learners = newLearners;
            copy.nonVoters = newNonVoters;
        });
        return reported.isConverged() ? reported.with(copy -> copy.formerTargets = List.of()) : reported;
    }

    /** Returns a copy in the {@code LOST} phase, with no actual or desired members. */
    GroupReplicas asLost() {
        return unreported(groupId, homeNodeId, GroupPhase.LOST, List.of())
                .with(copy -> copy.configurationIndex = Math.max(configurationIndex, 0));
    }

    private GroupReplicas with(Consumer<Draft> change) {
        Draft copy = new Draft();
        change.accept(copy);
        return new GroupReplicas(
                groupId,
                copy.homeNodeId,
                copy.phase,
                copy.isPinned,
                copy.desiredVoters,
                copy.configurationIndex,
                copy.voters,
                copy.learners,
                copy.formerTargets,
                copy.desiredNonVoters,
                copy.nonVoters);
    }

    /** A mutable copy of the components that can be replaced. */
    private final class Draft {
        int homeNodeId = homeNodeId();
        GroupPhase phase = phase();
        boolean isPinned = isPinned();
        List<Integer> desiredVoters = desiredVoters();
        long configurationIndex = configurationIndex();
        List<Integer> voters = voters();
        List<Integer> learners = learners();
        List<Integer> formerTargets = formerTargets();
        List<Integer> desiredNonVoters = desiredNonVoters();
        List<Integer> nonVoters = nonVoters();
    }
}
