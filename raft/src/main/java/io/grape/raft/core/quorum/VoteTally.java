package io.grape.raft.core.quorum;

import io.grape.raft.core.membership.Membership;
import java.util.Arrays;

/**
 * Counts the votes in one election. Only the first response from each voter counts, and non-voters are ignored. Not
 * thread-safe.
 */
public final class VoteTally {
    private static final byte NO_RESPONSE = 0;
    private static final byte GRANTED = 1;
    private static final byte REJECTED = 2;

    private int[] nodeIds = {};
    private byte[] votes = {};

    /** Creates a tally without voters. */
    public VoteTally() {}

    /** Clears the tally for a new election with the given membership. */
    public void reset(Membership membership) {
        if (nodeIds.length != membership.memberCount()) {
            nodeIds = new int[membership.memberCount()];
            votes = new byte[nodeIds.length];
        }
        for (int i = 0; i < nodeIds.length; i++) {
            nodeIds[i] = membership.member(i);
        }
        Arrays.fill(votes, NO_RESPONSE);
    }

    /** Records a granted or rejected vote. */
    public void recordVote(int nodeId, boolean granted) {
        for (int i = 0; i < nodeIds.length; i++) {
            if (nodeIds[i] == nodeId && votes[i] == NO_RESPONSE) {
                votes[i] = granted ? GRANTED : REJECTED;
            }
        }
    }

    /** Returns the outcome so far. */
    public VoteResult result(Membership membership) {
        int granted = 0;
        int rejected = 0;
        for (int i = 0; i < membership.incomingCount(); i++) {
            byte vote = voteOf(membership.incoming(i));
            granted += vote == GRANTED ? 1 : 0;
            rejected += vote == REJECTED ? 1 : 0;
        }
        VoteResult incoming = VoteResult.of(granted, rejected, membership.incomingCount());
        granted = 0;
        rejected = 0;
        for (int i = 0; i < membership.outgoingCount(); i++) {
            byte vote = voteOf(membership.outgoing(i));
            granted += vote == GRANTED ? 1 : 0;
            rejected += vote == REJECTED ? 1 : 0;
        }
        return incoming.and(VoteResult.of(granted, rejected, membership.outgoingCount()));
    }

    private byte voteOf(int nodeId) {
        for (int i = 0; i < nodeIds.length; i++) {
            if (nodeIds[i] == nodeId) {
                return votes[i];
            }
        }
        return NO_RESPONSE;
    }
}
