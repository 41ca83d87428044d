package io.grape.raft.core;

/**
 * Monotonic event counters of one replica, for metrics and tests. Written by the pipeline thread without
 * synchronization.
 */
public final class RaftCounters {
    long malformed;
    long foreign;
    long stale;
    long ignoredVoteRequests;
    long commitConflicts;
    long retransmits;
    long staleDurableAcks;
    long elections;
    long staleIncarnations;
    long storageMismatches;
    long votesWithheld;
    long snapshotsInstalled;
    long readIndexRequests;
    long followerReads;

    RaftCounters() {}

    /** Returns the number of messages that were truncated, inconsistent or of an unknown type. */
    public long malformed() {
        return malformed;
    }

    /** Returns the number of messages addressed to another group or from an invalid sender. */
    public long foreign() {
        return foreign;
    }

    /** Returns the number of messages from an older term and responses to superseded requests. */
    public long stale() {
        return stale;
    }

    /** Returns the number of vote requests ignored because the leader was alive (Raft thesis, section 4.2.3). */
    public long ignoredVoteRequests() {
        return ignoredVoteRequests;
    }

    /**
     * Returns the number of appends that conflicted with a committed entry. A non-zero value indicates a bug or data
     * loss.
     */
    public long commitConflicts() {
        return commitConflicts;
    }

    /** Returns the number of appends retried after a response timeout. */
    public long retransmits() {
        return retransmits;
    }

    /** Returns the number of durability notifications for entries that had already been overwritten. */
    public long staleDurableAcks() {
        return staleDurableAcks;
    }

    /** Returns the number of elections started by this replica, excluding pre-votes. */
    public long elections() {
        return elections;
    }

    /**
     * Returns the number of messages from an earlier incarnation of a peer, or from a peer that lost acknowledged
     * entries.
     */
    public long staleIncarnations() {
        return staleIncarnations;
    }

    /** Returns the number of messages whose storage id differed from the one recorded for the sender. */
    public long storageMismatches() {
        return storageMismatches;
    }

    /** Returns the number of vote requests ignored because the local storage is new or has lost data. */
    public long votesWithheld() {
        return votesWithheld;
    }

    /** Returns the number of reads for which this replica has obtained a read index from a leader. */
    public long followerReads() {
        return followerReads;
    }

    /** Returns the number of snapshots installed on this replica. */
    public long snapshotsInstalled() {
        return snapshotsInstalled;
    }
}
