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
    private record Led(GroupNode node, List<Integer> slots) {
        static Led most(GroupCluster cluster) {
            GroupNode node = cluster.living().stream()
                    .max(Comparator.comparingInt(GroupNode::ledGroups))
                    .orElseThrow();
            return new Led(
                    node, IntStream.range(0, GROUPS).filter(node::leads).boxed().toList());
        }

        void read(GroupCluster cluster) {
            slots.forEach(slot -> cluster.read(node, slot, slot));
        }

        List<String> ready() {
            return slots.stream().map(slot -> "ready r" + slot).toList();
        }
    }

    @Test
    void theReadsOfAllGroupsAreConfirmedByOneFrameAPeerAndOneAnswer() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, GROUPS, GroupNode.TIMING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(500);
            Led led = Led.most(cluster);
            assertThat(led.slots()).hasSizeGreaterThan(GROUPS / 4);
            runToTheQuietPartOfAnInterval(cluster);
            long before = cluster.frames();
            led.read(cluster);
            cluster.run(4);
            assertThat(led.node().answers).containsExactlyInAnyOrderElementsOf(led.ready());
            assertThat(cluster.frames() - before)
                    .as(
                            "a frame to each of two peers, and a reply from each, for %d reads",
                            led.slots().size())
                    .isEqualTo(4);
        }
    }

    @Test
    void aLeaseAnswersAtOnceAndAfterAPauseTheLeaderAsksAgain() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, GROUPS, GroupNode.TIMING.withLease(LEASE_PERCENT), directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(500);
            Led led = Led.most(cluster);
            runToTheQuietPartOfAnInterval(cluster);
            long before = cluster.frames();
            led.read(cluster);
            led.node().step();
            assertThat(led.node().answers).containsExactlyInAnyOrderElementsOf(led.ready());
            assertThat(cluster.frames()).as("no frames sent").isEqualTo(before);

            // The duty cycle reads the clock, then the process pauses for an election timeout.
            led.node().answers.clear();
            cluster.isolate(led.node().nodeId, true);
            led.read(cluster);
            cluster.pauseAfterNextLook(GroupNode.TIMING.electionTimeoutNs());
            led.node().step();
            assertThat(led.node().answers).as("another node may be leader by now").isEmpty();
            cluster.run(300);
            assertThat(led.node().answers).hasSameSizeAs(led.slots()).allMatch(answer -> answer.startsWith("rejected "));
        }
    }

    /** Runs to the middle of a heartbeat interval. All groups exchange heartbeats at multiples of the interval. */
    private static void runToTheQuietPartOfAnInterval(GroupCluster cluster) throws Exception {
        long intervalNs = GroupNode.TIMING.heartbeatIntervalNs();
        while (cluster.nowNs() % intervalNs != intervalNs / 2) {
            cluster.run(1);
        }
    }
}
