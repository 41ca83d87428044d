package io.grape.raft.core;

import io.grape.codecs.sbe.HeartbeatState;
import io.grape.platform.HotPath;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.progress.ProgressState;

/**
 * Stops the heartbeats and election timers of an idle group, so that idle cost does not grow with the number of
 * groups.
 *
 * <p>The leader requests hibernation once its entire log is committed and durable on every peer. A follower with an
 * identical log stops its election timer and relies on node-level heartbeats, which all groups share. When every peer
 * has agreed, the leader stops its per-group heartbeats.
 *
 * <p>A replica wakes on a proposal, a read, a message, or the failure or restart of a node. A replica that misses the
 * request stays awake and may start a pre-vote. This wakes the other replicas, which do not grant it while the
 * leader's node is alive.
 *
 * <p>Hibernation cannot cause stale reads: the lease expires because it is not renewed, and ReadIndex always contacts
 * a quorum.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
final class Hibernation {
    private final RaftState state;
    private long lastActivityNs;

    /** Whether a hibernation request has been sent since the last activity. */
    private boolean hibernationRequested;

    Hibernation(RaftState state, long nowNs) {
        this.state = state;
        this.lastActivityNs = nowNs;
    }

    /** Wakes the replica and restarts the idle timeout. */
    @HotPath
    void recordActivity(long nowNs) {
        lastActivityNs = nowNs;
        if (state.isHibernating || hibernationRequested) {
            wake(nowNs);
        }
    }

    /** Wakes the replica for an incoming message, and returns whether it was a hibernating follower. */
    @HotPath
    boolean wakeOnMessage(long nowNs) {
        boolean wasHibernating = state.isHibernating && state.role == Role.FOLLOWER;
        recordActivity(nowNs);
        if (wasHibernating) {
            // The leader's node was reachable within the last election timeout. Give the leader a full timeout to make
            // contact.
            long assumedContactNs = nowNs - state.config.timing().electionTimeoutNs() / 2;
            state.lastLeaderContactNs = Math.max(state.lastLeaderContactNs, assumedContactNs);
            state.resetElectionTimer(nowNs);
        }
        return wasHibernating;
    }

    /** Wakes the leader after this follower has woken, unless the leader itself sent the message that woke it. */
    void wakeLeader(long nowNs, RaftOutput out) {
        if (state.role == Role.FOLLOWER
                && state.leaderNodeId != RaftGroup.NO_NODE
                && state.lastLeaderContactNs != nowNs) {
            state.trace.heartbeatSent(true, state.leaderNodeId, state.term, 0, 0);
            out.heartbeatResponses()
                    .add(
                            state.leaderNodeId,
                            state.config.groupId(),
                            state.term,
                            0,
                            0,
                            0,
                            0,
                            HeartbeatState.WOKEN.value());
        }
    }

    /**
     * Ends hibernation and cancels pending hibernation requests. A woken leader gives its peers a full election
     * timeout to respond.
     */
    void wake(long nowNs) {
        boolean wasHibernating = state.isHibernating;
        state.isHibernating = false;
        hibernationRequested = false;
        for (int i = 0; i < state.peers.count(); i++) {
            Progress peer = state.peers.peer(i);
            peer.resetHibernation();
            if (wasHibernating && state.role == Role.LEADER) {
                peer.recordContact(nowNs);
            }
        }
    }

    /** Returns the state to send in the leader's next heartbeat to the peer, and records any hibernation request. */
    @HotPath
    short heartbeatStateFor(Progress peer, long requestId, long nowNs) {
        if (!canHibernate(nowNs)) {
            return HeartbeatState.AWAKE.value();
        }
        hibernationRequested = true;
        peer.sentHibernationRequest(requestId);
        return HeartbeatState.HIBERNATING.value();
    }

    @HotPath
    private boolean canHibernate(long nowNs) {
        long idleTimeoutNs = state.config.timing().hibernateAfterNs();
        if (idleTimeoutNs == 0
                || nowNs - lastActivityNs < idleTimeoutNs
                || !isQuiescent()
                || state.commitIndex < state.termStartIndex
                || state.reads.count() > 0
                || state.transferTarget != RaftGroup.NO_NODE) {
            return false;
        }
        for (int i = 0; i < state.peers.count(); i++) {
            Progress peer = state.peers.peer(i);
            if (peer.state() != ProgressState.REPLICATE
                    || peer.match() != state.log.lastIndex()
                    || !peer.mayCoalesce()) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the entire log is durable and committed, with no membership change in progress. */
    @HotPath
    private boolean isQuiescent() {
        long lastIndex = state.log.lastIndex();
        return state.commitIndex == lastIndex && state.durableIndex == lastIndex && !state.isChangePending();
    }

    /** Handles the state reported in a heartbeat response on the leader. */
    @HotPath
    void onResponse(short heartbeatState, long requestId, Progress peer, long nowNs) {
        if (heartbeatState == HeartbeatState.WOKEN.value()) {
            recordActivity(nowNs);
        } else if (heartbeatState == HeartbeatState.HIBERNATING.value()
                && peer.onHibernationAck(requestId)
                && canHibernate(nowNs)) {
            state.isHibernating = allPeersHibernating();
        }
    }

    @HotPath
    private boolean allPeersHibernating() {
        for (int i = 0; i < state.peers.count(); i++) {
            if (!state.peers.peer(i).isHibernating()) {
                return false;
            }
        }
        return true;
    }

    /** Handles the state requested in the leader's heartbeat, and returns the state to report in the response. */
    @HotPath
    short onHeartbeat(short heartbeatState, long index) {
        if (state.applyLag.isBehind()) {
            state.isHibernating = false;
            return HeartbeatState.BEHIND.value();
        }
        boolean hibernate =
                heartbeatState == HeartbeatState.HIBERNATING.value() && index == state.log.lastIndex() && isQuiescent();
        state.isHibernating = hibernate;
        return hibernate ? HeartbeatState.HIBERNATING.value() : HeartbeatState.AWAKE.value();
    }

    /**
     * Handles the failure or restart of a node.
     *
     * @return whether this replica woke from hibernation
     */
    boolean onNodeLost(int nodeId, long nowNs) {
        if (!state.isHibernating || !state.rules.wakesOnNodeLoss()) {
            return false;
        }
        if (state.role == Role.LEADER) {
            if (state.peers.find(nodeId) == null) {
                return false;
            }
            lastActivityNs = nowNs;
            wake(nowNs);
            return true;
        }
        if (state.leaderNodeId != nodeId) {
            return false;
        }
        wake(nowNs);
        state.scheduleJitteredElection(nowNs);
        return true;
    }
}
