package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.lmax.disruptor.Sequence;
import com.sun.management.ThreadMXBean;
import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.InstallSnapshotReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadIndexRequestDecoder;
import io.grape.codecs.sbe.ReadIndexResponseDecoder;
import io.grape.codecs.sbe.TimeoutNowDecoder;
import io.grape.codecs.sbe.TimeoutNowEncoder;
import io.grape.codecs.sbe.VoteReplyDecoder;
import io.grape.codecs.sbe.VoteRequestDecoder;
import io.grape.raft.core.HardState;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.TestGroups;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManyGroupsTest {
    private static final int WINDOWS = 60;
    private static final int WINDOW_CYCLES = 10;

    @TempDir
    Path directory;

    private @Nullable GroupCluster cluster;

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private GroupCluster start(int size, int groups) {
        cluster = new GroupCluster(size, groups, GroupNode.TIMING, directory);
        return cluster;
    }

    @Test
    void recordsOfAllGroupsInOneCycleShareOneWrite() throws Exception {
        GroupCluster singleNode = start(1, 64);
        singleNode.awaitLeaders(1_000);
        GroupNode node = singleNode.node(0);
        long before = node.consensus.counters().get(PipelineCounter.FLUSHES);
        for (int slot = 0; slot < 64; slot++) {
            singleNode.propose(slot, 100);
        }
        node.consensus.doWork();
        assertThat(node.consensus.counters().get(PipelineCounter.FLUSHES) - before)
                .isEqualTo(1);
        assertThat(node.appliedCommands).as("before the sync").containsOnly(0);
        singleNode.run(3);
        assertThat(node.appliedCommands).as("after the sync").containsOnly(1);
        assertThat(node.consensus.counters().get(PipelineCounter.FLUSHES) - before)
                .isEqualTo(1);
    }

    @Test
    void threeNodesApplyProposalsOfEveryGroup() throws Exception {
        GroupCluster threeNodes = start(3, 64);
        threeNodes.awaitLeaders(3_000);
        for (int round = 0; round < 5; round++) {
            threeNodes.proposeToAll();
            threeNodes.run(2);
        }
        threeNodes.run(100);
        for (GroupNode node : threeNodes.runningNodes()) {
            assertThat(node.appliedCommands).as("node " + node.nodeId).containsOnly(5);
        }
    }

    @Test
    void pendingWritesCommitWhileGroupsAreRemovedAndAdded() throws Exception {
        GroupCluster singleNode = start(1, 2);
        singleNode.awaitLeaders(1_000);
        GroupNode node = singleNode.node(0);
        node.applyEnabled = false;
        GroupSlot removed = node.groups.at(0);
        GroupSlot kept = node.groups.at(1);
        singleNode.proposeToAll();
        node.consensus.doWork();

        node.groups.remove(removed.groupId());
        for (int groupId = 1_000; groupId < 1_600; groupId++) {
            var config = new RaftConfig(
                    groupId,
                    0,
                    List.of(0),
                    GroupNode.TIMING,
                    node.groups.config().limits(),
                    1,
                    TestGroups.untracked(1));
            node.groups.add(
                    node.journal,
                    TestGroups.newGroup(config, node.journal.group(groupId), HardState.NEW, singleNode.nowNs()),
                    new Sequence(0));
        }
        node.consensus.onGroupsChanged();
        singleNode.run(500);

        assertThat(kept.status().commitIndex()).isEqualTo(2);
        assertThat(removed.status().commitIndex()).isOne();
        assertThat(node.leaderCount()).isEqualTo(601);
    }

    @Test
    void unknownGroupIsCountedAndItsRequestsAreRejected() throws Exception {
        GroupCluster singleNode = start(1, 3);
        singleNode.awaitLeaders(1_000);
        GroupNode node = singleNode.node(0);
        UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
        new TimeoutNowEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .groupId(101)
                .sourceNodeId(1)
                .incarnation(1)
                .term(5);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + TimeoutNowEncoder.BLOCK_LENGTH;
        node.inbound.offerRaft(GroupNode.FIRST_GROUP, message, 0, length);
        node.inbound.offerRaft(GroupNode.FIRST_GROUP, message, 0, 11);
        node.inbound.offerProposal(101, 1, 8, message, 0, 4);
        node.inbound.offerRead(101, 1, 9, ReadConsistency.LOCAL, 0, message, 0, 4);
        singleNode.run(1);
        assertThat(node.consensus.counters().get(PipelineCounter.UNKNOWN_GROUPS))
                .isEqualTo(4);
        assertThat(node.responses)
                .containsExactly("rejected 8 " + RequestSink.NOT_LEADER, "rejected 9 " + RequestSink.NOT_LEADER);
    }

    @Test
    void dutyCycleVisitsOnlyActiveGroups() throws Exception {
        GroupCluster singleNode = start(1, 1024);
        singleNode.awaitLeaders(1_000);
        // The timers that the groups set as candidates still fire once.
        singleNode.run(400);
        GroupNode node = singleNode.node(0);
        long before = node.consensus.counters().get(PipelineCounter.VISITS);
        singleNode.run(100);
        assertThat(node.consensus.counters().get(PipelineCounter.VISITS) - before)
                .as("a single voter has no timers")
                .isZero();
        singleNode.propose(700, 100);
        singleNode.run(5);
        assertThat(node.consensus.counters().get(PipelineCounter.VISITS) - before)
                .as("one visit for the proposal and one for its sync")
                .isEqualTo(2);
    }

    @Test
    void groupTableRejectsDuplicateIds() {
        GroupNode node = start(1, 1).node(0);
        assertThatThrownBy(() -> node.groups.add(
                        node.journal, node.groups.at(0).group, node.groups.at(0).applied()))
                .hasMessageContaining("100");
    }

    @Test
    void everyGroupMessageStartsWithGroupId() {
        assertThat(new int[] {
                    VoteRequestDecoder.groupIdEncodingOffset(),
                    VoteReplyDecoder.groupIdEncodingOffset(),
                    AppendEntriesDecoder.groupIdEncodingOffset(),
                    AppendReplyDecoder.groupIdEncodingOffset(),
                    ReadIndexRequestDecoder.groupIdEncodingOffset(),
                    ReadIndexResponseDecoder.groupIdEncodingOffset(),
                    TimeoutNowDecoder.groupIdEncodingOffset(),
                    InstallSnapshotDecoder.groupIdEncodingOffset(),
                    InstallSnapshotReplyDecoder.groupIdEncodingOffset()
                })
                .containsOnly(0);
        assertThat(new int[] {
                    AppendEntriesDecoder.sourceNodeIdEncodingOffset(),
                    TimeoutNowDecoder.sourceNodeIdEncodingOffset(),
                    InstallSnapshotDecoder.sourceNodeIdEncodingOffset()
                })
                .as("the sender id follows the group id in leader messages")
                .containsOnly(Integer.BYTES);
    }

    @Test
    void writePathDoesNotAllocateWith64Groups() throws Exception {
        GroupCluster singleNode = start(1, 64);
        singleNode.awaitLeaders(1_000);
        GroupNode node = singleNode.node(0);
        UnsafeBuffer body = new UnsafeBuffer(new byte[512]);
        for (int i = 0; i < 400; i++) {
            proposeAndStep(singleNode, body);
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long id = Thread.currentThread().threadId();
        long appliedBefore = node.appliedBytes[63];
        int allocationFreeWindows = 0;
        for (int window = 0; window < WINDOWS; window++) {
            long before = threads.getThreadAllocatedBytes(id);
            for (int i = 0; i < WINDOW_CYCLES; i++) {
                proposeAndStep(singleNode, body);
            }
            allocationFreeWindows += threads.getThreadAllocatedBytes(id) == before ? 1 : 0;
        }
        assertThat(node.appliedBytes[63] - appliedBefore).isGreaterThanOrEqualTo((WINDOWS * WINDOW_CYCLES - 1) * 512L);
        // An uncompacted log allocates an index chunk every 1,024 entries and occasionally maps a segment. All other
        // windows must not allocate.
        assertThat(allocationFreeWindows)
                .as("allocation-free windows of " + WINDOW_CYCLES * 64 + " entries")
                .isGreaterThanOrEqualTo(WINDOWS / 3);
    }

    private static void proposeAndStep(GroupCluster cluster, UnsafeBuffer body) throws Exception {
        GroupNode node = cluster.node(0);
        for (int slot = 0; slot < 64; slot++) {
            if (!node.inbound.offerProposal(GroupNode.groupId(slot), 1, slot, body, 0, 512)) {
                throw new AssertionError("the ring is full");
            }
        }
        cluster.run(1);
    }
}
