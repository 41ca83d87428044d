package io.grape.raft.core;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a group that alternates between load and hibernation under seeded faults. */
class HibernationScenario {
    private static final int SEEDS = scaled(60);
    private static final SimFaults MODERATE_FAULTS = new SimFaults(20, 20, 8, 1, 2, 4, 0);

    /** Creates a cluster with hibernation, which {@link SimCluster} enables for seeds that are multiples of four. */
    private static SimCluster cluster(int size, long seed, RaftRules rules) {
        return new SimCluster(size, size, SimCluster.LEASES, seed * 4, rules);
    }

    private static boolean allHibernating(SimCluster cluster) {
        return cluster.replicas.stream().allMatch(replica -> replica.up && replica.group.isHibernating());
    }

    private static void idle(SimCluster cluster, int steps) {
        for (int i = 0; i < steps; i++) {
            cluster.step();
            for (SimReplica replica : cluster.replicas) {
                if (replica.up) {
                    cluster.checker.checkLeaseRead(replica, cluster.nowNs);
                }
            }
        }
    }

    @ParameterizedTest(name = "R={0}")
    @ValueSource(ints = {2, 3, 5})
    @Tag("extended")
    void groupRecoversFromFaultsAndHibernatesAgain(int size) {
        int hibernatedRounds = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimCluster cluster = cluster(size, seed, RaftRules.PAPER);
            try {
                for (int round = 0; round < 6; round++) {
                    cluster.faults(SimFaults.NONE);
                    cluster.runWithLoad(30);
                    idle(cluster, 250);
                    hibernatedRounds += allHibernating(cluster) ? 1 : 0;
                    cluster.faults(MODERATE_FAULTS);
                    idle(cluster, 250);
                    cluster.runWithLoad(50);
                }
                cluster.heal();
                cluster.makeProgress();
                idle(cluster, 600);
                assertThat(allHibernating(cluster))
                        .as("the group hibernates at the end")
                        .isTrue();
            } catch (RuntimeException | AssertionError e) {
                fail("R=" + size + " seed=" + seed + " at " + cluster.nowNs / SimCluster.MS + " ms", e);
            }
        }
        assertThat(hibernatedRounds)
                .as("rounds in which all replicas hibernated")
                .isGreaterThan(SEEDS);
    }

    @Test
    @Tag("extended")
    void hibernatingGroupElectsNewLeaderOnlyAfterLeaderCrash() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimCluster cluster = cluster(3, seed, RaftRules.PAPER);
            SimReplica leader = cluster.awaitLeader();
            long index = cluster.proposeUntilAccepted();
            cluster.awaitCommit(index);
            idle(cluster, 5_000);
            assertThat(allHibernating(cluster)).as("seed %d", seed).isTrue();
            assertThat(cluster.leader())
                    .as("the leader is unchanged after five idle seconds")
                    .isSameAs(leader);
            cluster.crash(leader.nodeId);
            idle(cluster, 1_500);
            assertThat(cluster.leader()).as("seed %d", seed).isNotNull().isNotSameAs(leader);
        }
    }

    @Test
    void hibernatingGroupStaysLeaderlessIfNodeLossIsIgnored() {
        SimCluster cluster = cluster(3, 1, InjectedBug.HIBERNATING_FOLLOWER_IGNORES_LOST_NODE.rules);
        SimReplica leader = cluster.awaitLeader();
        idle(cluster, 1_000);
        assertThat(allHibernating(cluster)).isTrue();
        cluster.crash(leader.nodeId);
        idle(cluster, 5_000);
        assertThat(cluster.leader()).as("the injected bug prevents an election").isNull();
    }

    @Test
    void hibernatingGroupSendsOnlyNodeHeartbeats() {
        SimCluster cluster = cluster(3, 7, RaftRules.PAPER);
        cluster.awaitLeader();
        idle(cluster, 1_000);
        long before = cluster.packetsSent();
        idle(cluster, 1_000);
        assertThat(cluster.packetsSent() - before)
                .as("up to 50 heartbeats and responses for each of two peers")
                .isBetween(150L, 200L);
    }
}
