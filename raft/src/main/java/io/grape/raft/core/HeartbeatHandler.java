package io.grape.raft.core;

import io.grape.codecs.sbe.BeatState;
import io.grape.platform.HotPath;
import io.grape.raft.core.liveness.BeatAdapter;
import io.grape.raft.core.progress.Progress;

/**
 * Handles one group's part of a coalesced heartbeat or heartbeat response, after {@link TermGate} has checked the
 * term. See the Raft paper, section 5.2, and for reads section 8 and thesis section 6.4.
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
    void onHeartbeat(BeatAdapter beat, RaftOutput out) {
        long index = beat.index();
        long lastIndex = state.log.lastIndex();
        if (state.rules.heartbeatCommits(state.log.termAt(index), beat.indexTerm())) {
            state.commitIndex = state.rules.followerCommit(state.commitIndex, index, index, lastIndex);
            state.trace.committedTo(state.commitIndex);
        }
        state.trace.beatSent(true, beat.sourceNodeId(), state.term, 0, 0);
        out.answers()
                .add(
                        beat.sourceNodeId(),
                        state.config.groupId(),
                        state.term,
                        0,
                        0,
                        beat.requestId(),
                        beat.readId(),
                        hibernation.onHeartbeat(beat.state(), index));
    }

    /** Records on the leader that the peer is reachable and still acknowledges its leadership. */
    @HotPath
    void onAnswer(BeatAdapter beat, Progress peer, long nowNs) {
        peer.answered(beat.requestId(), beat.readId(), nowNs);
        peer.isBehind(beat.state() == BeatState.BEHIND.value());
        hibernation.onAnswer(beat.state(), beat.requestId(), peer, nowNs);
    }
}
