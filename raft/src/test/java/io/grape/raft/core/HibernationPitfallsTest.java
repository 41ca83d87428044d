package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests pitfalls of heartbeat coalescing and hibernation. See {@link InjectedBug} for the numbering. */
class HibernationPitfallsTest extends PitfallTests {
    @Test
    void pitfall38HibernatingFollowerCampaignsWhenLeaderNodeIsLost() {
        TestReplica follower = HibernationFixtures.follower(rules);
        follower.nowNs += 60_000 * MS;
        follower.group.onNodeLost(1, follower.nowNs);
        List<SentMessage> sent = follower.tick(120 * MS);
        assertThat(ofType(sent, SentMessage.VoteRequest.class)).hasSize(2).allMatch(SentMessage.VoteRequest::preVote);
    }

    @Test
    void pitfall39ResponseFromOlderTermDoesNotRenewLease() {
        TestReplica leader = new TestReplica(TestReplica.configOf(3, SimCluster.LEASES), rules, true).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        leader.tick(100 * MS);
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();
        // Request ids restart in each term, so a response from an older term can match a current request id.
        long requestId = leader.group.state().peers.find(1).lastRequestId();
        leader.heartbeatResponse(1, leader.group.term() - 1, requestId, 0);
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();
        leader.heartbeatResponse(1, leader.group.term(), requestId, 0);
        assertThat(leader.group.holdsLease(leader.nowNs)).isTrue();
    }
}
