package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.ofType;
import static io.grape.raft.core.TestReplica.single;
import static io.grape.raft.core.TestReplica.singleTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendOutcome;
import io.grape.raft.core.SentMessage.Append;
import io.grape.raft.core.SentMessage.ReadRequest;
import io.grape.raft.core.SentMessage.ReadResponse;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests both sides of a follower's ReadIndex exchange. */
class FollowerReadsTest {
    private static final RaftTiming TIMING = SimCluster.TIMING;

    private final TestReplica follower = follower(1, 1, 1);

    private static TestReplica follower(long seed, long storageId, long incarnation) {
        var identity = new NodeIncarnation(storageId, incarnation, BootstrapPolicy.TRUSTED, false);
        var replica = new TestReplica(
                new RaftConfig(TestReplica.GROUP, 0, List.of(0, 1, 2), TIMING, SimCluster.LIMITS, seed, identity));
        // The leader's incarnation must be durable before its messages count.
        for (int i = 0; i < 2; i++) {
            replica.append(1, 1, 0, 0, 0, 1, 1);
            replica.sync();
        }
        return replica;
    }

    private static TestReplica leaderWithCommit(int size) {
        var config = TestReplica.configOf(size, TIMING.withCommitDelay(TIMING.heartbeatIntervalNs()));
        TestReplica leader = new TestReplica(config).becomeLeader();
        for (int peer = 1; peer < size; peer++) {
            leader.appendAccepted(peer, 1, 1);
        }
        return leader;
    }

    /** Starts the reads in one batch, and returns the id of their request. */
    private static long read(TestReplica replica, long... tokens) {
        for (long token : tokens) {
            assertThat(replica.group.followerReadIndex(token, replica.nowNs)).isTrue();
        }
        return single(replica.endBatch(), ReadRequest.class).requestId();
    }

    private static List<SentMessage> acknowledgeRound(TestReplica leader, int peer) {
        return leader.reply(peer, leader.group.term(), AppendOutcome.ACCEPTED, 1, 2, 1, -1, 0);
    }

    @Test
    void responseConfirmsOnlyTheReadsThatPrecededItsRequest() {
        long first = read(follower, 1, 2);
        read(follower, 3);
        long third = read(follower, 4);
        follower.readResponse(1, first, 5);
        follower.readResponse(1, first, 5);
        follower.readResponse(1, third + 1, 5);
        assertThat(follower.confirmedReads).containsExactly("1 at 5", "2 at 5");
        follower.readResponse(1, third, 6);
        assertThat(follower.confirmedReads).containsExactly("1 at 5", "2 at 5", "3 at 6", "4 at 6");
    }

    @Test
    void learnerIsAnsweredOnlyOnceAMajorityOfTheVotersHasConfirmedTheLeader() {
        TestReplica leader = leaderWithCommit(3);
        leader.group.changeMembership(Membership.of(List.of(0, 1, 2), List.of(3)), leader.nowNs);
        leader.endBatch();

        assertThat(leader.readRequest(3, leader.group.term(), 7, 1)).noneMatch(ReadResponse.class::isInstance);
        assertThat(acknowledgeRound(leader, 3)).noneMatch(ReadResponse.class::isInstance);
        assertThat(acknowledgeRound(leader, 1)).anyMatch(ReadResponse.class::isInstance);
    }

    @Test
    void responseToAnEarlierTermConfirmsNoNewRead() {
        long old = read(follower, 1);
        follower.readResponse(1, old, 2);
        follower.append(1, 3, 2, 1, 2);
        read(follower, 2);
        follower.readResponse(1, old, 2);
        assertThat(follower.confirmedReads).containsExactly("1 at 2");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"reopened, 2, 1, 1", "wiped, 1, 2, 1", "restarted, 1, 1, 2"})
    void responseToAnEarlierReplicaIsIgnored(String event, long seed, long storageId, long incarnation) {
        TestReplica successor = follower(seed, storageId, incarnation);
        long own = read(successor, 1);
        successor.readResponse(1, read(follower, 1), 2);
        successor.readResponse(1, own, 9);
        assertThat(successor.confirmedReads).containsExactly("1 at 9");
    }

    @Test
    void unansweredRequestIsRepeatedAndFinallyFails() {
        long id = read(follower, 1);
        assertThat(ofType(follower.tick(1), ReadRequest.class)).isEmpty();
        assertThat(follower.group.nextDueNs()).isEqualTo(TIMING.minRetransmitTimeoutNs());
        assertThat(follower.tick(TIMING.minRetransmitTimeoutNs())).contains(new ReadRequest(1, false, id));
        follower.nowNs += TIMING.electionTimeoutNs();
        follower.append(1, 1, 2, 1, 2);
        assertThat(follower.failedReads).containsExactly(1L);
    }

    @Test
    void refusalFailsTheReads() {
        follower.readResponse(1, read(follower, 1, 2), ReadIndexHandler.REFUSED);
        assertThat(follower.failedReads).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @CsvSource({"quarantined", "removed", "repairing", "leaderless"})
    void unfitReplicaAcceptsNoReads(String condition) {
        read(follower, 1);
        switch (condition) {
            case "quarantined" -> follower.group.resign(follower.nowNs, follower.out);
            case "removed" -> follower.appendConfiguration(1, 1, 2, 1, Membership.ofVoters(List.of(1, 2)));
            case "repairing" -> {
                follower.log.corruptFrom(2);
                follower.restart();
                follower.append(1, 1, 1, 1, 1);
                assertThat(follower.group.leaderNodeId()).isEqualTo(1);
            }
            default -> follower.awaitElection();
        }
        assertThat(follower.group.followerReadIndex(2, follower.nowNs)).isFalse();
    }

    @Test
    void leaderOfThreeNeedsNoRound() {
        assertThat(leaderWithCommit(3).readRequest(1, 1, 77, 1)).containsExactly(new ReadResponse(1, false, 77, 1));
    }

    @Test
    void leaderSendsTheCommitIndexThatTheFollowerLacks() {
        TestReplica leader = leaderWithCommit(3);
        Append append = singleTo(leader.readRequest(1, 1, 77, 0), 1, Append.class);
        assertThat(append.leaderCommit()).isEqualTo(1);
        assertThat(leader.endBatch()).isEmpty();
    }

    @Test
    void leaderOfFiveWaitsForAQuorum() {
        TestReplica leader = leaderWithCommit(5);
        assertThat(ofType(leader.readRequest(1, 1, 77, 1), ReadResponse.class)).isEmpty();
        assertThat(acknowledgeRound(leader, 1)).isEmpty();
        assertThat(acknowledgeRound(leader, 2)).containsExactly(new ReadResponse(1, false, 77, 1));
        assertThat(leader.confirmedReads).isEmpty();
    }

    @Test
    void newLeaderWaitsForItsFirstCommit() {
        TestReplica leader = new TestReplica(3).becomeLeader();
        assertThat(ofType(leader.readRequest(1, 1, 77, 0), ReadResponse.class)).isEmpty();
        assertThat(acknowledgeRound(leader, 2)).contains(new ReadResponse(1, false, 77, 1));
    }

    @Test
    void leaderRefusesOtherTermsAndNonMembers() {
        TestReplica leader = leaderWithCommit(3);
        assertThat(leader.readRequest(1, 2, 77, 1)).containsExactly(refusal(1));
        assertThat(leader.readRequest(9, 1, 77, 1)).containsExactly(refusal(9));
    }

    @Test
    void deposedLeaderRefusesPendingAndNewRequests() {
        TestReplica leader = leaderWithCommit(5);
        leader.readRequest(1, 1, 77, 1);
        assertThat(leader.append(2, 2, 1, 1, 1)).contains(refusal(1));
        assertThat(leader.readRequest(1, 2, 77, 1)).containsExactly(refusal(1));
    }

    private static ReadResponse refusal(int to) {
        return new ReadResponse(to, false, 77, ReadIndexHandler.REFUSED);
    }
}
