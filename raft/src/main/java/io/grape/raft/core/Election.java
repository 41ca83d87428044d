package io.grape.raft.core;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.VoteReplyDecoder;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.quorum.VoteResult;

/**
 * Sends vote requests and counts the responses, for both the pre-vote and the election (Raft paper, section 5.2;
 * thesis, section 9.6).
 *
 * <p>A candidate counts its own vote only once it is durable, as in etcd/raft. Otherwise a replica whose vote is a
 * quorum could lead a term, forget it in a crash, and then vote for another candidate in the same term.
 *
 * <p>This class only reports the result; {@link MessageDispatcher} changes the role. Confined to the group's pipeline
 * thread.
 */
final class Election {
    private final RaftState state;
    private final RaftPublisher publisher;

    /** The latest term that is known to be durable, together with this replica's vote for itself. */
    private long durableTerm;

    Election(RaftState state, RaftPublisher publisher) {
        this.state = state;
        this.publisher = publisher;
    }

    /** Requests pre-votes for the next term, without incrementing the term or writing to the log. */
    VoteResult requestPreVotes(RaftOutput out) {
        broadcastRequest(state.term + 1, true, false, out.sendNow());
        return countOwnVote();
    }

    /**
     * Requests votes for the newly incremented term. The requests are sent once the candidate's own vote is durable.
     *
     * @param transfer whether the election is part of a leadership transfer, which overrides leader stickiness
     */
    VoteResult requestVotes(boolean transfer, RaftOutput out) {
        broadcastRequest(state.term, false, transfer, state.rules.voteRequests(out));
        return state.rules.countsOwnVoteBeforeSync() ? countOwnVote() : VoteResult.PENDING;
    }

    /** Counts the candidate's own vote if it belongs to the durable term, and returns the result so far. */
    VoteResult onTermDurable(long term) {
        durableTerm = Math.max(durableTerm, term);
        return state.role == Role.CANDIDATE && term == state.term ? countOwnVote() : VoteResult.PENDING;
    }

    /** Returns whether this replica is a candidate whose requests still wait for its own vote to become durable. */
    boolean isAwaitingSync() {
        return state.role == Role.CANDIDATE && durableTerm < state.term;
    }

    private VoteResult countOwnVote() {
        state.tally.recordVote(state.config.nodeId(), true);
        return state.tally.result(state.membership());
    }

    private void broadcastRequest(long electionTerm, boolean preVote, boolean transfer, MessageList list) {
        Membership membership = state.membership();
        state.tally.reset(membership);
        for (int i = 0; i < membership.memberCount(); i++) {
            int nodeId = membership.member(i);
            if (nodeId != state.config.nodeId() && membership.isVoter(nodeId)) {
                publisher.voteRequest(list, nodeId, electionTerm, preVote, transfer);
            }
        }
    }

    /** Counts a response if it belongs to the current election, and returns the result so far. */
    VoteResult onReply(VoteReplyDecoder reply) {
        boolean preVote = reply.preVoteRaw() == BooleanType.TRUE.value();
        boolean granted = reply.grantedRaw() == BooleanType.TRUE.value();
        long expectedTerm = preVote && granted ? state.term + 1 : state.term;
        if (preVote != (state.role == Role.PRE_CANDIDATE) || !state.rules.acceptsResponse(reply.term(), expectedTerm)) {
            state.counters.stale++;
            return VoteResult.PENDING;
        }
        state.tally.recordVote(reply.sourceNodeId(), granted);
        return state.tally.result(state.membership());
    }
}
