package io.grape.shards.replicas;

import java.util.ArrayList;
import java.util.List;

/**
 * Derives the next step of a replica move from the group's current membership.
 *
 * <p>A replacement never reduces the number of voters: the new replica catches up as a learner and is then swapped in
 * through joint consensus (Raft paper, section 6). A single-voter group promotes the new replica first, so that the
 * leader has a transfer target.
 *
 * <p>Stateless and thread-safe.
 */
public final class ReplicaMover {
    private ReplicaMover() {}

    /**
     * Returns the next step of a move.
     *
     * @param move the move to perform
     * @param members membership reported by the leader
     * @param giveUp whether to abort the move; ignored once the new replica is a voter
     */
    public static ReplicaStep next(ReplicaMove move, GroupMembers members, boolean giveUp) {
        if (members.isChanging()) {
            return new ReplicaStep.Wait("a membership change is in progress");
        }
        boolean comes = move.to() != ReplicaMove.NOBODY;
        if (comes && !members.voters().contains(move.to())) {
            return giveUp ? giveUp(move, members) : takeIn(move, members);
        }
        if (members.voters().contains(move.from())) {
            return letGo(move, members);
        }
        if (members.learners().contains(move.from())) {
            return change(members, members.voters(), without(members.learners(), move.from()));
        }
        boolean hasFiles = members.holders().contains(move.from());
        return hasFiles ? new ReplicaStep.Release(move.from()) : new ReplicaStep.Done(true);
    }

    private static ReplicaStep giveUp(ReplicaMove move, GroupMembers members) {
        if (members.learners().contains(move.to())) {
            return change(members, members.voters(), without(members.learners(), move.to()));
        }
        boolean hasFiles = members.holders().contains(move.to());
        return hasFiles ? new ReplicaStep.Release(move.to()) : new ReplicaStep.Done(false);
    }

    private static ReplicaStep takeIn(ReplicaMove move, GroupMembers members) {
        if (!members.learners().contains(move.to())) {
            return change(members, members.voters(), with(members.learners(), move.to()));
        }
        if (!members.caughtUp().contains(move.to())) {
            return new ReplicaStep.Wait("node " + move.to() + " is catching up");
        }
        boolean replaces = members.voters().contains(move.from());
        boolean isAlone = members.voters().size() == 1;
        if (replaces && members.leader() == move.from() && !isAlone) {
            return transfer(members, anotherVoter(members, move.from()));
        }
        List<Integer> stay = replaces && !isAlone ? without(members.voters(), move.from()) : members.voters();
        return change(members, with(stay, move.to()), without(members.learners(), move.to()));
    }

    private static ReplicaStep letGo(ReplicaMove move, GroupMembers members) {
        if (members.voters().size() == 1) {
            return new ReplicaStep.Wait("node " + move.from() + " is the only voter; add another voter first");
        }
        if (members.leader() == move.from()) {
            boolean toNew = members.voters().contains(move.to());
            return transfer(members, toNew ? move.to() : anotherVoter(members, move.from()));
        }
        return change(members, without(members.voters(), move.from()), members.learners());
    }

    private static ReplicaStep transfer(GroupMembers members, int to) {
        return new ReplicaStep.Transfer(members.configurationIndex(), to);
    }

    private static ReplicaStep change(GroupMembers members, List<Integer> voters, List<Integer> learners) {
        return new ReplicaStep.Change(members.configurationIndex(), voters, learners);
    }

    private static int anotherVoter(GroupMembers members, int not) {
        return without(members.voters(), not).get(0);
    }

    private static List<Integer> with(List<Integer> nodes, int node) {
        List<Integer> more = new ArrayList<>(nodes);
        more.add(node);
        return more;
    }

    private static List<Integer> without(List<Integer> nodes, int node) {
        return nodes.stream().filter(other -> other != node).toList();
    }
}
