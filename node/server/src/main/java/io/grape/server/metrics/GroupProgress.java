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

    /** Returns the index of the last entry in the local log. */
    long lastIndex();

    /** Returns the local commit index. */
    long commitIndex();

    /** Returns the local applied index. */
    long applied();
}
