package io.grape.raft.core;

import io.grape.codecs.sbe.EntryType;
import io.grape.platform.HotPath;
import io.grape.raft.core.liveness.HeartbeatAdapter;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.read.ReadQueue;
import org.agrona.DirectBuffer;

/**
 * One replica of a Raft group, and the entry point to the Raft core (Raft paper, figures 2 and 4).
 *
 * <p>The caller passes in messages, ticks and proposals in batches, and ends each batch with {@link #endOfBatch}. It
 * then sends the {@code sendNow} messages, syncs the staged log writes, sends the {@code sendOnceDurable} messages
 * and calls {@link #onDurable} and {@link #onTermDurable}.
 *
 * <p>The replica is deterministic: the same inputs produce the same outputs. All methods must be called on the
 * group's pipeline thread. They never block, and do not allocate in steady state.
 */
public final class RaftGroup {
    /** Null node id, used when no vote has been cast or no leader is known. */
    public static final int NO_NODE = -1;

    /** Returned by {@link #propose} if this replica is not the leader; {@link #leaderNodeId()} gives a hint. */
    public static final long NOT_LEADER = -1;

    /** Returned by {@link #propose} if the limit on uncommitted bytes is reached. Retry later. */
    public static final long BACK_PRESSURE = -2;

    /** Returned by {@link #propose} if the leader is transferring leadership. Retry shortly. */
    public static final long NOT_READY = -3;

    /** Returned by {@link #propose} if the payload exceeds the maximum append size. */
    public static final long TOO_LARGE = -4;

    /** Bytes counted against the uncommitted limit for each entry, in addition to its payload. */
    static final int ENTRY_OVERHEAD_BYTES = 64;

    /** Returned by {@link #changeMembership} if a new voter has not caught up as a learner. */
    public static final long NOT_CAUGHT_UP = -5;

    /** Returned by {@link #leaseReadIndex} if there is no valid lease. Use {@link #readIndex} instead. */
    public static final long NO_LEASE = -6;

    /** Returned by {@link #changeMembership} if the configuration index differs from the expected one. */
    public static final long CONFIGURATION_CHANGED = -7;

    private final RaftState state;
    private final MessageDispatcher dispatcher;

    /**
     * Creates a replica.
     *
     * @param log recovered log, which must be fully durable and start no later than the entry after the snapshot
     * @param snapshots this group's snapshot store
     * @param recovered hard state recovered with the log
     * @param nowNs current monotonic time in nanoseconds
     * @param trace event listener; must not be shared with other replicas
     * @throws IllegalArgumentException if the hard state is inconsistent with the log, or there is a gap between the
     *     snapshot and the log
     */
    public RaftGroup(
            RaftConfig config, RaftLog log, SnapshotStore snapshots, HardState recovered, long nowNs, RaftTrace trace) {
        this(config, log, snapshots, recovered, nowNs, trace, RaftRules.PAPER);
    }

    RaftGroup(
            RaftConfig config,
            RaftLog log,
            SnapshotStore snapshots,
            HardState recovered,
            long nowNs,
            RaftTrace trace,
            RaftRules rules) {
        state = new RaftState(config, log, snapshots, rules, recovered, nowNs, trace);
        dispatcher = new MessageDispatcher(state, nowNs);
        state.startElectionTimer(nowNs);
        trace.started(state.term, state.votedFor, state.commitIndex, log.lastIndex(), state.lastTerm());
    }

    /**
     * Processes one Raft message. Malformed, misaddressed and stale messages are counted and dropped.
     *
     * @param message encoded message including its header; not retained after this call
     */
    @HotPath
    public void step(DirectBuffer message, int offset, int length, long nowNs, RaftOutput out) {
        dispatcher.step(message, offset, length, nowNs, out);
    }

    /**
     * Processes this group's part of a coalesced heartbeat or response. Misaddressed and stale heartbeats are counted
     * and dropped.
     *
     * @param heartbeat adapter positioned at this group's element; not retained after this call
     */
    @HotPath
    public void step(HeartbeatAdapter heartbeat, long nowNs, RaftOutput out) {
        dispatcher.stepHeartbeat(heartbeat, nowNs, out);
    }

    /**
     * Runs expired timers, which may start an election or make a leader without a quorum step down. Must be followed
     * by {@link #endOfBatch}.
     */
    @HotPath
    public void tick(long nowNs, RaftOutput out) {
        dispatcher.tick(nowNs, out);
    }

    /**
     * Appends an entry to the leader's log. Replication starts at the end of the batch.
     *
     * @param entryType SBE value of {@code EntryType}; use {@link #changeMembership} for configuration entries
     * @return the entry's index, or {@link #NOT_LEADER}, {@link #BACK_PRESSURE}, {@link #NOT_READY} or
     *     {@link #TOO_LARGE}
     */
    @HotPath
    public long propose(short entryType, DirectBuffer payload, int offset, int length, long nowNs, RaftOutput out) {
        if (state.role != Role.LEADER) {
            return NOT_LEADER;
        }
        if (state.transferTarget != NO_NODE || state.hasResigned) {
            return NOT_READY;
        }
        assert entryType != EntryType.CONFIGURATION.value()
                : "configuration entries must be proposed through changeMembership";
        RaftLimits limits = state.config.limits();
        if (length > limits.maxEntryBytes()) {
            return TOO_LARGE;
        }
        long cost = (long) length + ENTRY_OVERHEAD_BYTES;
        if (state.rules.exceedsUncommitted(state.uncommittedBytes, cost, limits.maxUncommittedBytes())) {
            return BACK_PRESSURE;
        }
        dispatcher.recordActivity(nowNs);
        long index = state.log.lastIndex() + 1;
        state.append(index, state.term, entryType, payload, offset, length);
        state.uncommittedBytes += cost;
        return index;
    }

    /**
     * Reports that the given entry and all writes staged before it are durable.
     *
     * @param term the entry's term; the call is ignored if the entry has since been overwritten
     */
    @HotPath
    public void onDurable(long term, long index, long nowNs, RaftOutput out) {
        dispatcher.onDurable(term, index, nowNs, out);
    }

    /**
     * Reports that the hard state is durable as of the end of a batch. A candidate needs this to count its own vote.
     *
     * @param term the value of {@link #term()} at the end of that batch
     */
    @HotPath
    public void onTermDurable(long term, long nowNs, RaftOutput out) {
        dispatcher.onTermDurable(term, nowNs, out);
    }

    /**
     * Starts a ReadIndex request for a linearizable read. The result is reported with the token in
     * {@code out.reads()}.
     *
     * @return false if this replica is not the leader or too many reads are pending, in which case no result is
     *     reported
     */
    @HotPath
    public boolean readIndex(long token, long nowNs, RaftOutput out) {
        if (state.role != Role.LEADER) {
            return false;
        }
        dispatcher.recordActivity(nowNs);
        boolean mayRead = state.rules.mayRead(state.commitIndex, state.termStartIndex);
        return state.reads.add(token, mayRead ? state.commitIndex : ReadQueue.UNASSIGNED_INDEX);
    }

    /**
     * Like {@link #readIndex}, but on a follower, which asks its leader for the index. Every member must support
     * {@code ReadIndexRequest}, and a replica that is reopened within one incarnation must have a new seed.
     *
     * @return false if this replica is not an intact voter that follows a leader, or too many reads are pending
     */
    @HotPath
    public boolean followerReadIndex(long token, long nowNs) {
        return dispatcher.addFollowerRead(token, nowNs);
    }

    /**
     * Returns the read index for a lease-based linearizable read, or {@link #NO_LEASE}. The caller must wait until
     * the index is applied, perform the read, and then check {@link #holdsLease} with a fresh timestamp, because the
     * process may have been paused.
     */
    @HotPath
    public long leaseReadIndex(long nowNs) {
        boolean mayRead = state.rules.mayRead(state.commitIndex, state.termStartIndex);
        return mayRead && state.holdsLease(nowNs) ? state.commitIndex : NO_LEASE;
    }

    /**
     * Returns the read index if this replica is the only voter, and otherwise {@link #NO_LEASE}. No other leader can be
     * elected until this replica has sent a new membership and processed a response to it, so the index needs neither a
     * confirmation nor a clock. It may be used on any thread, provided that it is published after every batch.
     */
    @HotPath
    public long soleVoterReadIndex() {
        boolean isSoleVoter = state.role == Role.LEADER
                && !state.isChangePending()
                && state.membership().incomingCount() == 1
                && isVoter();
        return isSoleVoter && state.rules.mayRead(state.commitIndex, state.termStartIndex)
                ? state.commitIndex
                : NO_LEASE;
    }

    /**
     * Returns whether the leader lease is valid, meaning that no other leader can have been elected (Raft thesis,
     * section 6.4.1).
     */
    @HotPath
    public boolean holdsLease(long nowNs) {
        return state.holdsLease(nowNs);
    }

    /**
     * Starts a leadership transfer, for example before a clean shutdown (Raft thesis, section 3.10). Proposals fail
     * with {@link #NOT_READY} until the transfer completes or an election timeout elapses.
     *
     * @param target a voter, or {@link #NO_NODE} to select the most up-to-date voter
     * @return false if this replica is not the leader or the target is not another voter
     */
    public boolean transferLeadership(int target, long nowNs) {
        if (state.role != Role.LEADER) {
            return false;
        }
        dispatcher.recordActivity(nowNs);
        return dispatcher.startTransfer(target, nowNs);
    }

    /**
     * Like {@link #transferLeadership}, for a leader that may be unable to send its log. The target campaigns after half an
     * election timeout even if it has not caught up, which can discard uncommitted entries.
     */
    public boolean yieldLeadership(int target, long nowNs) {
        boolean isStarted = transferLeadership(target, nowNs);
        if (isStarted) {
            dispatcher.forceTransfer();
        }
        return isStarted;
    }

    /**
     * Gives up leadership until the replica is reopened, because the state machine has failed. The log is intact, so the
     * replica still votes and stores entries. It campaigns only if it is the only voter, and reports itself as behind so
     * that no leader selects it. A leader rejects proposals and transfers leadership instead of stepping down, because it may have the only
     * complete log.
     *
     * <p>The log can no longer be compacted, so the replica stops storing entries after four times
     * {@link RaftLimits#maxUncommittedBytes}.
     */
    public void resign(long nowNs, RaftOutput out) {
        dispatcher.resign(nowNs, out);
    }

    /**
     * Reports the applied index and whether the state machine has warmed up. The group uses this to avoid choosing a
     * lagging replica as leader.
     */
    @HotPath
    public void onApplied(long index, boolean isWarm, long nowNs) {
        boolean isReady = isWarm && !state.hasResigned && state.leaderNodeId != NO_NODE;
        state.applyLag.update(index, state.commitIndex, isReady, nowNs);
    }

    /**
     * Reports that the process has just resumed from a pause. The pause does not count towards failure detection
     * timeouts.
     */
    public void onPaused(long pausedNs) {
        state.onPaused(pausedNs);
    }

    /**
     * Returns whether this replica is the leader and could transfer leadership to the node within a round trip. The node must be
     * an active voter with every committed entry and no apply lag. Under steady writes, no follower ever has the entire log.
     */
    public boolean isReadyForTransfer(int nodeId, long nowNs) {
        Progress peer = state.role == Role.LEADER ? state.peers.find(nodeId) : null;
        return peer != null
                && state.membership().isIncoming(nodeId)
                && isRecentlyActive(nodeId, state.config.timing().electionTimeoutNs(), nowNs)
                && peer.match() >= commitIndex()
                && !peer.isBehind();
    }

    /**
     * Returns whether this replica is the leader and the member responded within the given time. All peers of a
     * hibernating leader count as active, because a node failure would have woken it.
     */
    public boolean isRecentlyActive(int nodeId, long withinNs, long nowNs) {
        Progress peer = state.role == Role.LEADER ? state.peers.find(nodeId) : null;
        return peer != null && (state.isHibernating || nowNs - peer.lastContactNs() <= withinNs);
    }

    /**
     * Returns whether this replica is the leader and a member has returned with new storage: another storage id responds
     * in its name, and its own has been silent for an election timeout.
     */
    public boolean hasLostStorage(int nodeId, long nowNs) {
        Progress peer = state.role == Role.LEADER ? state.peers.find(nodeId) : null;
        return peer != null
                && peer.hasOtherStorage()
                && !isRecentlyActive(nodeId, state.config.timing().electionTimeoutNs(), nowNs);
    }

    /** Returns the highest index that a peer has acknowledged to this leader, or 0 if unknown. */
    public long matchIndex(int nodeId) {
        Progress peer = state.role == Role.LEADER ? state.peers.find(nodeId) : null;
        return peer == null ? 0 : peer.match();
    }

    /** Returns whether this replica is the leader and a leadership transfer is in progress. */
    @HotPath
    public boolean isTransferring() {
        return state.role == Role.LEADER && state.transferTarget != NO_NODE;
    }

    /**
     * Starts a membership change (Raft paper, section 6). A change of voters passes through a joint configuration,
     * which is left automatically. The change is complete when {@link #membership()} equals the target and its entry
     * is committed.
     *
     * @param target desired non-joint membership; every new voter must be a learner that has caught up
     * @return index of the change's first entry, or {@link #NOT_LEADER}, {@link #NOT_READY} (another change is in
     *     progress, or no entry of this term is committed yet) or {@link #NOT_CAUGHT_UP}
     * @throws IllegalArgumentException if the target has no voters or is joint
     */
    public long changeMembership(Membership target, long nowNs) {
        if (target.incomingCount() == 0 || target.isJoint()) {
            throw new IllegalArgumentException(
                    "target membership must have at least one voter and must not be joint: " + target);
        }
        if (state.role != Role.LEADER) {
            return NOT_LEADER;
        }
        if (state.transferTarget != NO_NODE) {
            return NOT_READY;
        }
        dispatcher.recordActivity(nowNs);
        return dispatcher.startMembershipChange(target, nowNs);
    }

    /**
     * Starts a membership change only if the configuration is unchanged and a majority of the target's voters is
     * active.
     *
     * @param expectedConfigurationIndex the {@link #configurationIndex()} on which the caller based the change
     * @return {@link #CONFIGURATION_CHANGED}, {@link #NOT_READY} if no such majority is active, or the result of
     *     {@link #changeMembership(Membership, long)}
     * @throws IllegalArgumentException if the target has no voters or is joint
     */
    public long changeMembership(Membership target, long expectedConfigurationIndex, long nowNs) {
        boolean isLeader = state.role == Role.LEADER;
        if (isLeader && configurationIndex() != expectedConfigurationIndex) {
            return CONFIGURATION_CHANGED;
        }
        return isLeader && !dispatcher.isQuorumActive(target, nowNs) ? NOT_READY : changeMembership(target, nowNs);
    }

    /**
     * Makes this replica the only voter of a new group. Must be called on only one node. Returns false if the replica
     * already has entries, a snapshot or members.
     */
    public boolean bootstrap(long nowNs) {
        return dispatcher.bootstrap(nowNs);
    }

    /** Returns the log index of the current configuration, which serves as its version. */
    public long configurationIndex() {
        return state.history.currentIndex();
    }

    /**
     * Returns whether the log may hold a configuration that adds this replica again after its removal.
     *
     * @param removalIndex a committed index at which the group's membership excludes this node
     */
    public boolean mayBeMemberAfter(long removalIndex) {
        int nodeId = state.config.nodeId();
        // A log that differs from the committed one at that index has no later entry that can commit.
        boolean hasDiverged = state.commitIndex < removalIndex
                && state.history.at(removalIndex).isMember(nodeId);
        return configurationIndex() > removalIndex
                && !hasDiverged
                && (state.isChangePending() || membership().isMember(nodeId));
    }

    /** Returns whether the current configuration is joint or uncommitted, which blocks further changes. */
    public boolean isMembershipChanging() {
        return state.isChangePending();
    }

    /** Returns whether this replica is the leader and the node is a voter or a learner that is ready for promotion. */
    public boolean isPromotable(int nodeId) {
        return state.role == Role.LEADER && dispatcher.isPromotable(nodeId);
    }

    /**
     * Discards log entries up to and including {@code index}.
     *
     * @return false if the entries are uncommitted, not covered by a durable snapshot, or needed by a peer that is
     *     receiving a snapshot
     */
    public boolean compactTo(long index, long nowNs) {
        if (index > state.snapshots.index()
                || index > state.commitIndex
                || !state.rules.mayCompact(index, streamedSnapshotIndex(nowNs))) {
            return false;
        }
        state.log.compactTo(index, state.log.termAt(index));
        state.history.compactedTo(index);
        state.trace.compactedTo(index);
        return true;
    }

    /**
     * Returns the index of the oldest snapshot being sent to an active peer, or {@link Long#MAX_VALUE} if there is
     * none. The caller must retain that snapshot and all later entries; otherwise the peer would immediately need
     * another snapshot.
     */
    public long streamedSnapshotIndex(long nowNs) {
        return state.role == Role.LEADER
                ? state.peers.oldestSnapshotIndex(nowNs - state.config.timing().electionTimeoutNs())
                : Long.MAX_VALUE;
    }

    /**
     * Returns the last entry of the member that lags most and needs no snapshot, or 0 if that is unknown. Followers learn it
     * from the leader's appends. It is a hint for log retention, on which safety does not depend.
     */
    public long replicatedIndex() {
        return state.peers.count() == 0 ? state.log.lastIndex() : state.updateReplicatedIndex();
    }

    /** Ends a batch. A leader queues appends to its peers without waiting for its own log to be synced. */
    @HotPath
    public void endOfBatch(long nowNs, RaftOutput out) {
        dispatcher.endOfBatch(nowNs, out);
    }

    /**
     * Returns the next timer deadline, at which {@link #tick} and {@link #endOfBatch} must be called even without
     * input. {@link Long#MIN_VALUE} means the next tick and {@link Long#MAX_VALUE} means never. Any other call may
     * change the deadline.
     */
    @HotPath
    public long nextDueNs() {
        return dispatcher.nextDueNs();
    }

    /**
     * Reports that a node has restarted or has been unreachable for an election timeout, as detected by
     * {@link io.grape.raft.core.liveness.NodeLiveness}. Must be called if hibernation is enabled
     * ({@link RaftTiming#hibernateAfterNs}).
     *
     * @return whether the replica woke from hibernation, which changes {@link #nextDueNs()}
     */
    public boolean onNodeLost(int nodeId, long nowNs) {
        return dispatcher.onNodeLost(nodeId, nowNs);
    }

    /**
     * Reports that a node's process appears to have stopped, so that its followers can campaign before the election
     * timeout. False positives are safe. Ignored if leases are enabled.
     *
     * @return whether the node was the leader and a fast election was scheduled, which changes {@link #nextDueNs()}
     */
    public boolean onNodeStopped(int nodeId, long nowNs, RaftOutput out) {
        return dispatcher.onNodeStopped(nodeId, nowNs, out);
    }

    /**
     * Returns whether this replica is hibernating, with its timers stopped and failure detection left to node-level
     * heartbeats.
     */
    @HotPath
    public boolean isHibernating() {
        return state.isHibernating;
    }

    /**
     * Returns whether this replica's storage counts as that of a member. False until it has joined the group, while
     * it is under repair, and after it was wiped or rolled back.
     */
    public boolean isParticipating() {
        return state.incarnations.mayParticipate();
    }

    /** Returns whether this replica is a voter in the latest membership. */
    public boolean isVoter() {
        return state.membership().isVoter(state.config.nodeId());
    }

    /** Returns the current role. */
    public Role role() {
        return state.role;
    }

    /** Returns the reason for the last role transition. */
    public RoleReason roleReason() {
        return state.roleReason;
    }

    /** Returns the current term. */
    public long term() {
        return state.term;
    }

    /** Returns the leader of the current term, or {@link #NO_NODE}. */
    public int leaderNodeId() {
        return state.leaderNodeId;
    }

    /** Returns the node voted for in the current term, or {@link #NO_NODE}. */
    public int votedFor() {
        return state.votedFor;
    }

    /** Returns the highest index known to be committed. */
    public long commitIndex() {
        return state.commitIndex;
    }

    /** Returns the last index of the log, staged entries included. */
    public long lastIndex() {
        return state.log.lastIndex();
    }

    /** Returns the highest index known to be durable locally. */
    public long durableIndex() {
        return state.durableIndex;
    }

    /** Returns the index of the first entry of the current term. Valid only on the leader. */
    public long termStartIndex() {
        return state.termStartIndex;
    }

    /** Returns the current membership, which may be uncommitted. */
    public Membership membership() {
        return state.membership();
    }

    /** Returns the membership as of the commit index, which cannot be rolled back. */
    public Membership committedMembership() {
        return state.history.at(state.commitIndex);
    }

    /** Returns the configuration that the replica was built with. */
    public RaftConfig config() {
        return state.config;
    }

    /** Returns the counters. */
    public RaftCounters counters() {
        return state.counters;
    }

    RaftState state() {
        return state;
    }
}
