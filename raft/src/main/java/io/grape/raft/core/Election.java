package io.grape.raft.core;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.VoteReplyDecoder;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.core.quorum.VoteResult;

/**
 * Sends vote requests and counts the responses, for both the pre-vote and the election (Raft paper, section 5.2;
 * thesis, section 9.6).
 *
 * <p>This class only reports the result; {@link MessageDispatcher} changes the role. Confined to the group's pipeline
 * thread.
 */
final class Election {
    private final RaftState state;
    private final RaftPublisher publisher;

    Election(RaftState state, RaftPublisher publisher) {
        this.state = state;
        this.publisher = publisher;
    }

    /** Requests pre-votes for the next term, without incrementing the term or writing to the log. */
    VoteResult requestPreVotes(RaftOutput out) {
        return broadcastRequest(state.term + 1, true, false, out.sendNow());
    }

    /**
     * Requests votes for the newly incremented term. The requests are sent once the candidate's own vote is durable.
     *
     * @param transfer whether the election is part of a leadership transfer, which overrides leader stickiness
     */
    VoteResult requestVotes(boolean transfer, RaftOutput out) {
        return broadcastRequest(state.term, false, transfer, state.rules.voteRequests(out));
    }

    private VoteResult broadcastRequest(long electionTerm, boolean preVote, boolean transfer, MessageList list) {
        Membership membership = state.membership();
        state.tally.reset(membership);
        state.tally.recordVote(state.config.nodeId(), true);
        for (int i = 0; i < membership.memberCount(); i++) {
            int nodeId = membership.member(i);
            if (nodeId != state.config.nodeId() && membership.isVoter(nodeId)) {
                publisher.voteRequest(list, nodeId, electionTerm, preVote, transfer);
            }
        }
        return state.tally.result(membership);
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
