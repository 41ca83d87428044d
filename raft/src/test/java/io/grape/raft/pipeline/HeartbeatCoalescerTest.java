package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.HeartbeatState;
import io.grape.raft.core.liveness.HeartbeatBatch;
import io.grape.raft.core.liveness.HeartbeatPublisher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a pipeline sends and receives coalesced heartbeats. */
class HeartbeatCoalescerTest {
    private static final GroupNode.Identity NODE = new GroupNode.Identity(0, List.of(0, 1, 2), 1);

    @TempDir
    Path directory;

    @Test
    void oneFramePerPeerConfirmsReadsOfAllGroups() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, 64, GroupNode.TIMING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(200);
            GroupNode node = cluster.runningNodes().stream()
                    .filter(n -> n.leaderCount() > 5)
                    .findFirst()
                    .orElseThrow();
            // Run to a point between heartbeats, so that only the reads cause traffic.
            while (cluster.nowNs() % GroupNode.TIMING.heartbeatIntervalNs() != 10 * GroupCluster.MS) {
                cluster.run(1);
            }
            long sent = node.consensus.counters().get(PipelineCounter.FRAMES);
            int readCount = 0;
            for (int slot = 0; slot < 64; slot++) {
                if (node.isLeader(slot)) {
                    cluster.read(node, slot, slot);
                    readCount++;
                }
            }
            node.consensus.doWork();
            assertThat(node.consensus.counters().get(PipelineCounter.FRAMES) - sent)
                    .as("frames for %d reads", readCount)
                    .isEqualTo(2);
            cluster.run(3);
            assertThat(node.responses).hasSize(readCount).allMatch(response -> response.startsWith("ready r"));
        }
    }

    @Test
    void awakeIdleGroupsSendOneFramePerPeerPerInterval() throws Exception {
        try (GroupCluster cluster = new GroupCluster(3, 256, GroupNode.TIMING, directory)) {
            cluster.awaitLeaders(3_000);
            cluster.run(200);
            long before = cluster.frames();
            cluster.run(1_000);
            assertThat(cluster.frames() - before)
                    .as("frames and replies on six links in 25 intervals")
                    .isBetween(150L, 2L * 6 * 25);
        }
    }

    @Test
    void unknownGroupsInFrameAreCountedAndSkipped() throws Exception {
        List<String> sent = new ArrayList<>();
        PeerSender sender = (to, message, offset, length) -> {
            sent.add(to + " " + RaftRoute.templateId(message, offset));
            return true;
        };
        try (GroupNode node = new GroupNode(NODE, 2, GroupNode.TIMING, directory, () -> 1_000, sender)) {
            HeartbeatBatch heartbeats = new HeartbeatBatch();
            add(heartbeats, GroupNode.groupId(0));
            add(heartbeats, 101);
            add(heartbeats, -1);
            add(heartbeats, GroupNode.groupId(1));
            new HeartbeatPublisher(1, 1, 0)
                    .sendHeartbeats(
                            heartbeats,
                            0,
                            false,
                            (to, frame, offset, length) -> node.inbound.offerRaft(0, frame, offset, length));
            node.step();
            assertThat(node.consensus.counters().get(PipelineCounter.UNKNOWN_GROUPS))
                    .isEqualTo(2);
            assertThat(node.groups.at(0).status().leaderNodeId()).isEqualTo(1);
            assertThat(node.groups.at(1).status().leaderNodeId()).isEqualTo(1);
            assertThat(sent).as("one reply for both groups").containsExactly("1 68");
        }
    }

    @Test
    void emptyFrameGetsReplyAndTruncatedFrameIsCounted() throws Exception {
        List<String> sent = new ArrayList<>();
        PeerSender sender = (to, message, offset, length) -> {
            sent.add(to + " " + RaftRoute.templateId(message, offset) + " " + length);
            return true;
        };
        try (GroupNode node = new GroupNode(NODE, 2, GroupNode.TIMING, directory, () -> 1_000, sender)) {
            new HeartbeatPublisher(1, 1, 0)
                    .sendHeartbeats(new HeartbeatBatch(), 0, true, (to, frame, offset, length) -> {
                        node.inbound.offerRaft(0, frame, offset, length);
                        node.inbound.offerRaft(0, frame, offset, length - 1);
                    });
            node.step();
            assertThat(sent).containsExactly("1 68 32");
            assertThat(node.consensus.counters().get(PipelineCounter.MALFORMED_FRAMES))
                    .isEqualTo(1);
            node.step();
            assertThat(sent).as("only one reply").hasSize(1);
        }
    }

    private static void add(HeartbeatBatch heartbeats, int groupId) {
        heartbeats.add(0, groupId, 3, 0, 0, 1, 0, HeartbeatState.AWAKE.value());
    }
}
