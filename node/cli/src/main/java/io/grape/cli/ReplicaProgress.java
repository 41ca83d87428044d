package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.ReplicaPlacement;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ReplicaRole;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Prints replica placement and tracks the progress of replica moves. */
final class ReplicaProgress {
    private static final int BAR = 30;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private ReplicaProgress() {}

    /** Prints the nodes that host each group. */
    static void print(PrintWriter out, ReplicaPlacement placement) {
        out.println("group 0 (metadata): replicas on " + text(placement.metadata()));
        placement.groups().forEach(group -> out.println(text(group)));
        placement.nodes().stream()
                .filter(ReplicaPlacement.Node::isDraining)
                .forEach(node -> out.printf(
                        Locale.ROOT,
                        "node %d is draining or leaving: %d replicas remaining%n",
                        node.nodeId(),
                        placement.groupsOf(node.nodeId()).size()));
    }

    private static String text(List<ReplicaPlacement.Replica> replicas) {
        return replicas.isEmpty()
                ? "no node"
                : replicas.stream().map(ReplicaProgress::text).collect(Collectors.joining(", "));
    }

    private static String text(ReplicaPlacement.Group group) {
        return String.format(
                Locale.ROOT,
                "group %d (home node %d): %s, %d shards, replicas on %s%s",
                group.groupId(),
                group.home(),
                group.phase().name().toLowerCase(Locale.ROOT),
                group.shards(),
                text(group.replicas()),
                group.isPinned() ? ", pinned" : "");
    }

    /** Returns one line for each group that still prevents a node's drain from completing. */
    static String waiting(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.names(nodeId)
                        || (group.home() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING))
                .map(group -> System.lineSeparator() + text(group))
                .collect(Collectors.joining());
    }

    private static String text(ReplicaPlacement.Replica replica) {
        return switch (replica.role()) {
            case VOTER -> Integer.toString(replica.nodeId());
            case LEARNER -> replica.nodeId() + " (learner)";
            case LEAVING -> replica.nodeId() + " (leaving)";
            default -> replica.nodeId() + " (pending)";
        };
    }

    /**
     * Checks that a node hosts no replicas. The metadata group enforces this too; checking here allows an error that
     * suggests a command.
     *
     * @throws GrapeException with {@code NODE_NOT_EMPTY} if the node hosts a replica
     */
    static void requireEmpty(ReplicaPlacement placement, int nodeId) {
        List<Integer> held = placement.groupsOf(nodeId).stream()
                .map(ReplicaPlacement.Group::groupId)
                .toList();
        if (!held.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.NODE_NOT_EMPTY,
                    "node " + nodeId + " still hosts replicas of groups " + held + "; run 'grape node drain " + nodeId + "' first, or use --force if the node has failed permanently");
        }
    }

    /** Returns the number of replicas still on a node. */
    static int left(ReplicaPlacement placement, int nodeId) {
        return placement.groupsOf(nodeId).size();
    }

    /** Returns the number of shards still owned by the node's retiring home groups. */
    static int shardsLeft(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.home() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING)
                .mapToInt(ReplicaPlacement.Group::shards)
                .sum();
    }

    /**
     * Returns whether none of the node's home groups is still retiring. Each is either parked or kept because no
     * other group exists.
     */
    static boolean isParked(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .noneMatch(group -> group.home() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING);
    }

    /** Returns whether a group has reached its target placement. */
    static boolean isSettled(ReplicaPlacement placement, int groupId) {
        return placement.groups().stream().allMatch(group -> group.groupId() != groupId || group.isSettled());
    }

    /**
     * Polls the placement and prints a progress bar until the operation completes or times out.
     *
     * @param done tests whether the operation is complete
     * @param left computes the remaining units of work
     * @return false on timeout
     */
    static boolean follow(
            PrintWriter out,
            GrapeClient client,
            long seconds,
            Predicate<ReplicaPlacement> done,
            ToIntFunction<ReplicaPlacement> left) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        int most = 1;
        int shown = -1;
        while (true) {
            ReplicaPlacement placement = client.admin().placement();
            int now = left.applyAsInt(placement);
            most = Math.max(most, now);
            if (now != shown) {
                int full = BAR * (most - now) / most;
                out.printf(
                        Locale.ROOT,
                        "[%s%s] %d of %d moved%n",
                        "#".repeat(full),
                        "-".repeat(BAR - full),
                        most - now,
                        most);
                out.flush();
                shown = now;
            }
            if (done.test(placement)) {
                return true;
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    /**
     * Waits until a removed node is no longer a member of any group.
     *
     * @return false on timeout
     */
    static boolean awaitLeft(GrapeClient client, int nodeId, long seconds) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - deadlineNs < 0) {
            ReplicaPlacement placement = client.admin().placement();
            if (!placement.hasNode(nodeId) && left(placement, nodeId) == 0) {
                return true;
            }
            LockSupport.parkNanos(LOOK_NS);
        }
        return false;
    }

    /** Returns whether a node is a voter in a group. */
    static boolean votes(ReplicaPlacement placement, int groupId, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.groupId() == groupId)
                .flatMap(group -> group.replicas().stream())
                .anyMatch(replica -> replica.nodeId() == nodeId && replica.role() == ReplicaRole.VOTER);
    }
}
