package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.HeartbeatState;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class HibernationTest {
    private static Arguments wakesOn(String description, Consumer<TestReplica> event) {
        return Arguments.of(description, event, false);
    }

    private static Arguments keepsHibernatingOn(String description, Consumer<TestReplica> event) {
        return Arguments.of(description, event, true);
    }

    static List<Arguments> leaderEvents() {
        return List.of(
                wakesOn("a proposal", leader -> assertThat(leader.propose(1)).isPositive()),
                wakesOn("a linearizable read", leader -> leader.group.readIndex(1, leader.nowNs, leader.out)),
                wakesOn("a leadership transfer", leader -> leader.group.transferLeadership(1, leader.nowNs)),
                wakesOn(
                        "a membership change",
                        leader -> leader.group.changeMembership(
                                Membership.of(List.of(0, 1, 2), List.of(3)), leader.nowNs)),
                wakesOn("a pre-vote request", leader -> leader.voteRequest(2, 2, 1, 1, true, false)),
                wakesOn("a duplicate append response", leader -> leader.appendAccepted(1, 1, 1)),
                wakesOn(
                        "a wake-up from a follower",
                        leader -> leader.heartbeatResponse(1, 1, 0, 0, HeartbeatState.WOKEN)),
                wakesOn("a heartbeat with a higher term", leader -> leader.heartbeat(1, 2, 1, 1, 1, 0)),
                wakesOn("a response with a higher term", leader -> leader.heartbeatResponse(1, 2, 3, 0)),
                wakesOn(
                        "the loss of a follower's node",
                        leader -> assertThat(leader.group.onNodeLost(2, leader.nowNs))
                                .isTrue()),
                keepsHibernatingOn(
                        "a duplicate hibernation acknowledgement",
                        leader -> leader.heartbeatResponse(1, 1, 4, 0, HeartbeatState.HIBERNATING)),
                keepsHibernatingOn(
                        "the loss of a non-member node",
                        leader -> assertThat(leader.group.onNodeLost(9, leader.nowNs))
                                .isFalse()),
                keepsHibernatingOn("a read with an expired lease", leader -> {
                    leader.nowNs += 100 * MS;
                    assertThat(leader.group.leaseReadIndex(leader.nowNs)).isEqualTo(RaftGroup.NO_LEASE);
                }),
                keepsHibernatingOn("ten idle minutes", leader -> leader.tick(600_000 * MS)));
    }

    @ParameterizedTest(name = "{0}: hibernating={2}")
    @MethodSource("leaderEvents")
    void hibernatingLeaderWakesOnlyOnRelevantEvents(
            String description, Consumer<TestReplica> event, boolean expectHibernating) {
        TestReplica leader = HibernationFixtures.leader(RaftRules.PAPER);
        assertThat(leader.group.nextDueNs()).isEqualTo(Long.MAX_VALUE);
        event.accept(leader);
        assertThat(leader.group.isHibernating()).isEqualTo(expectHibernating);
        if (!expectHibernating && leader.group.role() == Role.LEADER) {
            assertThat(leader.group.nextDueNs()).isLessThan(Long.MAX_VALUE);
            List<SentMessage> sent = leader.endBatch();
            assertThat(sent.size() + leader.drainHeartbeats().size())
                    .as("the leader contacts its peers immediately")
                    .isPositive();
        }
    }

    static List<Arguments> followerEvents() {
        return List.of(
                wakesOn("an append", follower -> follower.append(1, 1, 1, 1, 1, 1)),
                wakesOn("a heartbeat from an awake leader", follower -> follower.heartbeat(1, 1, 1, 1, 8, 0)),
                wakesOn("a heartbeat with a higher term", follower -> follower.heartbeat(2, 2, 1, 1, 1, 0)),
                wakesOn(
                        "a pre-vote",
                        follower -> assertThat(follower.voteRequest(2, 2, 1, 1, true, false))
                                .as("ignored while the leader's node is alive")
                                .isEmpty()),
                wakesOn(
                        "a vote request",
                        follower -> assertThat(follower.voteRequest(2, 2, 1, 1, false, false))
                                .isEmpty()),
                wakesOn("a TimeoutNow request", follower -> follower.timeoutNow(1, 1)),
                wakesOn(
                        "the loss of the leader's node",
                        follower -> assertThat(follower.group.onNodeLost(1, follower.nowNs))
                                .isTrue()),
                keepsHibernatingOn(
                        "the loss of another follower's node",
                        follower -> assertThat(follower.group.onNodeLost(2, follower.nowNs))
                                .isFalse()),
                keepsHibernatingOn(
                        "a repeated hibernation request",
                        follower -> follower.heartbeat(1, 1, 1, 1, 8, 0, HeartbeatState.HIBERNATING)),
                keepsHibernatingOn(
                        "a rejected proposal",
                        follower -> assertThat(follower.propose(1)).isEqualTo(RaftGroup.NOT_LEADER)),
                keepsHibernatingOn(
                        "ten idle minutes",
                        follower -> assertThat(follower.tick(600_000 * MS)).isEmpty()));
    }

    @ParameterizedTest(name = "{0}: hibernating={2}")
    @MethodSource("followerEvents")
    void hibernatingFollowerWakesOnlyOnRelevantEvents(
            String description, Consumer<TestReplica> event, boolean expectHibernating) {
        TestReplica follower = HibernationFixtures.follower(RaftRules.PAPER);
        assertThat(follower.group.nextDueNs()).isEqualTo(Long.MAX_VALUE);
        event.accept(follower);
        assertThat(follower.group.isHibernating()).isEqualTo(expectHibernating);
        if (!expectHibernating) {
            assertThat(follower.group.nextDueNs())
                    .as("the election timer is running")
                    .isLessThan(follower.nowNs + 300 * MS);
        }
    }

    @Test
    void wokenFollowerWakesLeader() {
        TestReplica follower = HibernationFixtures.follower(RaftRules.PAPER);
        follower.drainResponses();
        follower.voteRequest(2, 2, 1, 1, true, false);
        assertThat(follower.drainResponses()).containsExactly("to 1 term 1 request 0 read 0 WOKEN");
        follower = HibernationFixtures.follower(RaftRules.PAPER);
        follower.drainResponses();
        follower.append(1, 1, 1, 1, 1, 1);
        assertThat(follower.drainResponses())
                .as("no wake-up is sent if the leader woke the follower")
                .isEmpty();
    }

    @Test
    void followerHibernatesOnlyIfLogMatchesAndIsCommitted() {
        long[][] cases = {
            // local entries, heartbeat index, term at that index, expected to hibernate
            {1, 1, 1, 1}, {2, 1, 1, 0}, {1, 2, 1, 0}, {1, 1, 2, 0}, {0, 0, 0, 1}
        };
        for (long[] c : cases) {
            TestReplica follower = new TestReplica(3);
            for (long index = 1; index <= c[0]; index++) {
                follower.append(1, 2, index - 1, index == 1 ? 0 : 1, 0, 1);
            }
            follower.sync();
            follower.heartbeat(1, 2, c[1], c[2], 5, 0, HeartbeatState.HIBERNATING);
            assertThat(follower.group.isHibernating())
                    .as("%d entries, hibernation requested at %d@%d", c[0], c[1], c[2])
                    .isEqualTo(c[3] == 1);
            assertThat(follower.drainResponses().getFirst().endsWith("HIBERNATING"))
                    .isEqualTo(c[3] == 1);
        }
    }

    @Test
    void followerDoesNotHibernateWithUnsyncedEntries() {
        TestReplica follower = new TestReplica(3);
        follower.append(1, 1, 0, 0, 0, 1);
        follower.heartbeat(1, 1, 1, 1, 5, 0, HeartbeatState.HIBERNATING);
        assertThat(follower.group.isHibernating()).isFalse();
        follower.sync();
        follower.heartbeat(1, 1, 1, 1, 6, 0, HeartbeatState.HIBERNATING);
        assertThat(follower.group.isHibernating()).isTrue();
    }

    @Test
    void leaderHibernatesOnlyAfterAllPeers() {
        TestReplica leader = HibernationFixtures.awakeLeader(RaftRules.PAPER);
        HibernationFixtures.idleTicks(leader, 3);
        HibernationFixtures.respondToLastRequest(leader, 1, HeartbeatState.HIBERNATING);
        HibernationFixtures.respondToLastRequest(leader, 2, HeartbeatState.AWAKE);
        assertThat(leader.group.isHibernating()).isFalse();
        HibernationFixtures.respondToLastRequest(leader, 2, HeartbeatState.HIBERNATING);
        assertThat(leader.group.isHibernating()).isTrue();
        leader.drainHeartbeats();
        assertThat(leader.tick(50 * MS)).isEmpty();
        assertThat(leader.drainHeartbeats()).isEmpty();
    }

    @Test
    void leaderIgnoresStaleHibernationAck() {
        TestReplica leader = HibernationFixtures.awakeLeader(RaftRules.PAPER);
        HibernationFixtures.idleTicks(leader, 3);
        long staleRequestId = leader.group.state().peers.find(1).lastRequestId();
        assertThat(leader.drainHeartbeats().getLast()).endsWith("HIBERNATING");
        long index = leader.propose(1);
        leader.endBatch();
        leader.sync();
        leader.appendAccepted(1, index, staleRequestId + 1);
        leader.appendAccepted(2, index, staleRequestId + 1);
        leader.heartbeatResponse(1, 1, staleRequestId, 0, HeartbeatState.HIBERNATING);
        leader.heartbeatResponse(2, 1, staleRequestId, 0, HeartbeatState.HIBERNATING);
        assertThat(leader.group.isHibernating()).isFalse();
        HibernationFixtures.idleTicks(leader, 3);
        leader.heartbeatResponse(1, 1, staleRequestId, 0, HeartbeatState.HIBERNATING);
        leader.heartbeatResponse(2, 1, staleRequestId, 0, HeartbeatState.HIBERNATING);
        assertThat(leader.group.isHibernating())
                .as("no peer acknowledged the new request")
                .isFalse();
    }

    @Test
    void busyLeaderDoesNotRequestHibernation() {
        TestReplica leader = HibernationFixtures.awakeLeader(RaftRules.PAPER);
        HibernationFixtures.idleTicks(leader, 1);
        assertThat(leader.drainHeartbeats()).isNotEmpty().noneMatch(heartbeat -> heartbeat.endsWith("HIBERNATING"));
        leader.propose(1);
        leader.endBatch();
        HibernationFixtures.idleTicks(leader, 3);
        assertThat(leader.drainHeartbeats())
                .as("an entry is not committed")
                .noneMatch(heartbeat -> heartbeat.endsWith("HIBERNATING"));
    }

    @Test
    void hibernationIsDisabledByDefault() {
        TestReplica leader =
                new TestReplica(TestReplica.configOf(3, SimCluster.LEASES), RaftRules.PAPER, true).becomeLeader();
        leader.appendAccepted(1, 1, 1);
        leader.appendAccepted(2, 1, 1);
        for (int i = 0; i < 100; i++) {
            leader.tick(10 * MS);
            HibernationFixtures.respondToLastRequest(leader, 1, HeartbeatState.AWAKE);
        }
        assertThat(leader.drainHeartbeats()).isNotEmpty().noneMatch(heartbeat -> heartbeat.endsWith("HIBERNATING"));
    }

    @Test
    void electionsAreJitteredAfterNodeLoss() {
        int[] electionsPerBucket = new int[8];
        for (int group = 0; group < 400; group++) {
            TestReplica follower = HibernationFixtures.follower(RaftRules.PAPER, group);
            follower.group.onNodeLost(1, follower.nowNs);
            long waitNs = follower.group.nextDueNs() - follower.nowNs;
            assertThat(waitNs).isBetween(20 * MS, 120 * MS);
            electionsPerBucket[(int) ((waitNs - 20 * MS) * 8 / (100 * MS + 1))]++;
        }
        for (int elections : electionsPerBucket) {
            assertThat(elections)
                    .as("elections (of 400) per eighth of the election timeout")
                    .isBetween(25, 80);
        }
    }

    @Test
    void wokenLeaderStepsDownWithoutQuorum() {
        TestReplica leader = HibernationFixtures.leader(RaftRules.PAPER);
        leader.nowNs += 3_000 * MS;
        leader.group.onNodeLost(1, leader.nowNs);
        leader.group.onNodeLost(2, leader.nowNs);
        leader.endBatch();
        for (int i = 0; i < 11; i++) {
            assertThat(leader.group.leaseReadIndex(leader.nowNs)).isEqualTo(RaftGroup.NO_LEASE);
            leader.tick(10 * MS);
        }
        assertThat(leader.group.role()).isEqualTo(Role.FOLLOWER);
        assertThat(leader.group.roleReason()).isEqualTo(RoleReason.QUORUM_LOST);
    }

    @Test
    void wokenLeaderGivesPeersFullTimeoutToRespond() {
        TestReplica leader = HibernationFixtures.leader(RaftRules.PAPER);
        leader.nowNs += 60_000 * MS;
        leader.propose(1);
        leader.endBatch();
        leader.tick(99 * MS);
        assertThat(leader.group.role()).isEqualTo(Role.LEADER);
        leader.tick(2 * MS);
        assertThat(leader.group.roleReason()).as("no peer responded").isEqualTo(RoleReason.QUORUM_LOST);
    }

    /** A hibernating peer has the entire log and must be alive, since its failure would have woken the leader. */
    @Test
    void hibernatingPeersCountAsActiveAndReadyForTransfer() {
        TestReplica leader = HibernationFixtures.leader(RaftRules.PAPER);
        leader.nowNs += 600_000 * MS;
        assertThat(leader.group.isRecentlyActive(1, 1_000 * MS, leader.nowNs)).isTrue();
        assertThat(leader.group.isReadyForTransfer(1, leader.nowNs)).isTrue();
        assertThat(leader.group.isRecentlyActive(9, 1_000 * MS, leader.nowNs)).isFalse();
        leader.group.onNodeLost(2, leader.nowNs);
        leader.nowNs += 2_000 * MS;
        assertThat(leader.group.isRecentlyActive(2, 1_000 * MS, leader.nowNs)).isFalse();
    }

    @Test
    void readOnHibernatingLeaderWaitsForQuorum() {
        TestReplica leader = HibernationFixtures.leader(RaftRules.PAPER);
        leader.group.readIndex(5, leader.nowNs, leader.out);
        leader.endBatch();
        assertThat(leader.confirmedReads).isEmpty();
        String heartbeat = leader.drainHeartbeats().getFirst();
        assertThat(heartbeat).contains("read 1");
        leader.heartbeatResponse(1, 1, leader.group.state().peers.find(1).lastRequestId(), 1);
        assertThat(leader.confirmedReads).containsExactly("5 at 1");
    }

    @Test
    void proposalThatWakesLeaderIsReplicated() {
        TestReplica leader = HibernationFixtures.leader(RaftRules.PAPER);
        long index = leader.group.propose((short) 1, new UnsafeBuffer(new byte[3]), 0, 3, leader.nowNs, leader.out);
        assertThat(index).isEqualTo(2);
        assertThat(leader.endBatch())
                .hasSize(2)
                .allMatch(sent -> sent instanceof SentMessage.Append append && append.entries() == 1);
    }
}
