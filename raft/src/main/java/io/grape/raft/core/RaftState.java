package io.grape.raft.core;

import io.grape.codecs.sbe.EntryType;
import io.grape.platform.HotPath;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.membership.MembershipHistory;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.progress.ProgressField;
import io.grape.raft.core.progress.ProgressState;
import io.grape.raft.core.progress.ProgressTracker;
import io.grape.raft.core.quorum.VoteTally;
import io.grape.raft.core.read.ReadQueue;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The mutable state of one replica, shared by {@link RaftGroup} and the message handlers (Raft paper, figure 2,
 * "State").
 *
 * <p>Only {@link MessageDispatcher} performs role transitions. Handlers may grant a vote or advance the commit index.
 * Confined to the group's pipeline thread.
 */
final class RaftState {
    private static final DirectBuffer EMPTY_PAYLOAD = new UnsafeBuffer(new byte[0]);

    final RaftConfig config;
    final RaftLog log;
    final RaftRules rules;
    final RaftCounters counters = new RaftCounters();
    final ProgressTracker peers;
    final VoteTally tally = new VoteTally();
    final ReadQueue reads;
    final SnapshotStore snapshots;
    final MembershipHistory history;
    final IncarnationTracker incarnations;
    final RaftTrace trace;
    final ApplyLagTracker applyLag;
    final FastElectionTimer fastElection;

    Role role = Role.FOLLOWER;
    RoleReason roleReason = RoleReason.START;
    long term;
    int votedFor;
    int leaderNodeId = RaftGroup.NO_NODE;
    long commitIndex;

    /** See {@link RaftGroup#replicatedIndex}. */
    long replicatedIndex;

    long durableIndex;

    /** Index of the no-op entry that this leader appended at the start of its term. */
    long termStartIndex;

    long electionDeadlineNs;
    long lastLeaderContactNs;
    long uncommittedBytes;

    /** Target of the leadership transfer in progress, or {@link RaftGroup#NO_NODE}. */
    int transferTarget = RaftGroup.NO_NODE;

    long transferDeadlineNs;

    /** Whether the lease is revoked for the rest of the term, because a transfer target may campaign at any time. */
    boolean leaseRevoked;

    /** Whether the state machine has failed; see {@link RaftGroup#resign}. */
    boolean hasResigned;

    /** The size of the entries appended since then. */
    private long bytesSinceResigning;

    /** Whether heartbeats (on a leader) or the election timer (on a follower) are suspended. */
    boolean isHibernating;

    /** Time until which a restarted voter withholds votes, to honor any lease that it granted before the restart. */
    long withholdVotesUntilNs = Long.MIN_VALUE;

    /** The term of the leader from which {@link #leaderRepairIndex} was taken. */
    private long leaderRepairTerm = RaftLog.NULL_TERM;

    /** Upper bound of the entries for which that leader has counted acknowledgements from before the corruption. */
    private long leaderRepairIndex;

    private long stagedCommitIndex;
    private long lastIndexAtBatchEnd;

    private long randomState;

    RaftState(
            RaftConfig config,
            RaftLog log,
            SnapshotStore snapshots,
            RaftRules rules,
            HardState recovered,
            long nowNs,
            RaftTrace trace) {
        require(log.firstIndex() <= snapshots.index() + 1, "snapshotIndex", snapshots.index(), log);
        this.config = config;
        this.log = log;
        this.snapshots = snapshots;
        this.rules = rules;
        this.trace = trace;
        this.applyLag = new ApplyLagTracker(config.timing());
        this.fastElection = new FastElectionTimer(config.timing());
        RaftLimits limits = config.limits();
        this.term = Math.max(recovered.term(), snapshots.term());
        this.votedFor = term == recovered.term() ? recovered.votedFor() : RaftGroup.NO_NODE;
        if (log.termAt(snapshots.index()) != snapshots.term() && snapshots.index() >= log.firstIndex()) {
            // The process crashed after installing the snapshot but before the log reset was durable.
            log.compactTo(snapshots.index(), snapshots.term());
        }
        this.history = recoverMembership();
        this.peers = new ProgressTracker(
                config.nodeId(), history.current(), limits.maxInflightAppends(), limits.maxInflightBytes());
        this.reads = new ReadQueue(limits.maxPendingReads());
        this.commitIndex = Math.max(recovered.commitIndex(), snapshots.index());
        this.stagedCommitIndex = commitIndex;
        this.durableIndex = log.lastIndex();
        this.lastIndexAtBatchEnd = log.lastIndex();
        if (config.timing().leasePercent() > 0 && term > 0) {
            this.withholdVotesUntilNs = nowNs + config.timing().electionTimeoutNs();
        }
        this.incarnations = new IncarnationTracker(this);
        this.randomState =
                config.seed() * 0x9E3779B97F4A7C15L + config.nodeId() * 0xD1B54A32D192ED03L + config.groupId();
        require(recovered.commitIndex() <= log.lastIndex(), "commitIndex", recovered.commitIndex(), log);
        require(term >= log.termAt(log.lastIndex()), "term", recovered.term(), log);
    }

    private static void require(boolean condition, String name, long value, RaftLog log) {
        if (!condition) {
            throw new IllegalArgumentException(name + "=" + value + " is inconsistent with the log: firstIndex="
                    + log.firstIndex() + " lastIndex=" + log.lastIndex() + " lastTerm=" + log.termAt(log.lastIndex()));
        }
    }

    Membership membership() {
        return peers.membership();
    }

    /**
     * Rebuilds the configuration history from the log, starting with the snapshot's membership or the initial voters.
     */
    private MembershipHistory recoverMembership() {
        boolean hasSnapshot = snapshots.index() > RaftLog.NULL_INDEX;
        MembershipHistory recoveredHistory = new MembershipHistory(
                snapshots.index(), hasSnapshot ? snapshots.membership() : Membership.ofVoters(config.members()));
        for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
            if (log.entryTypeAt(index) == EntryType.CONFIGURATION.value()) {
                MutableDirectBuffer payload = new UnsafeBuffer(new byte[log.payloadLengthAt(index)]);
                log.copyPayload(index, payload, 0);
                Membership membership = ConfigurationCodec.decode(payload, 0, payload.capacity());
                if (membership == null) {
                    throw new IllegalArgumentException("cannot decode the configuration entry at index " + index);
                }
                recoveredHistory.appended(index, membership);
            }
        }
        return recoveredHistory;
    }

    /** Applies a configuration as soon as it is appended, on both leaders and followers (Raft thesis, section 4.1). */
    void configurationAppended(long index, Membership membership, long nowNs) {
        history.appended(index, membership);
        if (rules.appliesConfigurationOnAppend()) {
            applyMembership(nowNs);
        }
    }

    /** Stages an entry. For a configuration entry, the caller must also call {@link #configurationAppended}. */
    @HotPath
    void append(long index, long entryTerm, short entryType, DirectBuffer payload, int offset, int length) {
        log.append(index, entryTerm, entryType, payload, offset, length);
        bytesSinceResigning += hasResigned ? RaftGroup.ENTRY_OVERHEAD_BYTES + length : 0;
        trace.appended(index, entryTerm, entryType, payload, offset, length);
    }

    /** Returns whether a resigned replica has stored as many entries as it may. */
    @HotPath
    boolean isLogFull() {
        return bytesSinceResigning / 4 >= config.limits().maxUncommittedBytes();
    }

    /** Truncates the log and rolls back the durable index and membership accordingly. */
    void truncateFrom(long index, long nowNs) {
        log.truncateFrom(index);
        durableIndex = Math.min(durableIndex, index - 1);
        trace.truncatedFrom(index);
        if (history.truncatedFrom(index)) {
            applyMembership(nowNs);
        }
    }

    void applyMembership(long nowNs) {
        Membership previous = peers.membership();
        peers.updateMembership(history.current());
        for (int i = 0; i < peers.count(); i++) {
            Progress peer = peers.peer(i);
            if (!previous.isMember(peer.nodeId())) {
                peer.reset(log.lastIndex(), config.timing().heartbeatIntervalNs(), nowNs);
            }
        }
    }

    /** Returns whether the current configuration is uncommitted or joint. */
    boolean isChangePending() {
        return history.currentIndex() > commitIndex || history.current().isJoint();
    }

    /**
     * Returns whether this replica may campaign. A voter whose removal is not yet committed may still campaign,
     * without counting its own vote: it may have the only copy of that entry and so be the only electable replica
     * (Raft thesis, section 4.2.2).
     */
    boolean mayCampaign() {
        int localNodeId = config.nodeId();
        // No other replica can lead, and without a leader clients would time out instead of learning of the failure.
        return (!hasResigned || isOnlyVoter())
                && incarnations.mayParticipate()
                && rules.mayCampaign(membership().isVoter(localNodeId)
                        || history.at(commitIndex).isVoter(localNodeId));
    }

    /**
     * Returns whether this replica may have lost acknowledged entries, through its sync policy or detected
     * corruption.
     */
    @HotPath
    boolean mayHaveLostEntries() {
        return config.identity().mayLoseWrites() || log.isUnderRepair();
    }

    /**
     * Takes the extent of a repair from the first AppendEntries request of each term. Its previous index is at least
     * the leader's match index for this replica. If the leader has already reset that, its commit index covers whatever
     * the lost acknowledgements helped to commit.
     */
    @HotPath
    void boundRepair(long prevLogIndex, long leaderCommit) {
        if (log.isUnderRepair() && leaderRepairTerm != term) {
            leaderRepairTerm = term;
            leaderRepairIndex = Math.max(prevLogIndex, leaderCommit);
        }
    }

    /** Completes the repair if all possibly acknowledged entries have been restored. */
    void maybeCompleteRepair() {
        if (log.isUnderRepair() && rules.isRepaired(commitIndex, repairTarget())) {
            stageHardState();
            log.markRepaired();
        }
    }

    /**
     * Returns the index that must commit before a repair ends, or {@link Long#MAX_VALUE} while it is unknown. The log
     * alone cannot tell, because a corrupt record may have held its last entries. A leader's commit index covers
     * earlier terms only once it has reached an entry of the leader's own (Raft paper, section 8).
     */
    private long repairTarget() {
        if (isOnlyVoter()) {
            // There is no leader to ask. A node does not start if it has lost records of such a group.
            return log.repairThrough();
        }
        boolean isBounded = leaderRepairTerm == term && log.termAt(commitIndex) == term;
        return isBounded ? Math.max(log.repairThrough(), leaderRepairIndex) : Long.MAX_VALUE;
    }

    private boolean isOnlyVoter() {
        return membership().incomingCount() == 1
                && !membership().isJoint()
                && membership().isVoter(config.nodeId());
    }

    /** Returns whether the leader lease is valid (Raft thesis, section 6.4.1). */
    boolean holdsLease(long nowNs) {
        return role == Role.LEADER
                && config.timing().leasePercent() > 0
                && (!leaseRevoked || rules.leaseSurvivesTransfer())
                && !isChangePending()
                && rules.isLeaseValid(
                        nowNs,
                        peers.quorumValue(ProgressField.LEASE, nowNs),
                        config.timing().leaseNs());
    }

    long lastTerm() {
        return log.termAt(log.lastIndex());
    }

    /** Returns whether this replica is the leader or has had contact with one within the minimum election timeout. */
    boolean isLeaderAlive(long nowNs) {
        // A hibernating follower would have been woken if the leader's node had failed.
        if (role == Role.LEADER || nowNs < withholdVotesUntilNs || isHibernating) {
            return true;
        }
        return leaderNodeId != RaftGroup.NO_NODE
                && nowNs - lastLeaderContactNs < config.timing().electionTimeoutNs();
    }

    /**
     * Restarts the election timer with a new random timeout (Raft paper, section 5.2). A replica with apply lag waits
     * longer, so that an up-to-date replica is likely to win.
     */
    void resetElectionTimer(long nowNs) {
        if (fastElection.isActive()) {
            electionDeadlineNs =
                    nowNs + fastElection.backoffNs() + Long.remainderUnsigned(nextRandom(), fastElection.backoffNs());
            return;
        }
        long timeoutNs = config.timing().electionTimeoutNs();
        long delayNs = applyLag.isApplyOverdue() ? timeoutNs : 0;
        electionDeadlineNs = nowNs + timeoutNs + delayNs + Long.remainderUnsigned(nextRandom(), timeoutNs);
    }

    /** Starts the election timer of a new replica. The only voter has no leader to wait for, and campaigns at once. */
    void startElectionTimer(long nowNs) {
        resetElectionTimer(nowNs);
        if (isOnlyVoter()) {
            electionDeadlineNs = nowNs;
        }
    }

    /** Schedules an immediate election, with a short delay if this replica has apply lag. */
    void startFastElection(long nowNs) {
        electionDeadlineNs = nowNs + fastElection.start(applyLag.isBehind());
    }

    /** Restores the normal election timeout once there is a leader or candidate. */
    void stopFastElection(long nowNs) {
        if (fastElection.isActive()) {
            fastElection.stop();
            resetElectionTimer(nowNs);
        }
    }

    /**
     * Initializes a new leader: resets the progress of all peers (Raft paper, figure 2) and appends a no-op entry
     * (section 8).
     */
    void initLeaderState(long nowNs) {
        for (int i = 0; i < peers.count(); i++) {
            peers.peer(i).reset(log.lastIndex(), config.timing().heartbeatIntervalNs(), nowNs);
        }
        reads.reset();
        uncommittedBytes = 0;
        transferTarget = RaftGroup.NO_NODE;
        leaseRevoked = false;
        termStartIndex = log.lastIndex() + 1;
        if (rules.startsTermWithNoOp()) {
            append(termStartIndex, term, EntryType.NO_OP.value(), EMPTY_PAYLOAD, 0, 0);
        }
    }

    /**
     * Extends the failure detection timers by the length of a process pause, during which no messages were sent or
     * read. Leases are not extended.
     */
    void onPaused(long pausedNs) {
        electionDeadlineNs += pausedNs;
        lastLeaderContactNs += pausedNs;
        for (int i = 0; i < peers.count(); i++) {
            peers.peer(i).recordContact(peers.peer(i).lastContactNs() + pausedNs);
        }
    }

    /**
     * Schedules an election after the leader's node has failed. A fixed delay lets the other followers detect the
     * failure, and random jitter spreads out the elections of the many affected groups.
     */
    void scheduleJitteredElection(long nowNs) {
        RaftTiming timing = config.timing();
        electionDeadlineNs =
                nowNs + timing.heartbeatIntervalNs() + Long.remainderUnsigned(nextRandom(), timing.electionTimeoutNs());
    }

    /** Stages term, vote and commit index. */
    void stageHardState() {
        log.hardState(term, votedFor, commitIndex);
        trace.hardStateStaged(term, votedFor, commitIndex);
        stagedCommitIndex = commitIndex;
    }

    /**
     * Stages the commit index if this batch already writes entries. The commit index is volatile state (Raft paper,
     * figure 2) and is persisted only as a recovery hint, so it never triggers a write by itself.
     */
    @HotPath
    void maybeStageCommitIndex() {
        long lastIndex = log.lastIndex();
        if (lastIndex != lastIndexAtBatchEnd && commitIndex > stagedCommitIndex) {
            stageHardState();
        }
        lastIndexAtBatchEnd = lastIndex;
    }

    /**
     * Commits the highest entry that is durable on a quorum, if it is from the current term (Raft paper, section
     * 5.4.2).
     *
     * @return whether the commit index advanced
     */
    @HotPath
    boolean advanceCommit() {
        long quorumIndex = peers.quorumValue(ProgressField.MATCH, rules.ownMatch(durableIndex, log.lastIndex()));
        if (quorumIndex <= commitIndex || !rules.mayCommitByCounting(log.termAt(quorumIndex), term)) {
            return false;
        }
        for (long index = Math.max(commitIndex, termStartIndex) + 1; index <= quorumIndex; index++) {
            uncommittedBytes -= RaftGroup.ENTRY_OVERHEAD_BYTES + log.payloadLengthAt(index);
        }
        commitIndex = quorumIndex;
        trace.committedTo(quorumIndex);
        return true;
    }

    /** SplitMix64 (Steele, Lea and Flood 2014). */
    private long nextRandom() {
        randomState += 0x9E3779B97F4A7C15L;
        return mix(randomState);
    }

    /** The finalizer of SplitMix64: a bijection in which each input bit affects every output bit. */
    static long mix(long value) {
        long z = value;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** Returns {@link #replicatedIndex}, which a leader first derives from the progress of its peers. */
    @HotPath
    long updateReplicatedIndex() {
        if (role == Role.LEADER) {
            long lowest = log.lastIndex();
            for (int i = 0; i < peers.count(); i++) {
                Progress peer = peers.peer(i);
                if (peer.state() != ProgressState.SNAPSHOT) {
                    // The match index is unknown after an election or a restart of the peer.
                    lowest = Math.min(lowest, peer.match() == 0 ? replicatedIndex : peer.match());
                }
            }
            replicatedIndex = lowest;
        }
        return replicatedIndex;
    }
}
