package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests coalesced heartbeats on a single replica. */
class HeartbeatTest {
    private static final RaftTiming LEASES = new RaftTiming(100 * MS, 20 * MS, 10 * MS, 4).withLease(80);

    private static TestReplica leader() {
        TestReplica leader = new TestReplica(TestReplica.configOf(3, LEASES), RaftRules.PAPER, true).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        leader.drainHeartbeats();
        return leader;
    }

    @Test
    void heartbeatToUpToDatePeerIsCoalesced() {
        TestReplica leader = leader();
        List<SentMessage> messages = leader.tick(20 * MS);
        assertThat(messages).isEmpty();
        assertThat(leader.drainHeartbeats())
                .containsExactly("to 1 term 1 1@1 request 3 read 0", "to 2 term 1 1@1 request 3 read 0");
    }

    @Test
    void heartbeatCarriesCommitIndexAndReadRound() {
        TestReplica leader = leader();
        long index = leader.propose(1);
        leader.endBatch();
        leader.sync();
        leader.group.readIndex(9, leader.nowNs, leader.out);
        leader.appendAccepted(1, index, 3);
        assertThat(leader.group.commitIndex()).isEqualTo(index);
        assertThat(leader.drainHeartbeats())
                .as("the new commit index and the read round")
                .containsExactly("to 1 term 1 2@1 request 4 read 1", "to 2 term 1 2@1 request 4 read 1");
        leader.heartbeatResponse(2, 1, 4, 1);
        assertThat(leader.confirmedReads).containsExactly("9 at " + (index - 1));
    }

    @Test
    void responseRenewsLeaseFromHeartbeatSendTime() {
        TestReplica leader = leader();
        leader.tick(95 * MS);
        long sentNs = leader.nowNs;
        assertThat(leader.group.holdsLease(leader.nowNs)).isFalse();
        leader.nowNs += 30 * MS;
        leader.heartbeatResponse(1, 1, 3, 0);
        assertThat(leader.group.holdsLease(leader.nowNs)).isTrue();
        assertThat(leader.group.holdsLease(sentNs + 80 * MS - 1)).isTrue();
        assertThat(leader.group.holdsLease(sentNs + 80 * MS)).isFalse();
    }

    @Test
    void leaderStepsDownOnResponseWithHigherTerm() {
        TestReplica leader = leader();
        leader.heartbeatResponse(1, 2, 3, 0);
        assertThat(leader.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(leader.group.term()).isEqualTo(2);
    }

    @Test
    void followerRespondsImmediatelyAndResetsElectionTimer() {
        TestReplica follower = new TestReplica(3);
        follower.append(1, 1, 0, 0, 0, 1, 1);
        long deadline = follower.group.state().electionDeadlineNs;
        follower.nowNs += 90 * MS;
        assertThat(follower.heartbeat(1, 1, 2, 1, 8, 5)).isEmpty();
        assertThat(follower.drainResponses()).containsExactly("to 1 term 1 request 8 read 5");
        assertThat(follower.group.state().electionDeadlineNs).isGreaterThan(deadline);
        assertThat(follower.group.commitIndex()).isEqualTo(2);
    }

    @Test
    void heartbeatCommitsOnlyEntryWithMatchingTerm() {
        long[][] cases = {
            // index, term of the leader's entry, expected commit index
            {2, 1, 2}, {2, 2, 0}, {9, 1, 0}, {3, 3, 3}, {0, 0, 0}
        };
        for (long[] c : cases) {
            TestReplica follower = new TestReplica(3).withLog(new HardState(3, -1, 0), 1, 1, 3);
            follower.heartbeat(1, 3, c[0], c[1], 1, 0);
            assertThat(follower.group.commitIndex()).as("%d@%d", c[0], c[1]).isEqualTo(c[2]);
            assertThat(follower.drainResponses())
                    .as("the follower responds even if its log does not match")
                    .hasSize(1);
        }
    }

    @Test
    void heartbeatWithInvalidEntryTermCommitsNothing() {
        TestReplica follower = new TestReplica(3).withLog(new HardState(3, -1, 0), 1, 1, 3);
        follower.heartbeat(1, 3, 9, RaftLog.NULL_TERM, 1, 0);
        assertThat(follower.group.commitIndex()).isZero();
        assertThat(follower.group.counters().malformed).isEqualTo(1);
    }

    @Test
    void staleHeartbeatIsRejectedWithCurrentTerm() {
        TestReplica follower = new TestReplica(3).withLog(new HardState(5, -1, 0), 5);
        long deadline = follower.group.state().electionDeadlineNs;
        List<SentMessage> sent = follower.heartbeat(1, 4, 1, 5, 1, 0);
        assertThat(sent).hasSize(1).allMatch(s -> s instanceof SentMessage.AppendReply reply && reply.term() == 5);
        assertThat(follower.drainResponses()).isEmpty();
        assertThat(follower.group.commitIndex()).isZero();
        assertThat(follower.group.state().electionDeadlineNs).isEqualTo(deadline);
    }

    @Test
    void invalidHeartbeatsAreCounted() {
        TestReplica follower = new TestReplica(3);
        follower.heartbeat(1, 0, 0, 0, 1, 0);
        follower.heartbeat(1, 1, -1, 0, 1, 0);
        assertThat(follower.group.counters().malformed).isEqualTo(2);
        follower.heartbeat(0, 1, 0, 0, 1, 0);
        assertThat(follower.group.counters().foreign)
                .as("the sender id equals the local node id")
                .isEqualTo(1);
    }
}
