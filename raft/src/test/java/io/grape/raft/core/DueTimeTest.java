package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Verifies that ticking a replica only at its reported deadlines is equivalent to ticking it continuously. */
class DueTimeTest {
    @Test
    void followerDeadlineIsElectionTimeout() {
        TestReplica follower = new TestReplica(3);
        long dueNs = follower.group.nextDueNs();
        assertThat(follower.tick(dueNs - 1)).isEmpty();
        assertThat(follower.tick(1)).hasSize(2).allMatch(sent -> sent instanceof SentMessage.VoteRequest);
    }

    @Test
    void leaderSendsExactlyAtDeadline() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        int sends = 0;
        for (int i = 0; i < 200; i++) {
            if (i % 40 == 7) {
                leader.propose(10);
                leader.endBatch();
            }
            long dueNs = leader.group.nextDueNs();
            assertThat(dueNs).isGreaterThan(leader.nowNs);
            if (dueNs > leader.nowNs + MS) {
                assertThat(leader.tick(MS))
                        .as("at %d, due at %d", leader.nowNs, dueNs)
                        .isEmpty();
            } else {
                List<SentMessage> sent = leader.tick(dueNs - leader.nowNs);
                sends += sent.isEmpty() ? 0 : 1;
                assertThat(sent.isEmpty()).isEqualTo(leader.group.role() != Role.LEADER);
            }
            if (leader.group.role() != Role.LEADER) {
                break;
            }
        }
        assertThat(sends).as("heartbeats and retransmissions").isGreaterThan(3);
        assertThat(leader.group.roleReason()).isEqualTo(RoleReason.QUORUM_LOST);
    }

    @Test
    void singleVoterHasNoDeadline() {
        TestReplica singleVoter = new TestReplica(1);
        singleVoter.awaitElection();
        singleVoter.sync();
        assertThat(singleVoter.group.role()).isEqualTo(Role.LEADER);
        assertThat(singleVoter.group.nextDueNs()).isEqualTo(Long.MAX_VALUE);
    }
}
