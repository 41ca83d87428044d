package io.grape.raft.core;

import io.grape.platform.HotPath;
import io.grape.raft.core.membership.Membership;

/**
 * The protocol's safety rules, one per method, so that mutation tests can override a rule and verify that the
 * violation is detected.
 *
 * <p>Stateless. Production code always uses {@link #PAPER}. "Paper" and "thesis" refer to the Raft publications cited
 * in the package documentation.
 */
class RaftRules {
    /** The unmodified rules. */
    static final RaftRules PAPER = new RaftRules();

    RaftRules() {}

    /** A granted vote is sent only after the term and vote are durable. Paper, figure 2, "persistent state". */
    @HotPath
    MessageList voteReplies(RaftOutput out) {
        return out.sendOnceDurable();
    }

    /** A candidate requests votes only after its own vote is durable. Paper, figure 2. */
    @HotPath
    MessageList voteRequests(RaftOutput out) {
        return out.sendOnceDurable();
    }

    /** A candidate counts its own vote like any other: only once it is durable. Paper, figure 2. */
    boolean countsOwnVoteBeforeSync() {
        return false;
    }

    /** A follower acknowledges only durable entries. Paper, figure 2: "updated on stable storage before responding". */
    @HotPath
    MessageList appendReplies(RaftOutput out) {
        return out.sendOnceDurable();
    }

    /** The leader counts only its durable entries towards a quorum. Thesis, section 10.2.1. */
    @HotPath
    long ownMatch(long durableIndex, long lastIndex) {
        return durableIndex;
    }

    /** Only entries of the current term are committed by counting replicas. Paper, section 5.4.2. */
    @HotPath
    boolean mayCommitByCounting(long entryTerm, long currentTerm) {
        return entryTerm == currentTerm;
    }

    /** A replica votes for at most one candidate per term. Paper, section 5.2. */
    boolean mayVote(int votedFor, int candidate) {
        return votedFor == RaftGroup.NO_NODE || votedFor == candidate;
    }

    /** The candidate's log must be at least as up-to-date as the voter's. Paper, section 5.4.1. */
    boolean isUpToDate(long candidateLastTerm, long candidateLastIndex, long lastTerm, long lastIndex) {
        return candidateLastTerm > lastTerm || (candidateLastTerm == lastTerm && candidateLastIndex >= lastIndex);
    }

    /**
     * A follower advances its commit index to min(leaderCommit, index of last new entry). Paper, figure 2,
     * AppendEntries rule 5.
     */
    @HotPath
    long followerCommit(long commitIndex, long leaderCommit, long lastNewIndex, long lastIndex) {
        return Math.max(commitIndex, Math.min(leaderCommit, lastNewIndex));
    }

    /** An accepted append proves a match only up to its last entry, even if the follower's log is longer. */
    @HotPath
    long matchIndex(long prevLogIndex, int entryCount, long lastIndex) {
        return prevLogIndex + entryCount;
    }

    /** A heartbeat commits an entry only if its term matches the leader's entry (Log Matching). Paper, section 5.3. */
    @HotPath
    boolean heartbeatCommits(long localTerm, long leaderEntryTerm) {
        return localTerm == leaderEntryTerm;
    }

    /** A heartbeat response is valid only in its own term, because request ids restart in each term. */
    @HotPath
    boolean acceptsHeartbeatResponse(long replyTerm, long currentTerm) {
        return replyTerm == currentTerm;
    }

    /** A hibernating replica wakes when a node that it depends on is lost. */
    boolean wakesOnNodeLoss() {
        return true;
    }

    /**
     * Leases disable fast elections. A closed port does not prove that the leader stopped (a firewall can cause it),
     * and a lease requires followers to withhold votes for the full timeout.
     */
    boolean allowsFastElection(boolean leasesEnabled) {
        return !leasesEnabled;
    }

    /** An existing entry is deleted only if it conflicts with a new one. Paper, figure 2, AppendEntries rule 3. */
    @HotPath
    boolean conflicts(long localTerm, long entryTerm) {
        return localTerm != entryTerm;
    }

    /** A vote request is ignored while a leader is alive. Thesis, section 4.2.3. */
    boolean isSticky(boolean leaderAlive, boolean leadershipTransfer) {
        return leaderAlive && !leadershipTransfer;
    }

    /** A leader appends a no-op entry at the start of its term. Paper, section 8. */
    boolean startsTermWithNoOp() {
        return true;
    }

    /** A new leader serves reads only after committing an entry in its term. Paper, section 8. */
    boolean mayRead(long commitIndex, long termStartIndex) {
        return commitIndex >= termStartIndex;
    }

    /** A durability notification for an overwritten entry does not apply to its replacement. */
    boolean acceptsDurableAck(long localTerm, long ackTerm) {
        return localTerm == ackTerm;
    }

    /** A response is valid only in the term in which it was sent. Paper, section 5.1. */
    @HotPath
    boolean acceptsResponse(long replyTerm, long currentTerm) {
        return replyTerm == currentTerm;
    }

    /** A replica campaigns only if it is a voter in the current or the committed configuration. Thesis, section 4.2. */
    boolean mayCampaign(boolean isVoter) {
        return isVoter;
    }

    /**
     * Membership changes run one at a time, and only after an entry of the current term is committed (Ongaro 2015,
     * raft-dev).
     */
    boolean mayChangeMembership(boolean changePending, boolean committedInTerm) {
        return !changePending && committedInTerm;
    }

    /** A change of voters passes through a joint configuration. Paper, section 6. */
    Membership nextConfiguration(Membership current, Membership target) {
        return current.transitionTo(target);
    }

    /** A leader steps down if it is not a voter in the committed configuration. Paper, section 6. */
    boolean mustStepDown(boolean isVoter) {
        return !isVoter;
    }

    /** A lease starts when the acknowledged request was sent, not when its response arrived. Thesis, section 6.4.1. */
    boolean isLeaseValid(long nowNs, long quorumSentNs, long leaseNs) {
        // quorumSentNs is Long.MIN_VALUE until a quorum responds, so nowNs - quorumSentNs would overflow.
        return quorumSentNs > nowNs - leaseNs;
    }

    /**
     * A follower counts towards a lease only if it withholds votes for at least the leader's election timeout.
     * Thesis, section 6.4.1.
     */
    boolean supportsLease(long promiseNs, long electionTimeoutNs) {
        return promiseNs >= electionTimeoutNs;
    }

    /** A leadership transfer revokes the lease, because the target may be elected at any time. */
    boolean leaseSurvivesTransfer() {
        return false;
    }

    /** A snapshot is installed only if it is ahead of the commit index. Paper, figure 13, rule 6. */
    boolean mayInstall(long snapshotIndex, long commitIndex) {
        return snapshotIndex > commitIndex;
    }

    /** Messages from an earlier incarnation of a peer are rejected. */
    boolean isStaleIncarnation(boolean isCurrentOrLater) {
        return !isCurrentOrLater;
    }

    /** A member has exactly one storage id. A different one means that the node was wiped or replaced. */
    @HotPath
    boolean isStorageMismatch(boolean differs) {
        return differs;
    }

    /**
     * An incarnation is accepted only after it is recorded durably. Otherwise an older copy could be accepted after a
     * local crash.
     */
    boolean acceptsIncarnation(boolean recordedDurably) {
        return recordedDurably;
    }

    /**
     * A replica whose storage has not joined the group neither votes nor campaigns, because it may have lost an
     * earlier vote.
     */
    boolean mayParticipate(boolean joined) {
        return joined;
    }

    /**
     * A replica under repair neither votes nor campaigns, because it may have lost a vote or acknowledged entries.
     * See protocol-aware recovery (FAST '18).
     */
    boolean mayParticipateUnderRepair(boolean underRepair) {
        return !underRepair;
    }

    /** A repair completes when all possibly acknowledged entries have been restored. */
    boolean isRepaired(long commitIndex, long repairThrough) {
        return commitIndex >= repairThrough;
    }

    /** Bootstrap requires confirmation from every initial member; see {@link BootstrapPolicy}. */
    boolean mayBootstrap(int confirmed, int peerCount) {
        return confirmed == peerCount;
    }

    /** A restarted peer that lacks entries it acknowledged has been rolled back, or its disk does not honor fsync. */
    boolean hasLostAcknowledged(boolean conflictBelowAcknowledged) {
        return conflictBelowAcknowledged;
    }

    /**
     * A vote request resets the election timer only if it is granted. Otherwise a candidate that cannot win could
     * delay viable candidates indefinitely.
     */
    boolean resetsElectionTimer(boolean granted) {
        return granted;
    }

    /** A pre-vote changes neither the term nor any persistent state. Thesis, section 9.6. */
    boolean preVoteRaisesTerm() {
        return false;
    }

    /**
     * A configuration takes effect on every replica when it is appended, before it is committed. Thesis, section 4.1.
     */
    boolean appliesConfigurationOnAppend() {
        return true;
    }

    /** A joint configuration is left as soon as it is committed. Paper, section 6. */
    boolean leavesJointConfiguration() {
        return true;
    }

    /** A rejection lowers the next index only if the request was sent after the last time it was lowered. */
    @HotPath
    boolean acceptsConflict(boolean isCurrentRequest) {
        return isCurrentRequest;
    }

    /** Installing a snapshot resets the log in the same step. Paper, figure 13, rule 7. */
    boolean resetsLogWithSnapshot() {
        return true;
    }

    /** Entries after a snapshot that is being sent must be retained. */
    boolean mayCompact(long index, long streamedSnapshotIndex) {
        return index <= streamedSnapshotIndex;
    }

    /** Groups share connections, so the group id of every message must be checked. */
    @HotPath
    boolean isLocalGroup(int groupId, int localGroupId) {
        return groupId == localGroupId;
    }

    /** The total size of the leader's uncommitted entries is bounded. */
    @HotPath
    boolean exceedsUncommitted(long uncommittedBytes, long cost, long maxUncommittedBytes) {
        return uncommittedBytes > 0 && uncommittedBytes + cost > maxUncommittedBytes;
    }
}
