package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static io.grape.raft.core.TestReplica.single;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.membership.Membership;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ElectionTest {
    @Test
    void electionTimeoutStartsPreVoteWithoutIncrementingTerm() {
        TestReplica replica = new TestReplica(3);
        List<SentMessage.VoteRequest> requests = ofType(replica.awaitElection(), SentMessage.VoteRequest.class);
        assertThat(requests)
                .containsExactly(
                        new SentMessage.VoteRequest(1, false, 1, 0, 0, true, false),
                        new SentMessage.VoteRequest(2, false, 1, 0, 0, true, false));
        assertThat(replica.group.role()).isEqualTo(Role.PRE_CANDIDATE);
        assertThat(replica.group.term()).isZero();
        assertThat(replica.log.stagedCount()).isZero();
    }

    @Test
    void preVoteMajorityIncrementsTermAndDefersRequestsUntilDurable() {
        TestReplica replica = new TestReplica(3);
        replica.awaitElection();
        List<SentMessage> sent = replica.voteReply(1, 1, true, true);
        assertThat(replica.group.role()).isEqualTo(Role.CANDIDATE);
        assertThat(replica.group.votedFor()).isZero();
        assertThat(ofType(sent, SentMessage.VoteRequest.class)).hasSize(2).allMatch(SentMessage::onceDurable);
        assertThat(replica.log.recovered()).isEqualTo(new HardState(1, 0, 0));
    }

    @Test
    void electedLeaderAppendsAndReplicatesNoOp() {
        TestReplica replica = new TestReplica(5);
        replica.awaitElection();
        replica.voteReply(1, 1, true, true);
        replica.voteReply(2, 1, true, true);
        replica.sync();
        replica.voteReply(3, 1, true, false);
        assertThat(replica.group.role()).isEqualTo(Role.CANDIDATE);
        List<SentMessage> sent = replica.voteReply(4, 1, true, false);
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
        assertThat(replica.group.leaderNodeId()).isZero();
        assertThat(replica.log.entryTypeAt(1)).isZero();
        assertThat(ofType(sent, SentMessage.Append.class))
                .hasSize(4)
                .allMatch(a -> a.entries() == 1 && !a.onceDurable());
    }

    @Test
    void duplicateVoteIsCountedOnce() {
        TestReplica replica = new TestReplica(5);
        replica.awaitElection();
        replica.voteReply(1, 1, true, true);
        replica.voteReply(1, 1, true, true);
        assertThat(replica.group.role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void rejectionByMajorityEndsElection() {
        TestReplica replica = new TestReplica(3);
        replica.awaitElection();
        replica.voteReply(1, 0, false, true);
        replica.voteReply(2, 0, false, true);
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(replica.group.roleReason()).isEqualTo(RoleReason.ELECTION_LOST);
    }

    @Test
    void rejectionWithHigherTermUpdatesTerm() {
        TestReplica replica = new TestReplica(3);
        replica.awaitElection();
        replica.voteReply(1, 6, false, true);
        assertThat(replica.group.term()).isEqualTo(6);
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void voteIsGrantedOnlyToUpToDateLog() {
        long[][] cases = {
            // candidate's last index, last term, granted
            {3, 2, 1}, {4, 2, 1}, {1, 3, 1}, {2, 2, 0}, {9, 1, 0},
        };
        for (long[] c : cases) {
            TestReplica replica = new TestReplica(3).withLog(new HardState(2, RaftGroup.NO_NODE, 0), 1, 1, 2);
            SentMessage.VoteReply reply =
                    single(replica.voteRequest(1, 3, c[0], c[1], false, false), SentMessage.VoteReply.class);
            assertThat(reply.granted()).as("last=%d@%d", c[0], c[1]).isEqualTo(c[2] == 1);
            assertThat(reply.term()).isEqualTo(3);
            assertThat(reply.onceDurable()).isEqualTo(reply.granted());
        }
    }

    @Test
    void followerKeepsVoteAfterRestart() {
        TestReplica replica = new TestReplica(3);
        replica.voteRequest(1, 1, 0, 0, false, false);
        replica.sync();
        replica.log.crash(0);
        replica.group = TestGroups.newGroup(replica.config, replica.log, replica.log.recovered(), replica.nowNs);
        assertThat(single(replica.voteRequest(2, 1, 0, 0, false, false), SentMessage.VoteReply.class)
                        .granted())
                .isFalse();
        assertThat(single(replica.voteRequest(1, 1, 0, 0, false, false), SentMessage.VoteReply.class)
                        .granted())
                .isTrue();
    }

    @Test
    void leaderStepsDownWithoutQuorumContact() {
        TestReplica replica = new TestReplica(3).becomeLeader();
        replica.tick(60 * MS);
        replica.appendAccepted(1, 1, 1);
        replica.tick(60 * MS);
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
        replica.tick(60 * MS);
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(replica.group.roleReason()).isEqualTo(RoleReason.QUORUM_LOST);
        assertThat(replica.group.leaderNodeId()).isEqualTo(RaftGroup.NO_NODE);
    }

    @Test
    void electionTimeoutVariesWithSeed() {
        Set<Long> deadlines = new HashSet<>();
        for (int seed = 0; seed < 50; seed++) {
            RaftConfig config = new RaftConfig(
                    7, 0, List.of(0, 1, 2), SimCluster.TIMING, SimCluster.LIMITS, seed, TestGroups.untracked(1));
            long deadline = TestGroups.newGroup(config, new MemoryLog(), HardState.NEW, 0)
                    .state()
                    .electionDeadlineNs;
            assertThat(deadline).isBetween(100 * MS, 200 * MS);
            deadlines.add(deadline / MS);
        }
        assertThat(deadlines).hasSizeGreaterThan(25);
    }

    @Test
    void singleVoterElectsItselfAtOnceAndCommitsOnceDurable() {
        TestReplica replica = new TestReplica(1);
        replica.tick(0);
        assertThat(replica.group.role()).isEqualTo(Role.CANDIDATE);
        assertThat(replica.propose(10)).isEqualTo(RaftGroup.NOT_LEADER);
        replica.sync();
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
        assertThat(replica.propose(10)).isEqualTo(2);
        assertThat(replica.group.commitIndex()).isZero();
        replica.sync();
        assertThat(replica.group.commitIndex()).isEqualTo(2);
    }

    @Test
    void candidateKeepsItsTermWhileItsSyncOutlastsTheElectionTimeout() {
        TestReplica replica = new TestReplica(1);
        for (int i = 0; i < 10; i++) {
            replica.tick(300 * MS);
        }
        replica.group.onTermDurable(1, replica.nowNs, replica.out);
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
        assertThat(replica.group.term()).isEqualTo(1);
    }

    @Test
    void syncOfAnEarlierTermDoesNotCountAsTheCandidatesVote() {
        TestReplica replica = new TestReplica(1).withLog(new HardState(4, RaftGroup.NO_NODE, 0));
        replica.awaitElection();
        replica.group.onTermDurable(4, replica.nowNs, replica.out);
        assertThat(replica.group.role()).isEqualTo(Role.CANDIDATE);
    }

    @Test
    void nonVoterNeverCampaigns() {
        TestReplica replica = new TestReplica(
                new RaftConfig(7, 0, List.of(1, 2), SimCluster.TIMING, SimCluster.LIMITS, 1, TestGroups.untracked(1)));
        for (int i = 0; i < 100; i++) {
            assertThat(replica.tick(50 * MS)).isEmpty();
        }
        assertThat(replica.group.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void rejectsHardStateInconsistentWithLog() {
        TestReplica replica = new TestReplica(1).withLog(new HardState(2, -1, 1), 1, 2);
        org.assertj.core.api.Assertions.assertThatIllegalArgumentException()
                .isThrownBy(() -> TestGroups.newGroup(replica.config, replica.log, new HardState(2, -1, 3), 0))
                .withMessageContaining("commitIndex=3");
        org.assertj.core.api.Assertions.assertThatIllegalArgumentException()
                .isThrownBy(() -> TestGroups.newGroup(replica.config, replica.log, new HardState(1, -1, 1), 0))
                .withMessageContaining("term=1");
    }

    @Test
    void soleVoterHasAReadIndexFromItsFirstCommitUntilItChangesTheMembership() {
        TestReplica replica = new TestReplica(1);
        replica.awaitElection();
        replica.sync();
        assertThat(replica.group.role()).isEqualTo(Role.LEADER);
        assertThat(replica.group.soleVoterReadIndex()).isNegative();

        replica.sync();
        assertThat(replica.group.soleVoterReadIndex()).isPositive().isEqualTo(replica.group.commitIndex());

        assertThat(replica.group.changeMembership(Membership.of(List.of(0), List.of(1)), replica.nowNs))
                .isPositive();
        assertThat(replica.group.soleVoterReadIndex()).isNegative();
    }

    @Test
    void leaderOfSeveralVotersHasNoReadIndexOfItsOwn() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        leader.appendAccepted(1, 1, 1);

        assertThat(leader.group.commitIndex()).isOne();
        assertThat(leader.group.soleVoterReadIndex()).isNegative();
    }
}
