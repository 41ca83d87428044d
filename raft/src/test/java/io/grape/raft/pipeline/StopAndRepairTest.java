package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.common.FaultException;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.journal.GroupLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clean leader shutdown and journal repair, using three members with real journals and a virtual clock. */
class StopAndRepairTest {
    private static final long MS = 1_000_000;
    private static final List<Integer> MEMBERS = List.of(0, 1, 2);

    @TempDir
    private Path directory;

    private final List<PipelineNode> nodes = new ArrayList<>();
    private final int[] starts = new int[3];
    private long nowNs = MS;

    @AfterEach
    void close() {
        nodes.forEach(PipelineNode::close);
    }

    private PipelineNode open(int id) {
        PeerSender sender = (to, message, offset, length) ->
                to >= nodes.size() || nodes.get(to).inbound.offerRaft(PipelineNode.GROUP, message, offset, length);
        starts[id]++;
        NodeIncarnation incarnation =
                new NodeIncarnation(id + 1, Incarnation.of(starts[id], id), BootstrapPolicy.ALL_MEMBERS, false);
        return new PipelineNode(id, MEMBERS, directory.resolve("n" + id), () -> nowNs, sender, incarnation);
    }

    private PipelineNode startCluster() throws Exception {
        for (int id : MEMBERS) {
            nodes.add(open(id));
        }
        return awaitLeader();
    }

    private PipelineNode awaitLeader() throws Exception {
        for (int i = 0; i < 2_000; i++) {
            runSteps(1);
            for (PipelineNode node : nodes) {
                if (node.isLeader() && node.applied.get() >= node.status().readyIndex()) {
                    return node;
                }
            }
        }
        throw new AssertionError("no leader within 2,000 ms of virtual time");
    }

    private void runSteps(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            nowNs += MS;
            for (PipelineNode node : nodes) {
                node.step(true);
            }
        }
    }

    private static void propose(PipelineNode node, String text) {
        UnsafeBuffer body = new UnsafeBuffer(new byte[64]);
        int length = body.putStringWithoutLengthAscii(0, text);
        assertThat(node.inbound.offerProposal(0, 1, 1, body, 0, length)).isTrue();
    }

    @Test
    void stoppingLeaderTransfersLeadershipBeforeElectionTimeout() throws Exception {
        PipelineNode leader = startCluster();
        propose(leader, "before");
        runSteps(20);
        long term = leader.status().term();
        assertThat(leader.consensus.shutdownTransfer().await(0)).isFalse();
        leader.consensus.shutdownTransfer().request();
        long requestedAtNs = nowNs;
        while (!leader.consensus.shutdownTransfer().await(0)) {
            runSteps(1);
        }
        PipelineNode successor = awaitLeader();
        assertThat(nowNs - requestedAtNs)
                .as("the election timeout is at least 100 ms")
                .isLessThan(50 * MS);
        assertThat(successor).isNotSameAs(leader);
        assertThat(successor.status().term()).as("one election").isEqualTo(term + 1);
        propose(successor, "after");
        runSteps(20);
        assertThat(leader.appliedTexts).containsExactly("before", "after");
    }

    @Test
    void unreachableMemberIsNotChosenAsSuccessor() throws Exception {
        PipelineNode leader = startCluster();
        propose(leader, "before");
        runSteps(20);
        int stoppedId = leader.nodeId == 0 ? 1 : 0;
        PipelineNode stoppedNode = nodes.get(stoppedId);
        for (int i = 0; i < 150; i++) {
            nowNs += MS;
            for (PipelineNode node : nodes) {
                if (node != stoppedNode) {
                    node.step(true);
                }
            }
        }
        leader.consensus.shutdownTransfer().request();
        for (int i = 0; i < 50; i++) {
            nowNs += MS;
            for (PipelineNode node : nodes) {
                if (node != stoppedNode) {
                    node.step(true);
                }
            }
        }
        assertThat(leader.consensus.shutdownTransfer().await(0)).isTrue();
        assertThat(nodes.get(3 - stoppedId - leader.nodeId).isLeader()).isTrue();
    }

    @Test
    void singleMemberCompletesShutdownTransferImmediately() throws Exception {
        PeerSender noPeers = (to, message, offset, length) -> false;
        nodes.add(new PipelineNode(0, List.of(0), directory.resolve("alone"), () -> nowNs, noPeers));
        PipelineNode singleNode = awaitLeader();
        singleNode.consensus.shutdownTransfer().request();
        runSteps(1);
        assertThat(singleNode.consensus.shutdownTransfer().await(0)).isTrue();
        assertThat(singleNode.isLeader()).isTrue();
    }

    @Test
    void memberWithCorruptJournalIsRepairedAndRejoinsQuorum() throws Exception {
        PipelineNode leader = startCluster();
        List<String> proposals = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            proposals.add("entry-" + (1000 + i));
            propose(leader, proposals.getLast());
            runSteps(4);
        }
        runSteps(30);
        int id = (leader.nodeId + 1) % 3;
        nodes.get(id).close();
        corrupt(directory.resolve("n" + id), "entry-1030");
        PipelineNode corruptedNode = open(id);
        nodes.set(id, corruptedNode);

        assertThat(corruptedNode.journal.corruptions()).hasSize(1);
        FaultException corruption = corruptedNode.journal.corruptions().getFirst();
        assertThat(corruption).as("segment, offset and group").hasMessageContainingAll("segment", "offset", "group");
        GroupLog log = corruptedNode.journal.group(PipelineNode.GROUP);
        assertThat(log.isUnderRepair()).isTrue();
        assertThat(log.lastIndex())
                .isLessThan(leader.journal.group(PipelineNode.GROUP).lastIndex());

        runSteps(200);
        assertThat(log.isUnderRepair()).as("repaired by the leader").isFalse();
        assertThat(corruptedNode.appliedTexts).isEqualTo(proposals);

        int third = 3 - id - leader.nodeId;
        PipelineNode other = nodes.get(third);
        propose(leader, "with two");
        for (int i = 0; i < 50; i++) {
            nowNs += MS;
            leader.step(true);
            corruptedNode.step(true);
        }
        assertThat(other.appliedTexts).doesNotContain("with two");
        assertThat(leader.appliedTexts)
                .as("the repaired member counts towards the quorum")
                .contains("with two");
    }

    /** Flips a bit in the already synced entry that contains {@code text}. */
    private static void corrupt(Path node, String text) throws IOException {
        byte[] pattern = text.getBytes(StandardCharsets.US_ASCII);
        try (Stream<Path> files = Files.walk(node)) {
            for (Path file :
                    files.filter(f -> f.toString().endsWith(".journal")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int offset = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
                if (offset >= 0) {
                    try (RandomAccessFile segmentFile = new RandomAccessFile(file.toFile(), "rw")) {
                        segmentFile.seek(offset + pattern.length - 1);
                        segmentFile.write(bytes[offset + pattern.length - 1] ^ 1);
                    }
                    return;
                }
            }
        }
        throw new AssertionError(text + " not found in any segment");
    }
}
