package io.grape.raft.core;

/**
 * Monotonic event counters of one replica, for metrics and tests. Written by the pipeline thread without
 * synchronization.
 */
public final class RaftCounters {
    /** Messages that were truncated, inconsistent or of an unknown type. */
    long malformed;

    /** Messages addressed to another group or from an invalid sender. */
    long foreign;

    /** Messages from an older term and responses to superseded requests. */
    long stale;

    /** Vote requests ignored because the leader was alive (Raft thesis, section 4.2.3). */
    long ignoredVoteRequests;

    /** Appends retried after a response timeout. */
    long retransmits;

    /** Durability notifications for entries that had already been overwritten. */
    long staleDurableAcks;

    /** Elections started by this replica, excluding pre-votes. */
    long elections;

    /** Messages from an earlier incarnation of a peer, or from a peer that lost acknowledged entries. */
    long staleIncarnations;

    /** Messages whose storage id differed from the one recorded for the sender. */
    long storageMismatches;

    /** Vote requests ignored because the local storage is new or has lost data. */
    long votesWithheld;

    /** Snapshots installed on this replica. */
    long snapshotsInstalled;

    long commitConflicts;
    long readIndexRequests;
    long followerReads;

    RaftCounters() {}

    /**
     * Returns the number of appends that conflicted with a committed entry. A non-zero value indicates a bug or data
     * loss.
     */
    public long commitConflicts() {
        return commitConflicts;
    }

    /** Returns the number of reads for which this replica has obtained a read index from a leader. */
    public long followerReads() {
        return followerReads;
    }
}
