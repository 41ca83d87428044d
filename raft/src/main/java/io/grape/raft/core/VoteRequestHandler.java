package io.grape.raft.core;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.VoteRequestDecoder;

/**
 * Handles RequestVote and pre-vote requests. A replica grants one vote per term, only to a candidate with an
 * up-to-date log, and not while its leader is alive. See the Raft paper, sections 5.2 and 5.4.1, and the thesis,
 * sections 4.2.3 (leader stickiness) and 9.6 (pre-vote).
 *
 * <p>A granted vote goes through {@code sendOnceDurable}; rejections and pre-votes are sent immediately. For a real
 * vote, {@link MessageDispatcher} has already adopted any higher term.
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
     * @return whether this replica yields to the candidate in a fast election (see {@link FastElectionTimer}) and
     *     must abandon its own pre-vote
     */
    boolean onPreVote(VoteRequestDecoder request, long nowNs, RaftOutput out) {
        int candidate = request.sourceNodeId();
        if (state.isLeaderAlive(nowNs) && request.term() > state.term) {
            state.counters.ignoredVoteRequests++;
            return false;
        }
        boolean granted = request.term() > state.term && isUpToDate(request);
        boolean isRival = state.fastElection.isActive() && request.term() == state.term + 1;
        // An eligible rival that loses the tie-break is ignored rather than rejected, as if the leader were alive.
        boolean rivalLosesTieBreak = isRival && granted && winsTieBreak(request);
        if (!rivalLosesTieBreak) {
            publisher.voteReply(out.sendNow(), candidate, granted ? request.term() : state.term, granted, true);
        }
        boolean yieldsToRival = isRival && granted && !rivalLosesTieBreak;
        if (yieldsToRival) {
            state.resetElectionTimer(nowNs);
        } else if (isRival) {
            // The rival has now detected the leader failure too, so retry immediately in case it ignored the previous
            // request.
            state.electionDeadlineNs = nowNs;
        }
        return yieldsToRival;
    }

    private boolean winsTieBreak(VoteRequestDecoder rival) {
        return state.role == Role.PRE_CANDIDATE
                && !hasNewerLog(rival)
                && FastElectionTimer.winsTieBreak(state.config.nodeId(), rival.sourceNodeId(), state.config.groupId());
    }

    /** Grants or rejects the vote for the current term. */
    void onVote(VoteRequestDecoder request, long nowNs, RaftOutput out) {
        int candidate = request.sourceNodeId();
        boolean granted = request.term() == state.term
                && state.rules.mayVote(state.votedFor, candidate)
                && state.incarnations.mayVoteAgainFor(state.votedFor, state.term, request.storageId())
                && (state.leaderNodeId == RaftGroup.NO_NODE || state.leaderNodeId == candidate)
                && isUpToDate(request);
        if (state.rules.resetsElectionTimer(granted)) {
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
        state.incarnations.recordVote(state.term, request.storageId());
        publisher.voteReply(state.rules.voteReplies(out), candidate, state.term, true, false);
    }

    /** Returns whether the request must be ignored because a leader is alive. */
    boolean isSticky(VoteRequestDecoder request, long nowNs) {
        return state.rules.isSticky(
                state.isLeaderAlive(nowNs), request.leadershipTransferRaw() == BooleanType.TRUE.value());
    }

    /** Returns whether the candidate's log is strictly more up-to-date than the local log. */
    boolean hasNewerLog(VoteRequestDecoder request) {
        boolean same = request.lastLogTerm() == state.lastTerm() && request.lastLogIndex() == state.log.lastIndex();
        return !same && isUpToDate(request);
    }

    private boolean isUpToDate(VoteRequestDecoder request) {
        return state.rules.isUpToDate(
                request.lastLogTerm(), request.lastLogIndex(), state.lastTerm(), state.log.lastIndex());
    }
}
