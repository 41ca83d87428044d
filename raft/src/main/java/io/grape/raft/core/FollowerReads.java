package io.grape.raft.core;

import io.grape.codecs.sbe.ReadIndexResponseDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.read.ReadQueue;

/**
 * Obtains read indexes from the leader, so that a follower or learner can serve linearizable reads (Raft thesis, section 6.4).
 *
 * <p>The reads of one batch share a request. A response applies only to reads that arrived before its request was first
 * sent, so delays and duplicates are harmless. Request ids increase across terms, from a 64-bit origin that depends on
 * the seed, the storage id and the incarnation. A response to an earlier replica on this node therefore matches no read.
 * Time only decides when to resend and when to give up.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate in steady state.
 */
final class FollowerReads {
    private final RaftState state;
    private final RaftPublisher publisher;
    private final ReadQueue reads;
    private final long requestIdOrigin;
    private long resendNs;
    private long lastProgressNs;

    FollowerReads(RaftState state, RaftPublisher publisher) {
        RaftConfig config = state.config;
        this.state = state;
        this.publisher = publisher;
        this.reads = new ReadQueue(config.limits().maxPendingReads());
        this.requestIdOrigin =
                RaftState.mix(RaftState.mix(RaftState.mix(config.seed()) + config.storageId()) + config.incarnation());
    }

    /** See {@link RaftGroup#followerReadIndex}. */
    @HotPath
    boolean add(long token, long nowNs) {
        if (reads.count() == 0) {
            lastProgressNs = nowNs;
        }
        return mayServe() && reads.add(token, RaftLog.NULL_INDEX);
    }

    /** The leader counts a request towards a quorum, so a replica that may have lost its term must not send one. */
    @HotPath
    private boolean mayServe() {
        return state.role == Role.FOLLOWER
                && state.leaderNodeId != RaftGroup.NO_NODE
                && !state.hasResigned
                && state.incarnations.mayParticipate()
                && state.membership().isMember(state.config.nodeId());
    }

    /** Requests an index for the new reads, or repeats the latest request if its response is overdue. */
    @HotPath
    void endOfBatch(long nowNs, RaftOutput out) {
        if (reads.count() == 0) {
            return;
        }
        RaftTiming timing = state.config.timing();
        if (!mayServe() || nowNs - lastProgressNs > timing.electionTimeoutNs()) {
            complete(reads.currentRound() + 1, ReadIndexHandler.REFUSED, nowNs, out);
        } else if (reads.maybeStartRound() || nowNs >= resendNs) {
            publisher.readIndexRequest(out.sendNow(), state.leaderNodeId, requestIdOrigin + reads.currentRound());
            resendNs = nowNs + Math.max(timing.minRetransmitTimeoutNs(), nowNs - lastProgressNs);
        }
    }

    /** Handles a response. Its term is irrelevant, because the sender confirmed its leadership after the reads began. */
    @HotPath
    void onResponse(ReadIndexResponseDecoder response, long nowNs, RaftOutput out) {
        long round = response.requestId() - requestIdOrigin;
        if (round <= reads.currentRound() && reads.ready(round)) {
            complete(round, response.readIndex(), nowNs, out);
        } else {
            state.counters.stale++;
        }
    }

    @HotPath
    private void complete(long round, long readIndex, long nowNs, RaftOutput out) {
        lastProgressNs = nowNs;
        while (reads.ready(round)) {
            if (readIndex == ReadIndexHandler.REFUSED) {
                out.reads().addFailed(reads.token());
            } else {
                state.counters.followerReads++;
                out.reads().addConfirmed(reads.token(), readIndex);
            }
            reads.remove();
        }
    }

    /** Returns when {@link #endOfBatch} must next run even without new input. */
    @HotPath
    long nextDueNs() {
        return reads.count() == 0 ? Long.MAX_VALUE : resendNs;
    }
}
