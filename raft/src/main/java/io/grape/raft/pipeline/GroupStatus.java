package io.grape.raft.pipeline;

import io.grape.platform.HotPath;

/**
 * The status of a Raft group, written by the pipeline thread and readable from any thread.
 *
 * <p>Each field is independently volatile, so several reads do not form a consistent snapshot.
 */
public final class GroupStatus {
    private volatile int leaderNodeId = -1;
    private volatile long term;
    private volatile boolean leader;
    private volatile boolean participating;
    private volatile boolean voter;
    private volatile long soleVoterReadIndex = -1;
    private volatile long readyIndex = Long.MAX_VALUE;
    private volatile long lastIndex;
    private volatile long durableIndex;
    private volatile long writtenIndex;
    private volatile long commitIndex;
    private volatile long commitConflicts;

    /** Returns the node id of the last known leader, or -1. */
    public int leaderNodeId() {
        return leaderNodeId;
    }

    /** Returns the current term. */
    public long term() {
        return term;
    }

    /** Returns whether this node is the group's leader. */
    public boolean isLeader() {
        return leader;
    }

    /**
     * Returns the index that the leader must apply before its state is current enough to validate requests. This is
     * the first index of its term, or {@link Long#MAX_VALUE} if this node is not the leader.
     */
    public long readyIndex() {
        return readyIndex;
    }

    /** See {@link io.grape.raft.core.RaftGroup#isParticipating}. */
    public boolean isParticipating() {
        return participating;
    }

    /** Returns whether this node is a voter in the group's latest membership. */
    public boolean isVoter() {
        return voter;
    }

    /** See {@link io.grape.raft.core.RaftGroup#soleVoterReadIndex}. Negative unless this node is the only voter. */
    public long soleVoterReadIndex() {
        return soleVoterReadIndex;
    }

    /** Returns the last index of the local log. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the last index that is written to the journal, but not necessarily synced. */
    public long writtenIndex() {
        return writtenIndex;
    }

    /** Returns the last index that is locally durable under the sync policy. */
    public long durableIndex() {
        return durableIndex;
    }

    /** Returns the highest index known to be committed. */
    public long commitIndex() {
        return commitIndex;
    }

    /**
     * Returns how many times a leader's entries conflicted with locally committed ones. A non-zero value indicates a
     * lost or restored disk, or a bug.
     */
    public long commitConflicts() {
        return commitConflicts;
    }

    @HotPath
    void updateLeadership(int newLeaderNodeId, long newTerm, boolean isLeader, long newReadyIndex) {
        term = newTerm;
        readyIndex = newReadyIndex;
        leader = isLeader;
        leaderNodeId = newLeaderNodeId;
    }

    @HotPath
    void updateParticipation(boolean isParticipating) {
        if (isParticipating != participating) {
            participating = isParticipating;
        }
    }

    @HotPath
    void updateVoter(boolean isVoter) {
        if (isVoter != voter) {
            voter = isVoter;
        }
    }

    @HotPath
    void updateSoleVoterReadIndex(long index) {
        if (index != soleVoterReadIndex) {
            soleVoterReadIndex = index;
        }
    }

    void updateConflicts(long newCommitConflicts) {
        commitConflicts = newCommitConflicts;
    }

    @HotPath
    void updateProgress(long newLastIndex, long newDurableIndex, long newCommitIndex) {
        if (newLastIndex != lastIndex) {
            lastIndex = newLastIndex;
        }
        if (newDurableIndex != durableIndex) {
            durableIndex = newDurableIndex;
        }
        if (newCommitIndex != commitIndex) {
            commitIndex = newCommitIndex;
        }
    }

    void updateWritten(long index) {
        if (index != writtenIndex) {
            writtenIndex = index;
        }
    }
}
