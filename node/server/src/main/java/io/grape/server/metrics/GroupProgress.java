package io.grape.server.metrics;

/** The Raft state of a local replica that {@link ProgressTimer} reads. Implementations must be thread-safe. */
interface GroupProgress {
    /** Returns the group id. */
    int groupId();

    /** Returns whether this node is the group's leader. */
    boolean isLeader();

    /** Returns the leader's node id, or -1 if it is unknown. */
    int leaderNodeId();

    /** Returns the current term. */
    long term();

    /** Returns the last index that is written to the journal. */
    long writtenIndex();

    /** Returns the last index that is durable under the sync policy. */
    long durableIndex();

    /** Returns the local commit index. */
    long commitIndex();

    /** Returns the local applied index. */
    long applied();
}
