package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.admin.ReplicaPlacement;
import io.grape.codecs.sbe.ReplicaRole;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Prints replica placement and tracks the progress of replica moves. */
final class ReplicaProgress {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private ReplicaProgress() {}

    /** Prints the nodes that host each group. */
    static void print(PrintWriter out, ReplicaPlacement placement) {
        out.println("group 0 (metadata): replicas on " + describe(placement.metadata()));
        placement.groups().forEach(group -> out.println(describe(group)));
        placement.nodes().stream()
                .filter(ReplicaPlacement.Node::isDraining)
                .forEach(node -> out.printf(
                        Locale.ROOT,
                        "node %d is draining or leaving: %d replicas remaining%n",
                        node.nodeId(),
                        placement.groupsOf(node.nodeId()).size()));
    }

    private static String describe(List<ReplicaPlacement.Replica> replicas) {
        return replicas.isEmpty()
                ? "no node"
                : replicas.stream().map(ReplicaProgress::describe).collect(Collectors.joining(", "));
    }

    private static String describe(ReplicaPlacement.Group group) {
        return String.format(
                Locale.ROOT,
                "group %d (home node %d): %s, %d shards, replicas on %s%s",
                group.groupId(),
                group.homeNodeId(),
                group.phase().name().toLowerCase(Locale.ROOT),
                group.shards(),
                describe(group.replicas()),
                group.isPinned() ? ", pinned" : "");
    }

    /** Returns one line for each group that still prevents a node's drain from completing. */
    static String describePendingGroups(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.includesNode(nodeId)
                        || (group.homeNodeId() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING))
                .map(group -> System.lineSeparator() + describe(group))
                .collect(Collectors.joining());
    }

    private static String describe(ReplicaPlacement.Replica replica) {
        return switch (replica.role()) {
            case VOTER -> Integer.toString(replica.nodeId());
            case LEARNER -> replica.nodeId() + " (learner)";
            case NON_VOTER -> replica.nodeId() + " (non-voter)";
            case LEAVING -> replica.nodeId() + " (leaving)";
            default -> replica.nodeId() + " (pending)";
        };
    }

    /** Returns the number of replicas still on a node. */
    static int remainingReplicas(ReplicaPlacement placement, int nodeId) {
        return placement.groupsOf(nodeId).size();
    }

    /** Returns the number of shards still owned by the node's retiring home groups. */
    static int remainingShards(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.homeNodeId() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING)
                .mapToInt(ReplicaPlacement.Group::shards)
                .sum();
    }

    /**
     * Returns whether none of the node's home groups is still retiring. Each is either parked or kept because no
     * other group exists.
     */
    static boolean isParked(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .noneMatch(group -> group.homeNodeId() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING);
    }

    /** Returns whether a group has reached its target placement. */
    static boolean isSettled(ReplicaPlacement placement, int groupId) {
        return placement.groups().stream().allMatch(group -> group.groupId() != groupId || group.isSettled());
    }

    /**
     * Waits until a removed node is no longer a member of any group.
     *
     * @return false on timeout
     */
    static boolean awaitRemoved(GrapeClient client, int nodeId, long seconds) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - deadlineNs < 0) {
            ReplicaPlacement placement = client.admin().placement();
            if (!placement.hasNode(nodeId) && remainingReplicas(placement, nodeId) == 0) {
                return true;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
        return false;
    }

    /** Returns whether a node is a voter in a group. */
    static boolean isVoter(ReplicaPlacement placement, int groupId, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.groupId() == groupId)
                .flatMap(group -> group.replicas().stream())
                .anyMatch(replica -> replica.nodeId() == nodeId && replica.role() == ReplicaRole.VOTER);
    }
}
