package io.grape.raft.core;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.grape.raft.core.membership.Membership;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests cluster bootstrap and the handling of wiped or rolled-back nodes, with identity tracking enabled. */
class MemberIdentityScenario {
    private static final byte[] PAYLOAD = {1, 2, 3};
    private static final int SEEDS = scaled(100);

    private static SimCluster startCluster(int size) {
        SimCluster cluster = SimCluster.withIdentityTracking(size, size, 77, RaftRules.PAPER);
        cluster.awaitLeader();
        cluster.run(50);
        return cluster;
    }

    private static List<SimReplica> followers(SimCluster cluster) {
        SimReplica leader = cluster.awaitLeader();
        return cluster.replicas.stream().filter(r -> r != leader).toList();
    }

    @Test
    void newClusterBootstrapsQuicklyAndBindsStorageIds() {
        SimCluster cluster = SimCluster.withIdentityTracking(3, 3, 5, RaftRules.PAPER);
        for (int ms = 0; ms < 20; ms++) {
            cluster.step();
        }
        assertThat(cluster.replicas).allMatch(r -> r.group.state().incarnations.isJoined());
        SimReplica leader = cluster.awaitLeader();
        assertThat(cluster.nowNs)
                .as("the handshake does not delay the first election")
                .isLessThan(300 * SimCluster.MS);
        cluster.run(20);
        assertThat(leader.group.membership().isBound()).isTrue();
        assertThat(leader.group.lastIndex()).as("no-op and one configuration").isEqualTo(2);
    }

    @Test
    void bootstrapWaitsForAllInitialMembers() {
        SimCluster cluster = SimCluster.withIdentityTracking(3, 3, 5, RaftRules.PAPER);
        cluster.isolate(2);
        cluster.run(1_000);
        assertThat(cluster.leader()).isNull();
        assertThat(cluster.replicas).noneMatch(r -> r.group.state().incarnations.isJoined());
        cluster.healNetwork();
        cluster.makeProgress();
        assertThat(cluster.replicas).allMatch(r -> r.group.state().incarnations.isJoined());
    }

    @Test
    void wipedNodeAndEmptyNodeCannotElectLeader() {
        SimCluster cluster = SimCluster.withIdentityTracking(3, 3, 5, RaftRules.PAPER);
        // Node 2 stays connected just long enough for the others to bootstrap.
        while (!cluster.replicas.get(0).group.state().incarnations.isJoined()
                || !cluster.replicas.get(1).group.state().incarnations.isJoined()) {
            cluster.step();
        }
        cluster.isolate(2);
        SimReplica leader = cluster.awaitLeader();
        SimReplica other = cluster.replicas.get(1 - leader.nodeId);
        long index = cluster.propose(leader, PAYLOAD);
        cluster.run(50);
        assertThat(leader.group.commitIndex()).isGreaterThanOrEqualTo(index);
        cluster.crash(other.nodeId);
        other.restartWiped(cluster.nowNs);
        cluster.crash(leader.nodeId);
        cluster.healNetwork();
        cluster.run(2_000);
        assertThat(cluster.leader())
                .as("neither running node has the committed entry")
                .isNull();
        cluster.restart(leader.nodeId);
        cluster.run(1_000);
        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(leader.group.counters().storageMismatches).isPositive();
    }

    @Test
    void wipedNodeRejoinsAsLearnerAfterRemoval() {
        SimCluster cluster = startCluster(3);
        SimReplica wiped = followers(cluster).getFirst();
        SimReplica other = followers(cluster).getLast();
        cluster.awaitCommit(cluster.propose(cluster.leader(), PAYLOAD));
        cluster.crash(wiped.nodeId);
        wiped.restartWiped(cluster.nowNs);
        cluster.run(500);
        assertThat(wiped.group.state().incarnations.isJoined()).isFalse();
        List<Integer> remaining = List.of(cluster.leader().nodeId, other.nodeId);
        cluster.changeMembership(Membership.ofVoters(remaining));
        cluster.changeMembership(Membership.of(remaining, List.of(wiped.nodeId)));
        cluster.run(100);
        cluster.changeMembership(Membership.ofVoters(List.of(0, 1, 2)));
        cluster.makeProgress();
        assertThat(wiped.group.state().incarnations.isJoined()).isTrue();
        assertThat(cluster.leader().group.membership().storageId(wiped.nodeId))
                .isEqualTo(wiped.identity().storageId());
        cluster.crash(other.nodeId);
        long index = cluster.proposeUntilAccepted();
        cluster.run(100);
        assertThat(cluster.leader().group.commitIndex())
                .as("the rejoined node counts towards the quorum")
                .isGreaterThanOrEqualTo(index);
    }

    @Test
    void rolledBackNodeIsPermanentlyExcluded() {
        SimCluster cluster = startCluster(3);
        SimReplica victim = followers(cluster).getFirst();
        cluster.crash(victim.nodeId);
        MemoryLog copy = victim.log.durableCopy();
        NodeIncarnation copyIdentity = victim.identity();
        cluster.restart(victim.nodeId);
        cluster.awaitCommit(cluster.propose(cluster.awaitLeader(), PAYLOAD));
        cluster.crash(victim.nodeId);
        victim.restartFrom(copy, copyIdentity, cluster.nowNs);
        cluster.run(200);
        assertThat(victim.group.state().incarnations.isJoined()).isFalse();
        cluster.crash(victim.nodeId);
        cluster.restart(victim.nodeId);
        cluster.crash(victim.nodeId);
        cluster.restart(victim.nodeId);
        cluster.run(200);
        assertThat(victim.group.state().incarnations.isJoined())
                .as("still excluded after its start counter passes the recorded one")
                .isFalse();
        SimReplica other =
                followers(cluster).stream().filter(r -> r != victim).findFirst().orElseThrow();
        cluster.crash(other.nodeId);
        long before = cluster.checker.committed();
        cluster.propose(cluster.leader(), PAYLOAD);
        cluster.run(500);
        assertThat(cluster.checker.committed())
                .as("the excluded node does not count towards the quorum")
                .isEqualTo(before);
    }

    @Test
    void nodeWithIntactStorageRejoinsImmediately() {
        SimCluster cluster = startCluster(3);
        SimReplica victim = followers(cluster).getFirst();
        for (int i = 0; i < 5; i++) {
            cluster.crash(victim.nodeId);
            long index = cluster.propose(cluster.awaitLeader(), PAYLOAD);
            cluster.restart(victim.nodeId);
            cluster.run(60);
            assertThat(victim.group.commitIndex()).isGreaterThanOrEqualTo(index);
            assertThat(victim.group.state().incarnations.isJoined()).isTrue();
        }
    }

    @Test
    void corruptReplicaIsRepairedByLeaderAndVotesAgain() {
        SimCluster cluster = startCluster(3);
        SimReplica victim = followers(cluster).getFirst();
        SimReplica other = followers(cluster).getLast();
        long index = 0;
        for (int i = 0; i < 20; i++) {
            index = cluster.propose(cluster.awaitLeader(), PAYLOAD);
            cluster.step();
        }
        cluster.awaitCommit(index);
        cluster.crash(victim.nodeId);
        victim.log.corruptFrom(5);
        cluster.restart(victim.nodeId);
        assertThat(victim.log.isUnderRepair()).isTrue();
        cluster.run(200);
        assertThat(victim.log.isUnderRepair()).isFalse();
        cluster.crash(other.nodeId);
        long next = cluster.proposeUntilAccepted();
        cluster.run(100);
        assertThat(cluster.leader().group.commitIndex()).isGreaterThanOrEqualTo(next);
    }

    @Test
    @Tag("extended")
    void safetyHoldsWhileNodesAreWipedAndReplacedUnderRandomFaults() {
        long wipes = 0;
        long committed = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimCluster cluster = SimCluster.withIdentityTracking(3 + (int) (seed % 2) * 2, 3, seed, RaftRules.PAPER);
            List<String> log = new ArrayList<>();
            try {
                cluster.faults(SimFaults.WIPES);
                cluster.runWithLoad(2_500);
                wipes += cluster.wipes();
                committed += cluster.checker.committed();
                cluster.heal();
                cluster.makeProgress();
            } catch (RuntimeException | AssertionError e) {
                fail("seed=" + seed + " at " + cluster.nowNs / SimCluster.MS + " ms " + log, e);
            }
        }
        assertThat(wipes).as("disks were wiped").isGreaterThan(SEEDS);
        assertThat(committed).as("entries committed under faults").isGreaterThan(SEEDS * 50L);
    }
}
