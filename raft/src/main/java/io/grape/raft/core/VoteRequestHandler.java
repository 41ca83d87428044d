package io.grape.raft.core;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.VoteRequestDecoder;

/**
 * Answers RequestVote: one vote a term, only to a log at least as new, and not while a leader is alive.
 *
 * <p>Paper, sections 5.2 and 5.4.1; thesis, sections 4.2.3 (stickiness) and 9.6 (pre-vote). Thread: the group's pipeline.
 * A vote leaves through {@code sendOnceDurable}; refusals and pre-votes claim nothing of the disk and leave at once. The
 * term gate has passed: for a real vote the request's term is at most ours.
 */
final class VoteRequestHandler {
    private final RaftState state;
    private final RaftPublisher publisher;

    VoteRequestHandler(RaftState state, RaftPublisher publisher) {
        this.state = state;
        this.publisher = publisher;
    }

    /**
     * Promises a vote, or refuses. Changes neither term nor vote, so that it can neither disturb a leader nor be owed to the disk.
     *
     * @return whether this replica is in {@link Haste} and lets the candidate go first, so that its own pre-votes must not count any more
     */
    boolean onPreVote(VoteRequestDecoder request, long nowNs, RaftOutput out) {
        int candidate = request.sourceNodeId();
        if (state.leaderIsAlive(nowNs) && request.term() > state.term) {
            state.counters.sticky++;
            return false;
        }
        boolean granted = request.term() > state.term && isUpToDate(request);
        boolean isRival = state.haste.isOn() && request.term() == state.term + 1;
        // Who could have the promise and is only to wait gets no answer, as one that asks while a leader lives.
        boolean isPassedOver = isRival && granted && goesBefore(request);
        if (!isPassedOver) {
            publisher.voteReply(out.sendNow(), candidate, granted ? request.term() : state.term, granted, true);
        }
        boolean givesWay = isRival && granted && !isPassedOver;
        if (givesWay) {
            state.resetElectionTimer(nowNs);
        } else if (isRival) {
            // It has given the leader up too, which it may not have when it was asked last.
            state.electionDeadlineNs = nowNs;
        }
        return givesWay;
    }

    private boolean goesBefore(VoteRequestDecoder rival) {
        return state.role == Role.PRE_CANDIDATE
                && !isNewer(rival)
                && Haste.goesBefore(state.config.nodeId(), rival.sourceNodeId(), state.config.groupId());
    }

    /** Gives the vote of this term, or refuses it. */
    void onVote(VoteRequestDecoder request, long nowNs, RaftOutput out) {
        int candidate = request.sourceNodeId();
        boolean granted = request.term() == state.term
                && state.rules.mayVote(state.votedFor, candidate)
                && state.lives.mayVoteAgainFor(state.votedFor, state.term, request.diskId())
                && (state.leaderNodeId == RaftGroup.NO_NODE || state.leaderNodeId == candidate)
                && isUpToDate(request);
        if (state.rules.putsElectionOff(granted)) {
            state.resetElectionTimer(nowNs);
        }
        if (!granted) {
            publisher.voteReply(out.sendNow(), candidate, state.term, false, false);
            return;
        }
        if (state.votedFor != candidate) {
            state.votedFor = candidate;
            state.stageHardState();
        }
        state.lives.votedFor(state.term, request.diskId());
        publisher.voteReply(state.rules.voteReplies(out), candidate, state.term, true, false);
    }

    /** Returns whether the request must be ignored because a leader is alive. */
    boolean isSticky(VoteRequestDecoder request, long nowNs) {
        return state.rules.isSticky(
                state.leaderIsAlive(nowNs), request.leadershipTransferRaw() == BooleanType.TRUE.value());
    }

    /** Returns whether the candidate's log holds what ours does not. */
    boolean isNewer(VoteRequestDecoder request) {
        boolean same = request.lastLogTerm() == state.lastTerm() && request.lastLogIndex() == state.log.lastIndex();
        return !same && isUpToDate(request);
    }

    private boolean isUpToDate(VoteRequestDecoder request) {
        return state.rules.isUpToDate(
                request.lastLogTerm(), request.lastLogIndex(), state.lastTerm(), state.log.lastIndex());
    }
}
