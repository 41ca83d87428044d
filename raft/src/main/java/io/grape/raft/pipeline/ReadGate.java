package io.grape.raft.pipeline;

/** The group state that a pending read depends on. Called on the pipeline thread. */
interface ReadGate {
    /** Returns the index up to which the group's entries are applied. */
    long appliedIndex();

    /** Returns the node id of the last known leader, or -1. */
    int leaderNodeId();

    /** Returns the group id. */
    int groupId();
}
