package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.HeartbeatState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests fast elections after the leader's process is reported to have stopped. The election timeout is 100 ms and the
 * heartbeat interval is 20 ms.
 */
class FastElectionTest extends PitfallTests {
    private static final int LEADER = 1;
    private static final int RIVAL = 2;

    /** A group id for which node 0 wins the tie-break; see {@link FastElectionTimer#winsTieBreak}. */
    private static final int LOCAL_WINS_GROUP = 6;

    private static final int RIVAL_WINS_GROUP = 7;

    private TestReplica follower(RaftTiming timing, int groupId) {
        RaftConfig config =
                new RaftConfig(groupId, 0, List.of(0, 1, 2), timing, SimCluster.LIMITS, 42, TestGroups.untracked(1));
        TestReplica follower = new TestReplica(config, rules);
        follower.groupId = groupId;
        follower.append(LEADER, 1, 0, 0, 0, 1, 1);
        follower.sync();
        return follower;
    }

    private static boolean reportStopped(TestReplica follower, int stoppedNodeId) {
        return follower.group.onNodeStopped(stoppedNodeId, follower.nowNs, follower.out);
    }

    private TestReplica preCandidate(int groupId) {
        TestReplica follower = follower(SimCluster.TIMING, groupId);
        assertThat(reportStopped(follower, LEADER)).isTrue();
        assertThat(ofType(follower.tick(0), SentMessage.VoteRequest.class))
                .hasSize(2)
                .allMatch(SentMessage.VoteRequest::preVote);
        return follower;
    }

    private static List<Boolean> grants(List<SentMessage> sent) {
        return ofType(sent, SentMessage.VoteReply.class).stream()
                .map(SentMessage.VoteReply::granted)
                .toList();
    }

    /** Returns the times at which the follower requests pre-votes, in milliseconds from now. */
    private static List<Integer> attemptsWithin(TestReplica follower, int ms) {
        List<Integer> attempts = new ArrayList<>();
        for (int elapsedMs = 1; elapsedMs <= ms; elapsedMs++) {
            if (!ofType(follower.tick(MS), SentMessage.VoteRequest.class).isEmpty()) {
                attempts.add(elapsedMs);
            }
        }
        return attempts;
    }

    @Test
    void pitfall40ClosedPortDoesNotOverrideLease() {
        TestReplica follower = follower(SimCluster.LEASES, RIVAL_WINS_GROUP);
        reportStopped(follower, LEADER);
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, true, false)).isEmpty();
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, false, false)).isEmpty();
        assertThat(attemptsWithin(follower, 99)).isEmpty();
    }

    @Test
    void stopOfNonLeaderIsIgnored() {
        TestReplica follower = follower(SimCluster.TIMING, LOCAL_WINS_GROUP);
        assertThat(reportStopped(follower, RIVAL)).isFalse();
        assertThat(follower.group.leaderNodeId()).isEqualTo(LEADER);
        assertThat(attemptsWithin(follower, 99)).isEmpty();
    }

    @Test
    void hibernatingFollowerStartsPreVoteImmediately() {
        RaftTiming timing = SimCluster.TIMING.withHibernationAfter(30 * MS);
        TestReplica follower = new TestReplica(TestReplica.configOf(3, timing), rules, true);
        follower.append(LEADER, 1, 0, 0, 0, 1);
        follower.sync();
        follower.heartbeat(LEADER, 1, 1, 1, 7, 0, HeartbeatState.HIBERNATING);
        assertThat(follower.group.isHibernating()).isTrue();
        reportStopped(follower, LEADER);
        assertThat(follower.group.nextDueNs()).isEqualTo(follower.nowNs);
        assertThat(ofType(follower.tick(0), SentMessage.VoteRequest.class)).hasSize(2);
    }

    @Test
    void preVoteRetriesBackOffWithoutIncrementingTerm() {
        TestReplica follower = preCandidate(LOCAL_WINS_GROUP);
        List<Integer> attempts = attemptsWithin(follower, 400);
        assertThat(attempts.get(0)).isBetween(8, 16);
        assertThat(attempts.get(1) - attempts.get(0)).isBetween(16, 32);
        assertThat(attempts.get(2) - attempts.get(1)).isBetween(32, 64);
        assertThat(attempts.get(3) - attempts.get(2)).isBetween(100, 200);
        assertThat(follower.group.term()).isEqualTo(1);
    }

    @Test
    void leaderContactRestoresTimeoutAndStickiness() {
        TestReplica follower = preCandidate(LOCAL_WINS_GROUP);
        follower.append(LEADER, 1, 2, 1, 0);
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, true, false)).isEmpty();
        assertThat(attemptsWithin(follower, 99)).isEmpty();
    }

    @Test
    void realElectionUsesNormalTimeout() {
        TestReplica candidate = preCandidate(LOCAL_WINS_GROUP);
        candidate.voteReply(RIVAL, 2, true, true);
        assertThat(candidate.group.role()).isEqualTo(Role.CANDIDATE);
        assertThat(attemptsWithin(candidate, 99)).isEmpty();

        TestReplica voter = preCandidate(LOCAL_WINS_GROUP);
        assertThat(grants(voter.voteRequest(RIVAL, 2, 2, 1, false, false))).containsExactly(true);
        assertThat(attemptsWithin(voter, 99)).isEmpty();
    }

    @Test
    void tieBreakLoserYieldsAndIgnoresLaterPreVotes() {
        TestReplica follower = preCandidate(RIVAL_WINS_GROUP);
        assertThat(grants(follower.voteRequest(RIVAL, 2, 2, 1, true, false))).containsExactly(true);
        follower.voteReply(RIVAL, 2, true, true);
        assertThat(follower.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(follower.group.term()).isEqualTo(1);
    }

    @Test
    void tieBreakWinnerIgnoresRivalAndRetriesImmediately() {
        TestReplica follower = preCandidate(LOCAL_WINS_GROUP);
        assertThat(follower.voteRequest(RIVAL, 2, 2, 1, true, false)).isEmpty();
        assertThat(ofType(follower.tick(0), SentMessage.VoteRequest.class)).hasSize(2);
    }

    @Test
    void longerLogOverridesTieBreak() {
        TestReplica shorter = preCandidate(LOCAL_WINS_GROUP);
        assertThat(grants(shorter.voteRequest(RIVAL, 2, 3, 1, true, false))).containsExactly(true);
        assertThat(shorter.group.role()).isEqualTo(Role.FOLLOWER);

        TestReplica longer = preCandidate(RIVAL_WINS_GROUP);
        assertThat(grants(longer.voteRequest(RIVAL, 2, 1, 1, true, false))).containsExactly(false);
        assertThat(ofType(longer.tick(0), SentMessage.VoteRequest.class)).hasSize(2);
    }

    @Test
    void coldReplicaDelaysPreVote() {
        TestReplica cold = follower(SimCluster.TIMING, LOCAL_WINS_GROUP);
        cold.group.onApplied(0, false, cold.nowNs);
        reportStopped(cold, LEADER);
        assertThat(attemptsWithin(cold, 10)).containsExactly(10);
    }

    /** All followers are notified in the same millisecond, which is the worst case for split votes. */
    @ParameterizedTest(name = "R={0}")
    @ValueSource(ints = {3, 5})
    void failoverTakesOneTermAndFractionOfTimeout(int size) {
        for (long seed = 1; seed <= 50; seed++) {
            SimCluster cluster = new SimCluster(size, seed);
            cluster.awaitCommit(cluster.proposeUntilAccepted());
            SimReplica oldLeader = cluster.awaitLeader();
            long term = oldLeader.group.term();
            cluster.crash(oldLeader.nodeId);
            cluster.run(2);
            long reportedNs = cluster.nowNs;
            for (SimReplica replica : cluster.replicas) {
                if (replica.up) {
                    replica.batch(reportedNs, g -> g.onNodeStopped(oldLeader.nodeId, reportedNs, replica.out));
                }
            }
            assertThat(cluster.awaitLeader().group.term()).as("seed %d", seed).isEqualTo(term + 1);
            assertThat(cluster.nowNs - reportedNs).as("seed %d", seed).isLessThan(25 * MS);
        }
    }
}
