package io.grape.raft.core;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.IdentityExchangeDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.InstallSnapshotReplyDecoder;
import io.grape.codecs.sbe.ReadIndexRequestDecoder;
import io.grape.codecs.sbe.ReadIndexResponseDecoder;
import io.grape.codecs.sbe.TimeoutNowDecoder;
import io.grape.codecs.sbe.VoteReplyDecoder;
import io.grape.codecs.sbe.VoteRequestDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.liveness.HeartbeatAdapter;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.progress.ProgressField;
import io.grape.raft.core.quorum.VoteResult;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the term of each message, dispatches it to its handler, and performs all role transitions. Corresponds to
 * {@code Step} in etcd/raft; see the Raft paper, figure 2 ("Rules for Servers") and figure 4.
 *
 * <p>A higher term is adopted from a leader, from a candidate unless leader stickiness applies, or from a response
 * that the current role still expects. It is never adopted from a late response, which could make a follower vote
 * while its leader's lease is still valid.
 *
 * <p>Confined to the group's pipeline thread.
 */
final class MessageDispatcher {
    private final RaftState state;
    private final RaftPublisher publisher;
    private final RaftAdapter adapter = new RaftAdapter();
    private final MessageFilter filter;
    private final IdentityHandshake handshake;
    private final VoteRequestHandler voteRequests;
    private final Election election;
    private final AppendEntriesHandler appends;
    private final AppendReplyHandler appendReplies;
    private final Hibernation hibernation;
    private final HeartbeatHandler heartbeats;
    private final ReadIndexHandler leaderReads;
    private final FollowerReads followerReads;
    private final InstallSnapshotHandler snapshotReceiver;
    private final SnapshotSender snapshotSender;
    private final Replicator replicator;
    private final LeadershipTransfer transfer;
    private final MembershipChange membershipChange;

    MessageDispatcher(RaftState state, long nowNs) {
        this.state = state;
        publisher = new RaftPublisher(state);
        filter = new MessageFilter(state);
        handshake = new IdentityHandshake(state, publisher, nowNs);
        voteRequests = new VoteRequestHandler(state, publisher);
        election = new Election(state, publisher);
        appends = new AppendEntriesHandler(state, publisher, adapter);
        appendReplies = new AppendReplyHandler(state);
        hibernation = new Hibernation(state, nowNs);
        heartbeats = new HeartbeatHandler(state, hibernation);
        leaderReads = new ReadIndexHandler(state, publisher, hibernation);
        followerReads = new FollowerReads(state, publisher);
        snapshotReceiver = new InstallSnapshotHandler(state, publisher, adapter);
        snapshotSender = new SnapshotSender(state, publisher);
        replicator = new Replicator(state, publisher, snapshotSender, hibernation);
        transfer = new LeadershipTransfer(state, publisher);
        membershipChange = new MembershipChange(state);
    }

    @HotPath
    void step(DirectBuffer message, int offset, int length, long nowNs, RaftOutput out) {
        state.trace.received(message, offset, length);
        int templateId = adapter.wrap(message, offset, length);
        // A read wakes the leader, whose heartbeats then wake the followers.
        boolean isRead =
                templateId == ReadIndexRequestDecoder.TEMPLATE_ID || templateId == ReadIndexResponseDecoder.TEMPLATE_ID;
        boolean wasHibernating = !isRead && hibernation.wakeOnMessage(nowNs);
        switch (templateId) {
            case ReadIndexRequestDecoder.TEMPLATE_ID -> onReadIndexRequest(adapter.readIndexRequest, nowNs, out);
            case ReadIndexResponseDecoder.TEMPLATE_ID -> onReadIndexResponse(adapter.readIndexResponse, nowNs, out);
            case AppendEntriesDecoder.TEMPLATE_ID -> onAppendEntries(adapter.appendEntries, message, nowNs, out);
            case AppendReplyDecoder.TEMPLATE_ID -> onAppendReply(adapter.appendReply, nowNs, out);
            case VoteRequestDecoder.TEMPLATE_ID -> onVoteRequest(adapter.voteRequest, nowNs, out);
            case VoteReplyDecoder.TEMPLATE_ID -> onVoteReply(adapter.voteReply, nowNs, out);
            case TimeoutNowDecoder.TEMPLATE_ID -> onTimeoutNow(adapter.timeoutNow, nowNs, out);
            case InstallSnapshotDecoder.TEMPLATE_ID -> onInstallSnapshot(adapter.installSnapshot, message, nowNs, out);
            case InstallSnapshotReplyDecoder.TEMPLATE_ID -> onInstallReply(adapter.installReply, nowNs, out);
            case IdentityExchangeDecoder.TEMPLATE_ID -> onIdentityExchange(adapter.identityExchange, nowNs, out);
            default -> state.counters.malformed++;
        }
        if (wasHibernating) {
            hibernation.wakeLeader(nowNs, out);
        }
    }

    @HotPath
    private void onReadIndexRequest(ReadIndexRequestDecoder request, long nowNs, RaftOutput out) {
        if (filter.accept(request.groupId(), request.sourceNodeId(), request.storageId(), request.incarnation())) {
            leaderReads.onRequest(request, nowNs, out);
        }
    }

    @HotPath
    private void onReadIndexResponse(ReadIndexResponseDecoder reply, long nowNs, RaftOutput out) {
        if (filter.acceptFromLeader(reply.groupId(), reply.sourceNodeId(), reply.storageId(), reply.incarnation())) {
            followerReads.onResponse(reply, nowNs, out);
        }
    }

    @HotPath
    boolean addFollowerRead(long token, long nowNs) {
        return followerReads.add(token, nowNs);
    }

    /** Handles a handshake message, and steps down if it excludes the local replica. */
    private void onIdentityExchange(IdentityExchangeDecoder message, long nowNs, RaftOutput out) {
        if (handshake.onMessage(message, nowNs, out) && state.role != Role.FOLLOWER) {
            becomeFollower(state.term, RaftGroup.NO_NODE, RoleReason.EXCLUDED, nowNs, out);
        }
    }

    /** Processes this group's part of a coalesced heartbeat or response. */
    @HotPath
    void stepHeartbeat(HeartbeatAdapter heartbeat, long nowNs, RaftOutput out) {
        int source = heartbeat.sourceNodeId();
        state.trace.heartbeatReceived(
                heartbeat.isResponse(), source, heartbeat.term(), heartbeat.index(), heartbeat.indexTerm());
        if (heartbeat.isResponse()) {
            if (!filter.accept(heartbeat.groupId(), source, heartbeat.storageId(), heartbeat.incarnation())) {
                return;
            }
            boolean isCurrentTerm = state.rules.acceptsHeartbeatResponse(heartbeat.term(), state.term);
            Progress peer = acceptResponse(source, heartbeat.term(), isCurrentTerm, nowNs, out);
            if (peer != null) {
                heartbeats.onResponse(heartbeat, peer, nowNs);
            } else if (state.role == Role.FOLLOWER && heartbeat.term() == state.term) {
                // A leader's node sends a response only to report that the leader's pipeline has stalled.
                hibernation.onNodeLost(source, nowNs);
            }
            leaderReads.confirm(out);
        } else if (!filter.acceptFromLeader(
                heartbeat.groupId(), source, heartbeat.storageId(), heartbeat.incarnation())) {
            return;
        } else if (heartbeat.term() <= 0 || heartbeat.index() < 0 || heartbeat.indexTerm() < 0) {
            state.counters.malformed++;
        } else if (acceptLeaderMessage(source, heartbeat.term(), heartbeat.requestId(), nowNs, out)) {
            heartbeats.onHeartbeat(heartbeat, out);
        }
    }

    private void onVoteRequest(VoteRequestDecoder request, long nowNs, RaftOutput out) {
        if (!filter.acceptFromCandidate(request, voteRequests.hasNewerLog(request))) {
            return;
        }
        if (!state.incarnations.mayParticipate()) {
            state.counters.votesWithheld++;
            return;
        }
        if (request.preVoteRaw() == BooleanType.TRUE.value()) {
            if (state.rules.preVoteRaisesTerm() && request.term() > state.term) {
                becomeFollower(request.term(), RaftGroup.NO_NODE, RoleReason.NEWER_TERM, nowNs, out);
            }
            if (voteRequests.onPreVote(request, nowNs, out) && state.role == Role.PRE_CANDIDATE) {
                becomeFollower(state.term, RaftGroup.NO_NODE, RoleReason.ELECTION_LOST, nowNs, out);
            }
            return;
        }
        if (request.term() > state.term) {
            if (voteRequests.isSticky(request, nowNs)) {
                state.counters.ignoredVoteRequests++;
                return;
            }
            becomeFollower(request.term(), RaftGroup.NO_NODE, RoleReason.NEWER_TERM, nowNs, out);
        }
        voteRequests.onVote(request, nowNs, out);
    }

    private void onVoteReply(VoteReplyDecoder reply, long nowNs, RaftOutput out) {
        if (!filter.accept(reply.groupId(), reply.sourceNodeId(), reply.storageId(), reply.incarnation())) {
            return;
        }
        if (state.role != Role.PRE_CANDIDATE && state.role != Role.CANDIDATE) {
            state.counters.stale++;
            return;
        }
        boolean isGrantedPreVote =
                reply.preVoteRaw() == BooleanType.TRUE.value() && reply.grantedRaw() == BooleanType.TRUE.value();
        if (reply.term() > state.term && !isGrantedPreVote) {
            becomeFollower(reply.term(), RaftGroup.NO_NODE, RoleReason.NEWER_TERM, nowNs, out);
            return;
        }
        onVoteResult(election.onReply(reply), nowNs, out);
    }

    @HotPath
    private void onAppendEntries(AppendEntriesDecoder append, DirectBuffer message, long nowNs, RaftOutput out) {
        if (filter.acceptFromLeader(append.groupId(), append.sourceNodeId(), append.storageId(), append.incarnation())
                && acceptLeaderMessage(append.sourceNodeId(), append.term(), append.requestId(), nowNs, out)) {
            appends.onAppend(append, message, nowNs, out);
        }
    }

    private void onInstallSnapshot(InstallSnapshotDecoder chunk, DirectBuffer message, long nowNs, RaftOutput out) {
        if (filter.acceptFromLeader(chunk.groupId(), chunk.sourceNodeId(), chunk.storageId(), chunk.incarnation())
                && acceptLeaderMessage(chunk.sourceNodeId(), chunk.term(), chunk.requestId(), nowNs, out)) {
            snapshotReceiver.onChunk(chunk, message, nowNs, out);
        }
    }

    /**
     * Checks the term of a message from a leader. If it is valid, follows the sender, resets the election timer and
     * returns true.
     */
    @HotPath
    private boolean acceptLeaderMessage(int source, long term, long requestId, long nowNs, RaftOutput out) {
        if (term < state.term) {
            state.counters.stale++;
            publisher.staleTerm(out.sendNow(), source, requestId);
            return false;
        }
        if (term == state.term && state.role == Role.LEADER) {
            state.counters.foreign++;
            return false;
        }
        if (term > state.term || state.role != Role.FOLLOWER || state.leaderNodeId != source) {
            becomeFollower(term, source, RoleReason.LEADER_DISCOVERED, nowNs, out);
        }
        state.lastLeaderContactNs = nowNs;
        state.resetElectionTimer(nowNs);
        return true;
    }

    @HotPath
    private void onAppendReply(AppendReplyDecoder reply, long nowNs, RaftOutput out) {
        if (!filter.accept(reply.groupId(), reply.sourceNodeId(), reply.storageId(), reply.incarnation())) {
            return;
        }
        boolean isCurrentTerm = state.rules.acceptsResponse(reply.term(), state.term);
        Progress peer = acceptResponse(reply.sourceNodeId(), reply.term(), isCurrentTerm, nowNs, out);
        if (peer != null && handshake.detectLostEntries(reply, peer, out)) {
            return;
        }
        if (peer != null) {
            peer.onAppendReply();
        }
        if (peer != null && appendReplies.onReply(reply, peer, nowNs)) {
            onCommitAdvanced(nowNs);
        }
        leaderReads.confirm(out);
    }

    private void onInstallReply(InstallSnapshotReplyDecoder reply, long nowNs, RaftOutput out) {
        if (!filter.accept(reply.groupId(), reply.sourceNodeId(), reply.storageId(), reply.incarnation())) {
            return;
        }
        boolean isCurrentTerm = state.rules.acceptsResponse(reply.term(), state.term);
        Progress peer = acceptResponse(reply.sourceNodeId(), reply.term(), isCurrentTerm, nowNs, out);
        if (peer != null && snapshotSender.onReply(reply, peer, nowNs)) {
            onCommitAdvanced(nowNs);
        }
        leaderReads.confirm(out);
    }

    /**
     * Checks the term of a response to this leader, and returns the sender's progress. Returns null if the response
     * is stale or its higher term made the leader step down.
     */
    @HotPath
    private @Nullable Progress acceptResponse(
            int source, long term, boolean isCurrentTerm, long nowNs, RaftOutput out) {
        Progress peer = state.peers.find(source);
        if (state.role == Role.LEADER && term > state.term) {
            becomeFollower(term, RaftGroup.NO_NODE, RoleReason.NEWER_TERM, nowNs, out);
        } else if (state.role == Role.LEADER && peer != null && isCurrentTerm) {
            return peer;
        }
        state.counters.stale++;
        return null;
    }

    private void onTimeoutNow(TimeoutNowDecoder request, long nowNs, RaftOutput out) {
        if (!filter.acceptFromLeader(
                request.groupId(), request.sourceNodeId(), request.storageId(), request.incarnation())) {
            return;
        }
        boolean fromOurLeader = request.term() == state.term && request.sourceNodeId() == state.leaderNodeId;
        if (!fromOurLeader || state.role != Role.FOLLOWER || !state.mayCampaign()) {
            state.counters.stale++;
            return;
        }
        becomeCandidate(true, nowNs, out);
    }

    /** Wakes the leader to handle a request. */
    @HotPath
    void recordActivity(long nowNs) {
        hibernation.recordActivity(nowNs);
    }

    boolean onNodeLost(int nodeId, long nowNs) {
        return hibernation.onNodeLost(nodeId, nowNs);
    }

    boolean onNodeStopped(int nodeId, long nowNs, RaftOutput out) {
        boolean startsFastElection = state.role == Role.FOLLOWER
                && state.leaderNodeId == nodeId
                && nodeId != RaftGroup.NO_NODE
                && state.rules.allowsFastElection(state.config.timing().leasePercent() > 0);
        if (startsFastElection) {
            state.startFastElection(nowNs);
            becomeFollower(state.term, RaftGroup.NO_NODE, RoleReason.LEADER_STOPPED, nowNs, out);
        }
        return startsFastElection;
    }

    /** Runs expired timers, which may start an election or make a leader without a quorum step down. */
    @HotPath
    void tick(long nowNs, RaftOutput out) {
        handshake.tick(nowNs, out);
        if (state.isHibernating) {
            return;
        }
        if (state.role == Role.LEADER) {
            if (isQuorumLost(nowNs)) {
                becomeFollower(state.term, RaftGroup.NO_NODE, RoleReason.QUORUM_LOST, nowNs, out);
            }
        } else if (nowNs >= state.electionDeadlineNs) {
            startPreVote(nowNs, out);
        }
    }

    /** Returns the next time at which {@link #tick} and {@link #endOfBatch} must run even without new input. */
    @HotPath
    long nextDueNs() {
        return Math.min(Math.min(handshake.nextDueNs(), followerReads.nextDueNs()), roleDueNs());
    }

    private void startPreVote(long nowNs, RaftOutput out) {
        state.fastElection.onAttempt();
        state.resetElectionTimer(nowNs);
        // A new term would need another sync, so a disk slower than the timeout would prevent every election.
        if (state.mayCampaign() && !election.isAwaitingSync()) {
            transitionTo(Role.PRE_CANDIDATE, state.term, RaftGroup.NO_NODE, RoleReason.ELECTION_TIMEOUT, nowNs, out);
            onVoteResult(election.requestPreVotes(out), nowNs, out);
        }
    }

    private void onVoteResult(VoteResult result, long nowNs, RaftOutput out) {
        if (result == VoteResult.LOST) {
            becomeFollower(state.term, RaftGroup.NO_NODE, RoleReason.ELECTION_LOST, nowNs, out);
        } else if (result == VoteResult.WON && state.role == Role.CANDIDATE) {
            becomeLeader(nowNs, out);
        } else if (result == VoteResult.WON) {
            becomeCandidate(false, nowNs, out);
        }
    }

    private void becomeCandidate(boolean isTransfer, long nowNs, RaftOutput out) {
        state.counters.elections++;
        RoleReason reason = isTransfer ? RoleReason.TRANSFER : RoleReason.PRE_VOTE_WON;
        transitionTo(Role.CANDIDATE, state.term + 1, RaftGroup.NO_NODE, reason, nowNs, out);
        onVoteResult(election.requestVotes(isTransfer, out), nowNs, out);
    }

    private void becomeLeader(long nowNs, RaftOutput out) {
        transitionTo(Role.LEADER, state.term, state.config.nodeId(), RoleReason.ELECTION_WON, nowNs, out);
        state.initLeaderState(nowNs);
    }

    private void becomeFollower(long term, int leader, RoleReason reason, long nowNs, RaftOutput out) {
        transitionTo(Role.FOLLOWER, term, leader, reason, nowNs, out);
    }

    /**
     * Performs every role transition. A higher term resets the vote, and both are staged before any message can
     * depend on them.
     */
    private void transitionTo(Role role, long term, int leader, RoleReason reason, long nowNs, RaftOutput out) {
        assert term >= state.term : "term must not decrease";
        assert role != Role.LEADER || state.role == Role.CANDIDATE : "only a candidate can become leader";
        hibernation.wake(nowNs);
        if (term > state.term || leader != RaftGroup.NO_NODE) {
            state.stopFastElection(nowNs);
        }
        if (state.role == Role.LEADER && role != Role.LEADER) {
            leaderReads.failAll(out);
        }
        if (role != state.role) {
            // A higher term alone keeps a candidate's deadline, because messages from non-leaders must not postpone an
            // election.
            if (state.role == Role.LEADER || role != Role.FOLLOWER || reason == RoleReason.ELECTION_LOST) {
                state.resetElectionTimer(nowNs);
            }
        }
        state.trace.roleChanged(role, term, leader, reason);
        state.role = role;
        state.roleReason = reason;
        state.leaderNodeId = leader;
        if (term > state.term) {
            state.term = term;
            state.votedFor = role == Role.CANDIDATE ? state.config.nodeId() : RaftGroup.NO_NODE;
            state.stageHardState();
        }
    }

    @HotPath
    void onTermDurable(long term, long nowNs, RaftOutput out) {
        onVoteResult(election.onTermDurable(term), nowNs, out);
    }

    @HotPath
    void onDurable(long term, long index, long nowNs, RaftOutput out) {
        if (index <= state.durableIndex) {
            return;
        }
        if (!state.rules.acceptsDurableAck(state.log.termAt(index), term)) {
            state.counters.staleDurableAcks++;
            return;
        }
        state.durableIndex = Math.min(index, state.log.lastIndex());
        state.trace.durableTo(state.durableIndex);
        if (state.role == Role.LEADER && state.advanceCommit()) {
            onCommitAdvanced(nowNs);
            leaderReads.confirm(out);
        }
    }

    /** Ends a batch. A leader queues appends to its peers without waiting for its own log to be synced. */
    @HotPath
    void endOfBatch(long nowNs, RaftOutput out) {
        if (state.role == Role.LEADER) {
            membershipChange.bindStorageIds(nowNs);
            replicator.replicate(nowNs, out);
            leaderReads.confirm(out);
            if (state.hasResigned && state.transferTarget == RaftGroup.NO_NODE) {
                transfer.start(RaftGroup.NO_NODE, nowNs);
            }
            if (state.transferTarget != RaftGroup.NO_NODE) {
                transfer.advance(nowNs, out);
            }
            if (membershipChange.isRemoved()) {
                transfer.transferBeforeStepDown(nowNs, out);
                becomeFollower(state.term, RaftGroup.NO_NODE, RoleReason.REMOVED, nowNs, out);
            }
        }
        followerReads.endOfBatch(nowNs, out);
        state.incarnations.pruneRemovedMembers();
        state.maybeCompleteRepair();
        state.maybeStageCommitIndex();
    }

    void resign(long nowNs, RaftOutput out) {
        state.hasResigned = true;
        if (hibernation.wakeOnMessage(nowNs)) {
            hibernation.wakeLeader(nowNs, out);
        }
    }

    boolean startTransfer(int target, long nowNs) {
        return transfer.start(target, nowNs);
    }

    void forceTransfer() {
        transfer.force();
    }

    long startMembershipChange(Membership target, long nowNs) {
        return membershipChange.start(target, nowNs);
    }

    boolean isQuorumActive(Membership target, long nowNs) {
        recordActivity(nowNs);
        return membershipChange.isQuorumActive(target, nowNs);
    }

    boolean bootstrap(long nowNs) {
        return membershipChange.bootstrap(nowNs);
    }

    boolean isPromotable(int nodeId) {
        return membershipChange.isPromotable(nodeId);
    }

    private void onCommitAdvanced(long nowNs) {
        if (state.rules.mayRead(state.commitIndex, state.termStartIndex)) {
            state.reads.assignReadIndex(state.commitIndex);
        }
        if (state.rules.leavesJointConfiguration()) {
            membershipChange.leaveJoint(nowNs);
        }
    }

    /**
     * Returns whether the leader has had no response from a quorum for an election timeout (CheckQuorum; Raft thesis,
     * section 6.2).
     */
    @HotPath
    private boolean isQuorumLost(long nowNs) {
        long quorumContactNs = state.peers.quorumValue(ProgressField.CONTACT, nowNs);
        return nowNs - quorumContactNs > state.config.timing().electionTimeoutNs();
    }

    /**
     * Returns the next deadline: {@link Long#MIN_VALUE} for the next tick, or {@link Long#MAX_VALUE} if no timer is
     * running.
     */
    @HotPath
    private long roleDueNs() {
        if (state.isHibernating) {
            return Long.MAX_VALUE;
        }
        if (state.role != Role.LEADER) {
            return state.electionDeadlineNs;
        }
        if (state.transferTarget != RaftGroup.NO_NODE) {
            return Long.MIN_VALUE;
        }
        return Math.min(replicator.nextDueNs(), quorumLostNs());
    }

    @HotPath
    private long quorumLostNs() {
        long quorumContactNs = state.peers.count() == 0
                ? Long.MAX_VALUE
                : state.peers.quorumValue(ProgressField.CONTACT, Long.MAX_VALUE);
        // A leader that is the only voter never loses its quorum.
        return quorumContactNs == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : quorumContactNs + state.config.timing().electionTimeoutNs() + 1;
    }
}
