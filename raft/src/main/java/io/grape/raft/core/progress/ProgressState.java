package io.grape.raft.core.progress;

/** The mode in which the leader replicates to a peer, as in etcd/raft. */
public enum ProgressState {
    /** The leader sends one append at a time until it finds where the logs match. */
    PROBE,
    /** The leader pipelines appends up to the in-flight limit. */
    REPLICATE,
    /** The leader sends a snapshot, because the entries that the peer needs have been compacted. */
    SNAPSHOT
}
