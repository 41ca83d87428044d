package io.grape.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.membership.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests end-to-end cluster behavior on a simulated network with scripted faults. */
class ClusterScenario {
    private static final byte[] PAYLOAD = {1, 2, 3};

    private static SimCluster startCluster(int size) {
        SimCluster cluster = new SimCluster(size, 77);
        cluster.awaitLeader();
        return cluster;
    }

    private static List<SimReplica> followers(SimCluster cluster) {
        SimReplica leader = cluster.awaitLeader();
        return cluster.replicas.stream().filter(r -> r != leader).toList();
    }

    private static long leaderCount(SimCluster cluster) {
        return cluster.replicas.stream()
                .filter(r -> r.up && r.group.role() == Role.LEADER)
                .count();
    }

    /** Partitions the given replicas from the rest of the cluster. */
    private static void partition(SimCluster cluster, List<SimReplica> side) {
        for (SimReplica a : side) {
            for (SimReplica b : cluster.replicas) {
                if (!side.contains(b)) {
                    cluster.cut(a.nodeId, b.nodeId);
                    cluster.cut(b.nodeId, a.nodeId);
                }
            }
        }
    }

    @ParameterizedTest(name = "R={0}")
    @DisplayName("three-node and five-node election")
    @ValueSource(ints = {3, 5})
    void electsSingleLeader(int size) {
        SimCluster cluster = startCluster(size);
        cluster.run(100);
        SimReplica leader = cluster.awaitLeader();
        assertThat(leaderCount(cluster)).isEqualTo(1);
        assertThat(cluster.replicas).allMatch(r -> r.group.leaderNodeId() == leader.nodeId);
        assertThat(cluster.replicas).allMatch(r -> r.group.term() == leader.group.term());
    }

    @Test
    @DisplayName("network partition: minority leader")
    void minorityLeaderStepsDownAndMajorityElectsNewLeader() {
        SimCluster cluster = startCluster(5);
        SimReplica oldLeader = cluster.awaitLeader();
        SimReplica minorityFollower = followers(cluster).getFirst();
        partition(cluster, List.of(oldLeader, minorityFollower));
        long lost = cluster.propose(oldLeader, PAYLOAD);
        cluster.run(1_000);
        assertThat(oldLeader.group.role()).isNotEqualTo(Role.LEADER);
        assertThat(oldLeader.group.commitIndex()).isLessThan(lost);
        SimReplica leader = cluster.leader();
        assertThat(leader).isNotIn(oldLeader, minorityFollower);
        long retained = cluster.propose(leader, PAYLOAD);
        cluster.run(50);
        assertThat(leader.group.commitIndex()).isGreaterThanOrEqualTo(retained);
        cluster.healNetwork();
        cluster.awaitCommit(retained);
        assertThat(oldLeader.log.termAt(lost)).as("the lost entry is replaced").isNotEqualTo(1);
    }

    @Test
    @DisplayName("network partition: split in two")
    void evenPartitionPreventsCommits() {
        SimCluster cluster = startCluster(4);
        SimReplica leader = cluster.awaitLeader();
        SimReplica minorityFollower = followers(cluster).getFirst();
        long before = cluster.checker.committed();
        partition(cluster, List.of(leader, minorityFollower));
        cluster.propose(leader, PAYLOAD);
        cluster.run(2_000);
        assertThat(leaderCount(cluster)).isZero();
        assertThat(cluster.checker.committed()).isEqualTo(before);
        cluster.healNetwork();
        cluster.makeProgress();
    }

    @Test
    @DisplayName("network partition: isolated follower")
    void isolatedFollowerRejoinsWithoutElection() {
        SimCluster cluster = startCluster(3);
        SimReplica leader = cluster.awaitLeader();
        SimReplica isolated = followers(cluster).getFirst();
        long term = leader.group.term();
        cluster.isolate(isolated.nodeId);
        cluster.run(2_000);
        assertThat(isolated.group.role()).isNotEqualTo(Role.LEADER);
        long index = cluster.propose(leader, PAYLOAD);
        cluster.healNetwork();
        cluster.awaitCommit(index);
        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(leader.group.term()).as("no election").isEqualTo(term);
        assertThat(isolated.group.term()).isEqualTo(term);
    }

    @Test
    @DisplayName("network partition: two seconds, then healed")
    void onlyMajorityWritesSurviveTwoSecondPartition() {
        SimCluster cluster = startCluster(5);
        SimReplica oldLeader = cluster.awaitLeader();
        List<SimReplica> minority = List.of(oldLeader, followers(cluster).getFirst());
        long committed = cluster.propose(oldLeader, PAYLOAD);
        cluster.awaitCommit(committed);
        partition(cluster, minority);
        List<Long> lost = new ArrayList<>();
        List<Long> retained = new ArrayList<>();
        for (int ms = 0; ms < 2_000; ms++) {
            cluster.step();
            for (SimReplica replica : cluster.replicas) {
                if (ms % 50 == 0 && replica.group.role() == Role.LEADER) {
                    long index = cluster.propose(replica, PAYLOAD);
                    (minority.contains(replica) ? lost : retained).add(index);
                }
            }
        }
        assertThat(lost).isNotEmpty();
        assertThat(retained).hasSizeGreaterThan(10);
        assertThat(minority).allMatch(r -> r.group.commitIndex() < lost.getFirst());
        cluster.healNetwork();
        cluster.awaitCommit(retained.getLast());
        assertThat(leaderCount(cluster)).isEqualTo(1);
    }

    @Test
    @DisplayName("split brain prevention")
    void isolatedLeaderNeverCommits() {
        SimCluster cluster = startCluster(5);
        for (int round = 0; round < 10; round++) {
            SimReplica leader = cluster.awaitLeader();
            cluster.isolate(leader.nodeId);
            long before = leader.group.commitIndex();
            cluster.propose(leader, PAYLOAD);
            cluster.run(400);
            assertThat(leader.group.commitIndex()).isEqualTo(before);
            SimReplica other = cluster.leader();
            assertThat(other).isNotNull().isNotSameAs(leader);
            assertThat(other.group.term()).isGreaterThan(leader.group.term());
            cluster.healNetwork();
            cluster.run(100);
        }
    }

    @Test
    @DisplayName("rapid leader change")
    void repeatedLeadershipTransfersLoseNoEntries() {
        SimCluster cluster = startCluster(3);
        for (int i = 0; i < 50; i++) {
            SimReplica leader = cluster.awaitLeader();
            long index = cluster.propose(leader, PAYLOAD);
            cluster.awaitCommit(index);
            int target = (leader.nodeId + 1) % 3;
            leader.batch(
                    cluster.nowNs,
                    g -> assertThat(g.transferLeadership(target, cluster.nowNs)).isTrue());
            cluster.run(20);
            assertThat(cluster.awaitLeader().nodeId).isEqualTo(target);
        }
        assertThat(cluster.awaitLeader().group.term()).isLessThanOrEqualTo(55);
        assertThat(cluster.checker.committed()).isGreaterThanOrEqualTo(100);
    }

    @Test
    @DisplayName("log conflict resolution")
    void uncommittedEntriesOfIsolatedLeaderAreOverwritten() {
        SimCluster cluster = startCluster(3);
        SimReplica oldLeader = cluster.awaitLeader();
        cluster.isolate(oldLeader.nodeId);
        for (int i = 0; i < 20; i++) {
            cluster.propose(oldLeader, PAYLOAD);
        }
        cluster.run(500);
        SimReplica leader = cluster.leader();
        long index = 0;
        for (int i = 0; i < 30; i++) {
            index = cluster.propose(leader, PAYLOAD);
        }
        cluster.healNetwork();
        cluster.awaitCommit(index);
        for (long i = 1; i <= index; i++) {
            assertThat(oldLeader.log.termAt(i)).isEqualTo(leader.log.termAt(i));
        }
    }

    @Test
    @DisplayName("concurrent appends")
    void proposalsCommitInOrder() {
        SimCluster cluster = startCluster(3);
        SimReplica leader = cluster.awaitLeader();
        long first = cluster.propose(leader, new byte[] {0});
        for (int i = 1; i < 200; i++) {
            assertThat(cluster.propose(leader, new byte[] {(byte) i})).isEqualTo(first + i);
        }
        cluster.awaitCommit(first + 199);
        for (SimReplica replica : cluster.replicas) {
            for (int i = 0; i < 200; i++) {
                int offset = i;
                assertThat(payload(replica, first + offset)).containsExactly((byte) offset);
            }
        }
    }

    private static byte[] payload(SimReplica replica, long index) {
        org.agrona.concurrent.UnsafeBuffer buffer =
                new org.agrona.concurrent.UnsafeBuffer(new byte[replica.log.payloadLengthAt(index)]);
        replica.log.copyPayload(index, buffer, 0);
        return buffer.byteArray();
    }

    @Test
    @DisplayName("follower, leader and multiple failures")
    void commitsRequireMajorityAndCrashedNodesCatchUp() {
        SimCluster cluster = startCluster(5);
        SimReplica follower = followers(cluster).getFirst();
        cluster.crash(follower.nodeId);
        long index = cluster.proposeUntilAccepted();
        SimReplica leader = cluster.awaitLeader();
        cluster.run(100);
        assertThat(leader.group.commitIndex()).isGreaterThanOrEqualTo(index);
        cluster.crash(leader.nodeId);
        SimReplica second = cluster.awaitLeader();
        assertThat(second).isNotSameAs(leader);
        SimReplica third = cluster.replicas.stream()
                .filter(r -> r.up && r != second)
                .findFirst()
                .orElseThrow();
        cluster.crash(third.nodeId);
        long before = cluster.checker.committed();
        cluster.propose(second, PAYLOAD);
        cluster.run(500);
        assertThat(cluster.checker.committed())
                .as("two of five nodes are not a quorum")
                .isEqualTo(before);
        assertThat(leaderCount(cluster)).isZero();
        cluster.heal();
        cluster.makeProgress();
    }

    @Test
    @DisplayName("replication throughput")
    void appendsAreBatched() {
        SimCluster cluster = startCluster(3);
        SimReplica leader = cluster.awaitLeader();
        long packetsBefore = cluster.packetsSent();
        long index = 0;
        for (int i = 0; i < 200; i++) {
            for (int j = 0; j < 5; j++) {
                index = cluster.propose(leader, PAYLOAD);
            }
            cluster.step();
        }
        cluster.awaitCommit(index);
        long packets = cluster.packetsSent() - packetsBefore;
        assertThat(index).isGreaterThan(1_000);
        assertThat(packets).as("messages for 1,000 proposals on two followers").isLessThan(4_500);
    }

    @Test
    @DisplayName("long run: a day without a fault")
    @Tag("slow")
    void leaderIsStableForSimulatedDay() {
        // Uses the default node timing. Each step is one heartbeat interval, so a day takes 1,728,000 steps.
        RaftTiming defaultTiming = new RaftTiming(400 * SimCluster.MS, 50 * SimCluster.MS, 20 * SimCluster.MS, 4);
        SimCluster cluster = new SimCluster(3, 3, defaultTiming, 6, RaftRules.PAPER);
        cluster.stepNs(50 * SimCluster.MS);
        SimReplica leader = cluster.awaitLeader();
        long term = leader.group.term();
        long endNs = cluster.nowNs + TimeUnit.DAYS.toNanos(1);
        for (int i = 0; cluster.nowNs < endNs; i++) {
            cluster.step();
            if (i % 2_000 == 0) {
                cluster.propose(leader, PAYLOAD);
            }
        }
        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(leader.group.term()).isEqualTo(term);
        assertThat(leader.group.counters().elections).isEqualTo(1);
        assertThat(leader.group.commitIndex()).isGreaterThan(860);
    }

    @Test
    void groupGrowsToThreeVotersAndRemovesInitialMember() {
        SimCluster cluster = new SimCluster(4, 1, SimCluster.TIMING, 3, RaftRules.PAPER);
        cluster.awaitLeader();
        changeMembership(cluster, Membership.of(List.of(0), List.of(1, 2)));
        changeMembership(cluster, Membership.of(List.of(0, 1, 2), List.of(3)));
        changeMembership(cluster, Membership.ofVoters(List.of(1, 2, 3)));
        SimReplica leader = cluster.awaitLeader();
        assertThat(leader.nodeId).isNotZero();
        cluster.crash(0);
        cluster.run(200);
        long index = cluster.proposeUntilAccepted();
        cluster.awaitCommit(index);
    }

    @Test
    void membersAreAddedReplacedAndRemovedInOneChange() {
        SimCluster cluster = new SimCluster(5, 3, SimCluster.TIMING, 11, RaftRules.PAPER);
        cluster.awaitLeader();
        changeMembership(cluster, Membership.of(List.of(0, 1, 2), List.of(3, 4)));
        Membership target = Membership.of(List.of(1, 3, 4), List.of(2));
        changeMembership(cluster, target);

        SimReplica leader = cluster.awaitLeader();
        assertThat(leader.group.membership()).isEqualTo(target);
        cluster.crash(0);
        cluster.crash(2);
        long index = cluster.proposeUntilAccepted();
        cluster.runWithLoad(300);
        assertThat(cluster.checker.committed())
                .as("commits need neither the removed node nor the learner")
                .isGreaterThan(index);
    }

    private static void changeMembership(SimCluster cluster, Membership target) {
        cluster.changeMembership(target);
    }

    @Test
    void laggingFollowerCatchesUpFromSnapshotAfterCompaction() {
        SimCluster cluster = startCluster(3);
        SimReplica lagging = followers(cluster).getFirst();
        cluster.isolate(lagging.nodeId);
        SimReplica leader = cluster.awaitLeader();
        long index = 0;
        for (int i = 0; i < 300; i++) {
            index = cluster.propose(leader, PAYLOAD);
            cluster.step();
        }
        cluster.run(50);
        cluster.snapshot(leader);
        assertThat(leader.log.firstIndex()).isGreaterThan(lagging.log.lastIndex());
        cluster.healNetwork();
        cluster.awaitCommit(index);
        assertThat(lagging.group.counters().snapshotsInstalled).isEqualTo(1);
        assertThat(lagging.snapshots.chunksWritten).as("chunks of 4 KiB").isGreaterThan(3);
    }

    @Test
    void wipedNodeIsRejectedUnderItsOldNodeId() {
        SimCluster cluster = startCluster(3);
        SimReplica leader = cluster.awaitLeader();
        SimReplica wiped = followers(cluster).getFirst();
        SimReplica other = followers(cluster).getLast();
        cluster.awaitCommit(cluster.propose(leader, PAYLOAD));
        cluster.crash(wiped.nodeId);
        wiped.restartWiped(cluster.nowNs);
        cluster.isolate(other.nodeId);
        long before = cluster.checker.committed();
        cluster.propose(leader, PAYLOAD);
        cluster.run(1_000);
        assertThat(cluster.checker.committed())
                .as("a wiped node must not count towards the quorum")
                .isEqualTo(before);
        assertThat(leader.group.counters().staleIncarnations).isPositive();
    }
}
