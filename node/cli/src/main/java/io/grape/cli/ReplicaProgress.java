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

/** What commands show of replicas that move. */
final class ReplicaProgress {
    private static final int BAR = 30;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private ReplicaProgress() {}

    /** Prints on which nodes each group stands. */
    static void print(PrintWriter out, ReplicaPlacement placement) {
        out.println("group 0, the metadata: on " + text(placement.metadata()));
        placement.groups().forEach(group -> out.println(text(group)));
        placement.nodes().stream()
                .filter(ReplicaPlacement.Node::isDraining)
                .forEach(node -> out.printf(
                        Locale.ROOT,
                        "node %d is drained or leaves: %d replicas left%n",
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
                "group %d of node %d: %s, %d shards, on %s%s",
                group.groupId(),
                group.home(),
                group.phase().name().toLowerCase(Locale.ROOT),
                group.shards(),
                text(group.replicas()),
                group.isPinned() ? ", placed by hand" : "");
    }

    /** Says what a node has yet to hand on, and whom each group waits for; a line each. */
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
            case LEARNER -> replica.nodeId() + " (catches up)";
            case LEAVING -> replica.nodeId() + " (leaves)";
            default -> replica.nodeId() + " (is to come)";
        };
    }

    /**
     * Says what to do about a node that holds replicas, which group 0 does not let go.
     *
     * @throws GrapeException NODE_NOT_EMPTY, naming the command that helps
     */
    static void requireEmpty(ReplicaPlacement placement, int nodeId) {
        List<Integer> held = placement.groupsOf(nodeId).stream()
                .map(ReplicaPlacement.Group::groupId)
                .toList();
        if (!held.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.NODE_NOT_EMPTY,
                    "node " + nodeId + " holds replicas of groups " + held
                            + ": move them elsewhere first, with ./grape node" + " drain " + nodeId
                            + ", or add --force if it does not come back");
        }
    }

    /** Returns the replicas of a node that another one has yet to take. */
    static int left(ReplicaPlacement placement, int nodeId) {
        return placement.groupsOf(nodeId).size();
    }

    /** Returns the shards that groups own which retire with their node. */
    static int shardsLeft(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.home() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING)
                .mapToInt(ReplicaPlacement.Group::shards)
                .sum();
    }

    /** Returns whether the groups that were made for a node are parked, or stay because there is no other. */
    static boolean isParked(ReplicaPlacement placement, int nodeId) {
        return placement.groups().stream()
                .noneMatch(group -> group.home() == nodeId && group.phase() == ReplicaPlacement.Phase.RETIRING);
    }

    /** Returns whether a group stands where it should. */
    static boolean isSettled(ReplicaPlacement placement, int groupId) {
        return placement.groups().stream().allMatch(group -> group.groupId() != groupId || group.isSettled());
    }

    /**
     * Shows a bar until nothing is left, or the time is over.
     *
     * @param done whether it is over
     * @param left what is counted down
     * @return whether it came to its end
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
     * Waits until a node that was removed is no member of anything.
     *
     * @return false if that took too long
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

    /** Returns whether a replica of a group votes on a node. */
    static boolean votes(ReplicaPlacement placement, int groupId, int nodeId) {
        return placement.groups().stream()
                .filter(group -> group.groupId() == groupId)
                .flatMap(group -> group.replicas().stream())
                .anyMatch(replica -> replica.nodeId() == nodeId && replica.role() == ReplicaRole.VOTER);
    }
}
