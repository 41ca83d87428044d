package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.BeatState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests fast elections after the leader's process is reported to have stopped. The election timeout is 100 ms and the
 * heartbeat interval is 20 ms.
 */
class StoppedLeaderTest extends PitfallTests {
    private static final int LEADER = 1;
    private static final int RIVAL = 2;

    /** A group id for which node 0 wins the tie-break; see {@link Haste#goesBefore}. */
    private static final int OUR_TURN = 6;

    private static final int RIVALS_TURN = 7;

    private TestReplica follower(RaftTiming timing, int groupId) {
        RaftConfig config = new RaftConfig(groupId, 0, List.of(0, 1, 2), timing, SimCluster.LIMITS, 42, 1);
        TestReplica follower = new TestReplica(config, rules);
        follower.groupId = groupId;
        follower.append(LEADER, 1, 0, 0, 0, 1, 1);
        follower.durable();
        return follower;
    }

    private static boolean tell(TestReplica follower, int stopped) {
        return follower.group.onNodeStopped(stopped, follower.nowNs, follower.out);
    }

    private TestReplica asking(int groupId) {
        TestReplica follower = follower(SimCluster.TIMING, groupId);
        assertThat(tell(follower, LEADER)).isTrue();
        assertThat(only(follower.tick(0), Sent.VoteRequest.class)).hasSize(2).allMatch(Sent.VoteRequest::preVote);
        return follower;
    }

    private static List<Boolean> promises(List<Sent> sent) {
        return only(sent, Sent.VoteReply.class).stream()
                .map(Sent.VoteReply::granted)
                .toList();
    }

    /** Returns the times at which the follower requests pre-votes, in milliseconds from now. */
    private static List<Integer> attemptsWithin(TestReplica follower, int ms) {
        List<Integer> attempts = new ArrayList<>();
        for (int at = 1; at <= ms; at++) {
            if (!only(follower.tick(MS), Sent.VoteRequest.class).isEmpty()) {
                attempts.add(at);
            }
        }
        return attempts;
    }

    @Test
    void pitfall40AClosedPortDoesNotEndThePromiseThatALeaseRestsOn() {
        TestReplica follower = follower(SimCluster.LEASES, RIVALS_TURN);
        tell(follower, LEADER);
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, true, false)).isEmpty();
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, false, false)).isEmpty();
        assertThat(attemptsWithin(follower, 99)).isEmpty();
    }

    @Test
    void theStopOfAnyOtherNodeChangesNothing() {
        TestReplica follower = follower(SimCluster.TIMING, OUR_TURN);
        assertThat(tell(follower, RIVAL)).isFalse();
        assertThat(follower.group.leaderNodeId()).isEqualTo(LEADER);
        assertThat(attemptsWithin(follower, 99)).isEmpty();
    }

    @Test
    void aRestingFollowerWakesAndAsksAtOnce() {
        RaftTiming timing = SimCluster.TIMING.withHibernationAfter(30 * MS);
        TestReplica follower = new TestReplica(TestReplica.configOf(3, timing), rules, true);
        follower.append(LEADER, 1, 0, 0, 0, 1);
        follower.durable();
        follower.heartbeat(LEADER, 1, 1, 1, 7, 0, BeatState.HIBERNATING);
        assertThat(follower.group.isHibernating()).isTrue();
        tell(follower, LEADER);
        assertThat(follower.group.nextDueNs()).isEqualTo(follower.nowNs);
        assertThat(only(follower.tick(0), Sent.VoteRequest.class)).hasSize(2);
    }

    @Test
    void withoutAnswersItAsksLessAndLessOftenAndRaisesNoTerm() {
        TestReplica follower = asking(OUR_TURN);
        List<Integer> attempts = attemptsWithin(follower, 400);
        assertThat(attempts.get(0)).isBetween(8, 16);
        assertThat(attempts.get(1) - attempts.get(0)).isBetween(16, 32);
        assertThat(attempts.get(2) - attempts.get(1)).isBetween(32, 64);
        assertThat(attempts.get(3) - attempts.get(2)).isBetween(100, 200);
        assertThat(follower.group.term()).isEqualTo(1);
    }

    @Test
    void aLeaderThatIsHeardAgainHasItsWholeTimeoutAndItsProtection() {
        TestReplica follower = asking(OUR_TURN);
        follower.append(LEADER, 1, 2, 1, 0);
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, true, false)).isEmpty();
        assertThat(attemptsWithin(follower, 99)).isEmpty();
    }

    @Test
    void neitherACandidateNorItsVoterHurriesARealElection() {
        TestReplica candidate = asking(OUR_TURN);
        candidate.voteReply(RIVAL, 2, true, true);
        assertThat(candidate.group.role()).isEqualTo(Role.CANDIDATE);
        assertThat(attemptsWithin(candidate, 99)).isEmpty();

        TestReplica voter = asking(OUR_TURN);
        assertThat(promises(voter.voteRequest(RIVAL, 2, 2, 1, false, false))).containsExactly(true);
        assertThat(attemptsWithin(voter, 99)).isEmpty();
    }

    @Test
    void ofTwoEqualRivalsOneGivesWayAndCountsNoPromiseAnyMore() {
        TestReplica follower = asking(RIVALS_TURN);
        assertThat(promises(follower.voteRequest(RIVAL, 2, 2, 1, true, false))).containsExactly(true);
        follower.voteReply(RIVAL, 2, true, true);
        assertThat(follower.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(follower.group.term()).isEqualTo(1);
    }

    @Test
    void theOtherPromisesNothingAndAsksAgainAtOnce() {
        TestReplica follower = asking(OUR_TURN);
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, true, false)).isEmpty();
        assertThat(only(follower.tick(0), Sent.VoteRequest.class)).hasSize(2);
    }

    @Test
    void theLongerLogGoesFirstWhoseTurnItMayBe() {
        TestReplica shorter = asking(OUR_TURN);
        assertThat(promises(shorter.voteRequest(RIVAL, 2, 3, 1, true, false))).containsExactly(true);
        assertThat(shorter.group.role()).isEqualTo(Role.FOLLOWER);

        TestReplica longer = asking(RIVALS_TURN);
        assertThat(promises(longer.voteRequest(RIVAL, 2, 1, 1, true, false))).containsExactly(false);
        assertThat(only(longer.tick(0), Sent.VoteRequest.class)).hasSize(2);
    }

    @Test
    void whoShouldRatherNotLeadLetsOthersGoFirst() {
        TestReplica modest = follower(SimCluster.TIMING.withElectionPriority(0), OUR_TURN);
        tell(modest, LEADER);
        assertThat(attemptsWithin(modest, 20)).containsExactly(20);

        TestReplica cold = follower(SimCluster.TIMING, OUR_TURN);
        cold.group.onApplied(0, false, cold.nowNs);
        tell(cold, LEADER);
        assertThat(attemptsWithin(cold, 10)).containsExactly(10);
    }

    /** All followers are notified in the same millisecond, which is the worst case for split votes. */
    @ParameterizedTest(name = "R={0}")
    @ValueSource(ints = {3, 5})
    void theSurvivorsElectInOneTermAndAFractionOfTheTimeout(int size) {
        for (long seed = 1; seed <= 50; seed++) {
            SimCluster cluster = new SimCluster(size, seed);
            cluster.awaitCommit(cluster.proposeUntilTaken());
            SimReplica old = cluster.awaitLeader();
            long term = old.group.term();
            cluster.crash(old.nodeId);
            cluster.run(2);
            long toldNs = cluster.nowNs;
            for (SimReplica replica : cluster.replicas) {
                if (replica.up) {
                    replica.batch(toldNs, g -> g.onNodeStopped(old.nodeId, toldNs, replica.out));
                }
            }
            assertThat(cluster.awaitLeader().group.term()).as("seed %d", seed).isEqualTo(term + 1);
            assertThat(cluster.nowNs - toldNs).as("seed %d", seed).isLessThan(25 * MS);
        }
    }
}
