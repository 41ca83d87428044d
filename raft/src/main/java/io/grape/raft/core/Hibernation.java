package io.grape.raft.core;

import io.grape.codecs.sbe.BeatState;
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
    private long activeNs;

    /** Whether a hibernation request has been sent since the last activity. */
    private boolean asked;

    Hibernation(RaftState state, long nowNs) {
        this.state = state;
        this.activeNs = nowNs;
    }

    /** Wakes the replica and restarts the idle timeout. */
    @HotPath
    void stir(long nowNs) {
        activeNs = nowNs;
        if (state.isResting || asked) {
            end(nowNs);
        }
    }

    /** Wakes the replica for an incoming message, and returns whether it was a hibernating follower. */
    @HotPath
    boolean wakes(long nowNs) {
        boolean rested = state.isResting && state.role == Role.FOLLOWER;
        stir(nowNs);
        if (rested) {
            // The leader's node was reachable within the last election timeout. Give the leader a full timeout to make
            // contact.
            long assumedNs = nowNs - state.config.timing().electionTimeoutNs() / 2;
            state.lastLeaderContactNs = Math.max(state.lastLeaderContactNs, assumedNs);
            state.resetElectionTimer(nowNs);
        }
        return rested;
    }

    /** Wakes the leader after this follower has woken, unless the leader itself sent the message that woke it. */
    void callLeader(long nowNs, RaftOutput out) {
        if (state.role == Role.FOLLOWER
                && state.leaderNodeId != RaftGroup.NO_NODE
                && state.lastLeaderContactNs != nowNs) {
            state.trace.beatSent(true, state.leaderNodeId, state.term, 0, 0);
            out.answers()
                    .add(state.leaderNodeId, state.config.groupId(), state.term, 0, 0, 0, 0, BeatState.WOKEN.value());
        }
    }

    /**
     * Ends hibernation and cancels pending hibernation requests. A woken leader gives its peers a full election
     * timeout to respond.
     */
    void end(long nowNs) {
        boolean rested = state.isResting;
        state.isResting = false;
        asked = false;
        for (int i = 0; i < state.peers.count(); i++) {
            Progress peer = state.peers.peer(i);
            peer.forgetRest();
            if (rested && state.role == Role.LEADER) {
                peer.contacted(nowNs);
            }
        }
    }

    /** Returns the state to send in the leader's next heartbeat to the peer, and records any hibernation request. */
    @HotPath
    short stateFor(Progress peer, long requestId, long nowNs) {
        if (!mayRest(nowNs)) {
            return BeatState.AWAKE.value();
        }
        asked = true;
        peer.askedToRest(requestId);
        return BeatState.HIBERNATING.value();
    }

    @HotPath
    private boolean mayRest(long nowNs) {
        long afterNs = state.config.timing().hibernateAfterNs();
        if (afterNs == 0
                || nowNs - activeNs < afterNs
                || !isSettled()
                || state.commitIndex < state.termStartIndex
                || state.reads.count() > 0
                || state.transferTarget != RaftGroup.NO_NODE) {
            return false;
        }
        for (int i = 0; i < state.peers.count(); i++) {
            Progress peer = state.peers.peer(i);
            if (peer.state() != ProgressState.REPLICATE
                    || peer.match() != state.log.lastIndex()
                    || !peer.takesFrames()) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the entire log is durable and committed, with no membership change in progress. */
    @HotPath
    private boolean isSettled() {
        long lastIndex = state.log.lastIndex();
        return state.commitIndex == lastIndex && state.durableIndex == lastIndex && !state.isChangePending();
    }

    /** Handles the state reported in a heartbeat response on the leader. */
    @HotPath
    void onAnswer(short beatState, long requestId, Progress peer, long nowNs) {
        if (beatState == BeatState.WOKEN.value()) {
            stir(nowNs);
        } else if (beatState == BeatState.HIBERNATING.value() && peer.answersRest(requestId) && mayRest(nowNs)) {
            state.isResting = allRest();
        }
    }

    @HotPath
    private boolean allRest() {
        for (int i = 0; i < state.peers.count(); i++) {
            if (!state.peers.peer(i).isResting()) {
                return false;
            }
        }
        return true;
    }

    /** Handles the state requested in the leader's heartbeat, and returns the state to report in the response. */
    @HotPath
    short onHeartbeat(short beatState, long index) {
        if (state.pace.isBehind()) {
            state.isResting = false;
            return BeatState.BEHIND.value();
        }
        boolean rests = beatState == BeatState.HIBERNATING.value() && index == state.log.lastIndex() && isSettled();
        state.isResting = rests;
        return rests ? BeatState.HIBERNATING.value() : BeatState.AWAKE.value();
    }

    /**
     * Handles the failure or restart of a node.
     *
     * @return whether this replica woke from hibernation
     */
    boolean onNodeGone(int nodeId, long nowNs) {
        if (!state.isResting || !state.rules.heedsLostNode()) {
            return false;
        }
        if (state.role == Role.LEADER) {
            if (state.peers.find(nodeId) == null) {
                return false;
            }
            activeNs = nowNs;
            end(nowNs);
            return true;
        }
        if (state.leaderNodeId != nodeId) {
            return false;
        }
        end(nowNs);
        state.spreadElection(nowNs);
        return true;
    }
}
