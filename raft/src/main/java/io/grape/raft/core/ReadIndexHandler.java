package io.grape.raft.core;

import io.grape.codecs.sbe.ReadIndexRequestDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.progress.Progress;
import io.grape.raft.core.progress.ProgressField;
import io.grape.raft.core.progress.ProgressState;
import io.grape.raft.core.quorum.Quorum;
import io.grape.raft.core.read.ReadQueue;

/**
 * Confirms read indexes on the leader, for its own reads and for the requests of {@link FollowerReads} (Raft thesis,
 * section 6.4). Both share the confirmation rounds.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate in steady state.
 */
final class ReadIndexHandler {
    /** Sent in place of a read index if the follower must not serve its reads. */
    static final long REFUSED = -1;

    private final RaftState state;
    private final RaftPublisher publisher;
    private final Hibernation hibernation;

    ReadIndexHandler(RaftState state, RaftPublisher publisher, Hibernation hibernation) {
        this.state = state;
        this.publisher = publisher;
        this.hibernation = hibernation;
    }

    /** Answers or queues a request whose sender's identity has been checked. */
    @HotPath
    void onRequest(ReadIndexRequestDecoder request, long nowNs, RaftOutput out) {
        int source = request.sourceNodeId();
        Progress peer = state.role == Role.LEADER && request.term() == state.term ? state.peers.find(source) : null;
        if (peer == null || peer.state() == ProgressState.SNAPSHOT) {
            publisher.readIndexResponse(out.sendNow(), source, request.requestId(), REFUSED);
            return;
        }
        state.counters.readIndexRequests++;
        hibernation.recordActivity(nowNs);
        if (request.commitIndex() < state.commitIndex) {
            peer.onCommitRequested();
        }
        boolean mayRead = state.rules.mayRead(state.commitIndex, state.termStartIndex);
        long index = mayRead ? state.commitIndex : ReadQueue.UNASSIGNED_INDEX;
        if (mayRead && formsQuorumWith(source)) {
            // Both replicas were in this term after the reads began, which is all that a round would establish.
            publisher.readIndexResponse(out.sendNow(), source, request.requestId(), index);
        } else if (!state.reads.add(source, request.requestId(), index)) {
            publisher.readIndexResponse(out.sendNow(), source, request.requestId(), REFUSED);
        }
    }

    @HotPath
    private boolean formsQuorumWith(int nodeId) {
        Membership members = state.membership();
        return !members.isJoint()
                && Quorum.majority(members.incomingCount()) <= 2
                && members.isVoter(nodeId)
                && members.isVoter(state.config.nodeId());
    }

    /** Completes the reads that have a read index and whose round a quorum has acknowledged. */
    @HotPath
    void confirm(RaftOutput out) {
        ReadQueue reads = state.reads;
        if (reads.count() == 0) {
            return;
        }
        long confirmedRound = state.peers.quorumValue(ProgressField.READ, reads.currentRound());
        while (reads.ready(confirmedRound)) {
            if (reads.origin() == ReadQueue.LOCAL) {
                out.reads().addConfirmed(reads.token(), reads.index());
            } else {
                publisher.readIndexResponse(out.sendNow(), reads.origin(), reads.token(), reads.index());
            }
            reads.remove();
        }
    }

    /** Fails all pending reads when the leader steps down. */
    void failAll(RaftOutput out) {
        ReadQueue reads = state.reads;
        while (reads.count() > 0) {
            if (reads.origin() == ReadQueue.LOCAL) {
                out.reads().addFailed(reads.token());
            } else {
                publisher.readIndexResponse(out.sendNow(), reads.origin(), reads.token(), REFUSED);
            }
            reads.remove();
        }
    }
}
