package io.grape.raft.pipeline;

import static io.grape.raft.pipeline.GroupCluster.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.raft.core.RaftTiming;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests fast failover in virtual time on a network that reports closed ports. The election timeout is 200 ms and the
 * heartbeat interval 40 ms.
 */
class LeaderFailureDetectorTest {
    private static final int SLOT = 0;

    @TempDir
    Path directory;

    private GroupCluster startStableCluster(int groups, RaftTiming timing, boolean downLinksReportClosed)
            throws Exception {
        GroupCluster cluster = new GroupCluster(3, groups, timing, directory);
        cluster.reportClosedPorts(downLinksReportClosed);
        cluster.awaitLeaders(3_000);
        cluster.run(1_000);
        return cluster;
    }

    private static GroupNode leader(GroupCluster cluster) {
        return Objects.requireNonNull(cluster.leaderOf(SLOT));
    }

    private static long fastFailovers(GroupCluster cluster) {
        return cluster.runningNodes().stream()
                .mapToLong(node -> node.consensus.counters().get(PipelineCounter.FAST_FAILOVERS))
                .sum();
    }

    private static void write(GroupCluster cluster, int ms) throws Exception {
        for (int elapsedMs = 0; elapsedMs < ms; elapsedMs++) {
            cluster.propose(SLOT, 64);
            cluster.run(1);
        }
    }

    @ParameterizedTest(name = "hibernating: {0}")
    @ValueSource(booleans = {false, true})
    void idleGroupsOfKilledNodeFailOverWithinTwoHeartbeats(boolean hibernate) throws Exception {
        try (GroupCluster cluster =
                startStableCluster(64, GroupNode.TIMING.withHibernationAfter(hibernate ? 100 * MS : 0), false)) {
            assertThat(leader(cluster).consensus.allIdle()).isEqualTo(hibernate);
            cluster.kill(leader(cluster).nodeId);
            assertThat(cluster.awaitLeaders(3_000)).isLessThan(80);
            assertThat(fastFailovers(cluster)).as("once by each follower").isEqualTo(2);
        }
    }

    @Test
    void busyLeaderFailsOverWithinOneHeartbeat() throws Exception {
        try (GroupCluster cluster = startStableCluster(1, GroupNode.TIMING, false)) {
            write(cluster, 500);
            cluster.kill(leader(cluster).nodeId);
            assertThat(cluster.awaitLeaders(3_000)).isLessThan(25);
        }
    }

    @Test
    void pausedLeaderIsProbedAndKeepsLeadership() throws Exception {
        try (GroupCluster cluster = startStableCluster(1, GroupNode.TIMING, false)) {
            write(cluster, 500);
            GroupNode leader = leader(cluster);
            long term = leader.groups.at(SLOT).status().term();
            leader.pausedUntilNs = cluster.nowNs() + 150 * MS;
            long before = cluster.frames();
            cluster.run(149);
            assertThat(cluster.frames() - before)
                    .as("probes from two followers, 8 ms apart")
                    .isBetween(30L, 44L);
            cluster.run(500);
            assertThat(leader.isLeader(SLOT)).isTrue();
            assertThat(leader.groups.at(SLOT).status().term()).isEqualTo(term);
        }
    }

    @Test
    void oneWayFirewallRejectionDoesNotDeposeLeader() throws Exception {
        try (GroupCluster cluster = startStableCluster(1, GroupNode.TIMING, true)) {
            GroupNode leader = leader(cluster);
            cluster.setLinkDown((leader.nodeId + 1) % 3, leader.nodeId, true);
            cluster.run(2_000);
            assertThat(fastFailovers(cluster)).isZero();
            assertThat(leader.isLeader(SLOT)).isTrue();
        }
    }

    @Test
    void falseDetectionByOneFollowerDoesNotDeposeLeader() throws Exception {
        try (GroupCluster cluster = startStableCluster(1, GroupNode.TIMING, true)) {
            GroupNode leader = leader(cluster);
            long term = leader.groups.at(SLOT).status().term();
            int follower = (leader.nodeId + 1) % 3;
            cluster.setLinkDown(follower, leader.nodeId, true);
            cluster.setLinkDown(leader.nodeId, follower, true);
            cluster.run(2_000);
            assertThat(fastFailovers(cluster)).isEqualTo(1);
            assertThat(leader.isLeader(SLOT)).isTrue();
            assertThat(leader.groups.at(SLOT).status().term()).isEqualTo(term);
        }
    }

    @Test
    void leasesDisableFastFailover() throws Exception {
        try (GroupCluster cluster = startStableCluster(1, GroupNode.TIMING.withLease(80), false)) {
            write(cluster, 500);
            cluster.kill(leader(cluster).nodeId);
            assertThat(cluster.awaitLeaders(3_000)).isGreaterThan(195);
        }
    }

    @Test
    void probingStopsAfterLeadershipTransfer() throws Exception {
        try (GroupCluster cluster = startStableCluster(1, GroupNode.TIMING, false)) {
            GroupNode oldLeader = leader(cluster);
            GroupNode preferred = cluster.node((oldLeader.nodeId + 1) % 3);
            cluster.runningNodes()
                    .forEach(node -> node.consensus.placement().prefer(GroupNode.groupId(SLOT), preferred.nodeId));
            cluster.run(5_000);
            assertThat(preferred.isLeader(SLOT)).isTrue();
            long before = cluster.frames();
            cluster.run(1_000);
            assertThat(cluster.frames() - before)
                    .as("25 heartbeats to two followers, and their replies")
                    .isEqualTo(100);
        }
    }

    @Test
    void hibernatingLeaderWithSlowerKeepaliveIsNotProbed() throws Exception {
        RaftTiming timing = new RaftTiming(400 * MS, 50 * MS, 10 * MS, 4).withHibernationAfter(100 * MS);
        try (GroupCluster cluster = startStableCluster(64, timing, false)) {
            cluster.run(2_000);
            long frames = cluster.frames();

            cluster.run(1_000);

            assertThat(cluster.frames() - frames).as("ten on each of six links").isEqualTo(60);
        }
    }

    @Test
    void leaderChangeCounterIgnoresWrites() throws Exception {
        try (GroupCluster cluster = startStableCluster(1, GroupNode.TIMING, false)) {
            GroupTable follower = cluster.node((leader(cluster).nodeId + 1) % 3).groups;
            long before = follower.leaderChanges();

            write(cluster, 20);
            assertThat(follower.leaderChanges()).isEqualTo(before);

            cluster.kill(leader(cluster).nodeId);
            cluster.run(1_000);
            assertThat(follower.leaderChanges()).isGreaterThan(before);
        }
    }
}
