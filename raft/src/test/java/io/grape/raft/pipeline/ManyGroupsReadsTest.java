package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that linearizable reads on many groups share one heartbeat round, and need none while a lease is valid. */
class ManyGroupsReadsTest {
    private static final int GROUPS = 64;
    private static final int LEASE_PERCENT = 80;

    @TempDir
    Path directory;

    /** A node and the slots of the groups that it leads. */
    private record LeaderGroups(GroupNode node, List<Integer> slots) {
        static LeaderGroups ofBusiestNode(GroupCluster cluster) {
            GroupNode node = cluster.runningNodes().stream()
                    .max(Comparator.comparingInt(GroupNode::leaderCount))
                    .orElseThrow();
            return new LeaderGroups(
                    node,
                    IntStream.range(0, GROUPS).filter(node::isLeader).boxed().toList());
        }

        void read(GroupCluster cluster) {
            slots.forEach(slot -> cluster.read(node, slot, slot));
        }

        List<String> expectedResponses() {
            return slots.stream().map(slot -> "ready r" + slot).toList();
        }
    }

    @Test
    void readsOfAllGroupsAreConfirmedByOneRoundTripPerPeer() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, GROUPS, GroupNode.TIMING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(500);
            LeaderGroups leaderGroups = LeaderGroups.ofBusiestNode(cluster);
            assertThat(leaderGroups.slots()).hasSizeGreaterThan(GROUPS / 4);
            runUntilBetweenHeartbeats(cluster);
            long before = cluster.frames();
            leaderGroups.read(cluster);
            cluster.run(4);
            assertThat(leaderGroups.node().responses)
                    .containsExactlyInAnyOrderElementsOf(leaderGroups.expectedResponses());
            assertThat(cluster.frames() - before)
                    .as(
                            "a frame to each of two peers, and a reply from each, for %d reads",
                            leaderGroups.slots().size())
                    .isEqualTo(4);
        }
    }

    @Test
    void leaseServesReadsImmediatelyButNotAfterPause() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, GROUPS, GroupNode.TIMING.withLease(LEASE_PERCENT), directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(500);
            LeaderGroups leaderGroups = LeaderGroups.ofBusiestNode(cluster);
            runUntilBetweenHeartbeats(cluster);
            long before = cluster.frames();
            leaderGroups.read(cluster);
            leaderGroups.node().step();
            assertThat(leaderGroups.node().responses)
                    .containsExactlyInAnyOrderElementsOf(leaderGroups.expectedResponses());
            assertThat(cluster.frames()).as("no frames sent").isEqualTo(before);

            // The duty cycle reads the clock, then the process pauses for an election timeout.
            leaderGroups.node().responses.clear();
            cluster.isolate(leaderGroups.node().nodeId, true);
            leaderGroups.read(cluster);
            cluster.pauseAfterNextClockRead(GroupNode.TIMING.electionTimeoutNs());
            leaderGroups.node().step();
            assertThat(leaderGroups.node().responses)
                    .as("another node may be leader by now")
                    .isEmpty();
            cluster.run(300);
            assertThat(leaderGroups.node().responses)
                    .hasSameSizeAs(leaderGroups.slots())
                    .allMatch(response -> response.startsWith("rejected "));
        }
    }

    /** Runs to the middle of a heartbeat interval. All groups exchange heartbeats at multiples of the interval. */
    private static void runUntilBetweenHeartbeats(GroupCluster cluster) throws Exception {
        long intervalNs = GroupNode.TIMING.heartbeatIntervalNs();
        while (cluster.nowNs() % intervalNs != intervalNs / 2) {
            cluster.run(1);
        }
    }
}
