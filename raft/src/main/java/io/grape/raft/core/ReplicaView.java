package io.grape.raft.core;

/**
 * An immutable copy of a replica's state, for invariant checks, traces and status pages.
 *
 * @param nodeId the replica's node id
 * @param role current role
 * @param term current term
 * @param votedFor vote in that term, or {@link RaftGroup#NO_NODE}
 * @param leaderNodeId known leader, or {@link RaftGroup#NO_NODE}
 * @param commitIndex highest index known to be committed
 * @param durableIndex highest index known to be durable locally
 * @param lastIndex last log index, including staged entries
 */
public record ReplicaView(
        int nodeId,
        Role role,
        long term,
        int votedFor,
        int leaderNodeId,
        long commitIndex,
        long durableIndex,
        long lastIndex) {
    /** Captures the replica's current state. */
    public static ReplicaView of(RaftGroup group) {
        return new ReplicaView(
                group.config().nodeId(),
                group.role(),
                group.term(),
                group.votedFor(),
                group.leaderNodeId(),
                group.commitIndex(),
                group.durableIndex(),
                group.lastIndex());
    }
}
