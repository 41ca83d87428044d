package io.grape.raft.core;

/**
 * Checks the invariants that a single replica must preserve across any step. Tests and the simulator call it after
 * every step.
 *
 * <p>Cluster-wide invariants, such as Election Safety and Log Matching, are checked separately.
 */
public final class RaftInvariants {
    private RaftInvariants() {}

    /**
     * Checks one step.
     *
     * @param before state before the step
     * @param after state after the step, in the same incarnation
     * @throws IllegalStateException if an invariant is violated
     */
    public static void check(ReplicaView before, ReplicaView after) {
        require(after.term() >= before.term(), "term decreased", before, after);
        boolean sameTerm = after.term() == before.term();
        require(
                !sameTerm || before.votedFor() == RaftGroup.NO_NODE || after.votedFor() == before.votedFor(),
                "vote changed within a term",
                before,
                after);
        require(after.commitIndex() >= before.commitIndex(), "commit index decreased", before, after);
        require(after.commitIndex() <= after.lastIndex(), "commit index exceeds last index", before, after);
        require(after.durableIndex() <= after.lastIndex(), "durable index exceeds last index", before, after);
        require(after.lastIndex() >= before.commitIndex(), "committed entries removed", before, after);
        boolean remainedLeader = sameTerm && before.role() == Role.LEADER && after.role() == Role.LEADER;
        require(!remainedLeader || after.lastIndex() >= before.lastIndex(), "leader removed entries", before, after);
        require(
                after.role() != Role.LEADER || after.leaderNodeId() == after.nodeId(),
                "leader's leaderNodeId is not its own node id",
                before,
                after);
        require(
                !sameTerm
                        || before.role() == Role.LEADER
                        || after.role() != Role.LEADER
                        || before.role() == Role.CANDIDATE
                        || before.role() == Role.PRE_CANDIDATE,
                "follower became leader without an election",
                before,
                after);
        require(
                !sameTerm
                        || before.leaderNodeId() == RaftGroup.NO_NODE
                        || after.leaderNodeId() == RaftGroup.NO_NODE
                        || before.leaderNodeId() == after.leaderNodeId(),
                "two leaders in one term",
                before,
                after);
    }

    private static void require(boolean condition, String rule, ReplicaView before, ReplicaView after) {
        if (!condition) {
            throw new IllegalStateException(rule + ": before " + before + ", after " + after);
        }
    }
}
