package io.grape.raft.core;

import io.grape.codecs.sbe.HeartbeatState;
import io.grape.platform.HotPath;
import io.grape.raft.core.liveness.HeartbeatAdapter;
import io.grape.raft.core.progress.Progress;

/**
 * Handles one group's part of a coalesced heartbeat or heartbeat response, after {@link MessageDispatcher} has
 * checked the term. See the Raft paper, section 5.2, and for reads section 8 and thesis section 6.4.
 *
 * <p>A heartbeat response only confirms leadership and asserts nothing about storage. Unlike an AppendEntries
 * response, it does not wait for fsync.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
final class HeartbeatHandler {
    private final RaftState state;
    private final Hibernation hibernation;

    HeartbeatHandler(RaftState state, Hibernation hibernation) {
        this.state = state;
        this.hibernation = hibernation;
    }

    /** Advances the follower's commit index as far as the logs are known to match, and queues a response. */
    @HotPath
    void onHeartbeat(HeartbeatAdapter heartbeat, RaftOutput out) {
        long index = heartbeat.index();
        long lastIndex = state.log.lastIndex();
        if (state.rules.heartbeatCommits(state.log.termAt(index), heartbeat.indexTerm())) {
            state.commitIndex = state.rules.followerCommit(state.commitIndex, index, index, lastIndex);
            state.trace.committedTo(state.commitIndex);
        }
        state.trace.heartbeatSent(true, heartbeat.sourceNodeId(), state.term, 0, 0);
        out.heartbeatResponses()
                .add(
                        heartbeat.sourceNodeId(),
                        state.config.groupId(),
                        state.term,
                        0,
                        0,
                        heartbeat.requestId(),
                        heartbeat.readId(),
                        hibernation.onHeartbeat(heartbeat.state(), index));
    }

    /** Records on the leader that the peer is reachable and still acknowledges its leadership. */
    @HotPath
    void onResponse(HeartbeatAdapter heartbeat, Progress peer, long nowNs) {
        peer.onResponse(heartbeat.requestId(), heartbeat.readId(), nowNs);
        peer.isBehind(heartbeat.state() == HeartbeatState.BEHIND.value());
        hibernation.onResponse(heartbeat.state(), heartbeat.requestId(), peer, nowNs);
    }
}
