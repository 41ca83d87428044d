package io.grape.raft.core;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.VoteRequestDecoder;

/**
 * Handles RequestVote and pre-vote requests. A replica grants one vote per term, only to a candidate with an
 * up-to-date log, and not while its leader is alive. See the Raft paper, sections 5.2 and 5.4.1, and the thesis,
 * sections 4.2.3 (leader stickiness) and 9.6 (pre-vote).
 *
 * <p>A granted vote goes through {@code sendOnceDurable}; rejections and pre-votes are sent immediately. For a real
 * vote, {@link TermGate} has already adopted any higher term.
 *
 * <p>Confined to the group's pipeline thread.
 */
final class VoteRequestHandler {
    private final RaftState state;
    private final RaftPublisher publisher;

    VoteRequestHandler(RaftState state, RaftPublisher publisher) {
        this.state = state;
        this.publisher = publisher;
    }

    /**
     * Grants or rejects a pre-vote. The term and vote do not change, so a pre-vote cannot disrupt a leader and needs
     * no fsync.
     *
     * @return whether this replica yields to the candidate in a fast election (see {@link Haste}) and must abandon
     *     its own pre-vote
     */
    boolean onPreVote(VoteRequestDecoder request, long nowNs, RaftOutput out) {
        int candidate = request.sourceNodeId();
        if (state.leaderIsAlive(nowNs) && request.term() > state.term) {
            state.counters.sticky++;
            return false;
        }
        boolean granted = request.term() > state.term && isUpToDate(request);
        boolean isRival = state.haste.isOn() && request.term() == state.term + 1;
        // An eligible rival that loses the tie-break is ignored rather than rejected, as if the leader were alive.
        boolean isPassedOver = isRival && granted && goesBefore(request);
        if (!isPassedOver) {
            publisher.voteReply(out.sendNow(), candidate, granted ? request.term() : state.term, granted, true);
        }
        boolean givesWay = isRival && granted && !isPassedOver;
        if (givesWay) {
            state.resetElectionTimer(nowNs);
        } else if (isRival) {
            // The rival has now detected the leader failure too, so retry immediately in case it ignored the previous
            // request.
            state.electionDeadlineNs = nowNs;
        }
        return givesWay;
    }

    private boolean goesBefore(VoteRequestDecoder rival) {
        return state.role == Role.PRE_CANDIDATE
                && !isNewer(rival)
                && Haste.goesBefore(state.config.nodeId(), rival.sourceNodeId(), state.config.groupId());
    }

    /** Grants or rejects the vote for the current term. */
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

    /** Returns whether the candidate's log is strictly more up-to-date than the local log. */
    boolean isNewer(VoteRequestDecoder request) {
        boolean same = request.lastLogTerm() == state.lastTerm() && request.lastLogIndex() == state.log.lastIndex();
        return !same && isUpToDate(request);
    }

    private boolean isUpToDate(VoteRequestDecoder request) {
        return state.rules.isUpToDate(
                request.lastLogTerm(), request.lastLogIndex(), state.lastTerm(), state.log.lastIndex());
    }
}
