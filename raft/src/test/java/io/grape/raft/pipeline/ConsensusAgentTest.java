package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.testing.Wait;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsensusAgentTest {
    private static final long MS = 1_000_000;
    private static final int WINDOWS = 160;
    private static final int WINDOW_ENTRIES = 50;

    @TempDir
    Path directory;

    private final List<PipelineNode> nodes = new ArrayList<>();

    /** The journal's written position at each call to {@link PeerSender#flush}. */
    private final List<Long> positionsAtFlush = new ArrayList<>();

    private long nowNs;

    @AfterEach
    void close() {
        nodes.forEach(PipelineNode::close);
    }

    @Test
    void singleNodeAppliesEntriesAfterSync() throws Exception {
        PipelineNode node = start(1).getFirst();
        awaitLeader();
        propose(node, 1, "hello");
        node.step(false);
        node.step(false);
        assertThat(node.appliedTexts).as("before the sync").isEmpty();

        runSteps(5, true);
        assertThat(node.appliedTexts).containsExactly("hello");
        assertThat(node.status().commitIndex()).isEqualTo(node.status().durableIndex());
    }

    @Test
    void entriesArrivingDuringSyncAreWrittenInNextIdleCycle() throws Exception {
        PipelineNode node = start(1).getFirst();
        awaitLeader();
        runSteps(2, true);
        propose(node, 1, "being synced");
        node.step(false);
        long written = node.journal.writtenPosition();

        propose(node, 2, "arrives meanwhile");
        node.step(false);
        assertThat(node.journal.writtenPosition())
                .as("the batch may still grow")
                .isEqualTo(written);
        node.step(false);
        assertThat(node.journal.writtenPosition()).as("after an idle cycle").isGreaterThan(written);
        assertThat(node.appliedTexts).as("nothing is synced").isEmpty();

        long secondWriteEnd = node.journal.writtenPosition();
        propose(node, 3, "arrives later");
        for (int cycle = 0; cycle < 3; cycle++) {
            node.step(false);
        }
        assertThat(node.journal.writtenPosition())
                .as("only one batch queues behind a sync")
                .isEqualTo(secondWriteEnd);

        runSteps(5, true);
        assertThat(node.appliedTexts).containsExactly("being synced", "arrives meanwhile", "arrives later");
    }

    @Test
    void segmentRollWaitsForPreviousSegmentToSync() throws Exception {
        PipelineNode node = start(1).getFirst();
        awaitLeader();
        runSteps(2, true);
        String large = "x".repeat(200_000);
        int proposed = 0;
        for (; proposed < 22; proposed++) {
            propose(node, proposed + 1, large);
            node.step(false);
            node.step(false);
        }
        assertThat(node.journal.writtenPosition())
                .as("almost one 4 MiB segment was written during a single sync")
                .isBetween(3L << 20, 4L << 20);
        runSteps(60, true);
        assertThat(node.appliedTexts).hasSize(proposed);
        assertThat(node.journal.writtenPosition()).isGreaterThan(4L << 20);
    }

    @Test
    void leaderSurvivesWhileEveryJournalIsFullAndWaitsForItsDisk() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        runSteps(20, true);
        long term = leader.status().term();
        String large = "x".repeat(200_000);
        int proposed = 0;
        while (proposed < 40) {
            propose(leader, ++proposed, large);
            runSteps(100, false);
        }
        assertThat(leader.status().isLeader()).isTrue();
        assertThat(leader.responses).contains("rejected " + proposed + " " + RequestSink.BACK_PRESSURE);

        runSteps(1_000, true);
        int accepted = proposed - leader.responses.size();
        for (PipelineNode node : nodes) {
            assertThat(node.status().term()).isEqualTo(term);
            assertThat(node.appliedTexts.size()).isEqualTo(accepted);
        }
    }

    @Test
    void threeNodesApplyTheSameEntriesInTheSameOrder() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            sent.add("entry-" + i);
            propose(leader, i, "entry-" + i);
            if (i % 7 == 0) {
                runSteps(1, true);
            }
        }
        runSteps(60, true);
        for (PipelineNode node : nodes) {
            assertThat(node.appliedTexts).as("node " + node.nodeId).isEqualTo(sent);
        }
    }

    @Test
    void leaderSendsAppendBeforeWritingEntry() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        runSteps(5, true);
        positionsAtFlush.clear();
        long before = leader.journal.writtenPosition();

        propose(leader, 1, "first");
        leader.step(false);
        assertThat(positionsAtFlush).containsExactly(before);
        assertThat(leader.journal.writtenPosition()).isGreaterThan(before);

        propose(leader, 2, "during the sync");
        leader.step(false);
        assertThat(positionsAtFlush)
                .as("no early flush when the write is deferred")
                .hasSize(1);
    }

    @Test
    void onlyLeaderCountsLeaderPublications() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        propose(leader, 1, "w");
        runSteps(30, true);

        for (PipelineNode node : nodes) {
            GroupTable groups = node.consensus.groups();
            assertThat(groups.publications()).isPositive();
            assertThat(groups.leaderPublications()).isEqualTo(node == leader ? groups.publications() : 0);
        }
    }

    @Test
    void nothingCommitsWithoutSync() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        long before = leader.status().commitIndex();
        propose(leader, 1, "waits");
        runSteps(30, false);
        assertThat(leader.status().commitIndex()).isEqualTo(before);
        assertThat(leader.appliedTexts).isEmpty();

        runSteps(30, true);
        assertThat(leader.appliedTexts).containsExactly("waits");
    }

    @Test
    void followerRejectsProposals() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        PipelineNode follower =
                nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        propose(follower, 5, "no");
        runSteps(3, true);
        assertThat(follower.responses).containsExactly("rejected 5 " + RequestSink.NOT_LEADER);
    }

    @Test
    void followerServesALinearizableReadOnlyAfterApplyingItsIndex() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        PipelineNode follower = nodes.get((nodes.indexOf(leader) + 1) % 3);
        propose(leader, 1, "w");
        for (int ms = 0; ms < 70; ms++, nowNs += MS) {
            if (ms == 10 || ms == 60) {
                read(follower, ms, ReadConsistency.LINEARIZABLE, 0);
            }
            follower.consensus.doWork();
            for (PipelineNode node : nodes) {
                if (node != follower) {
                    node.step(true);
                }
            }
        }
        assertThat(follower.responses).containsExactly("rejected 10 " + RequestSink.INDEX_NOT_REACHED);
        runSteps(3, true);
        assertThat(follower.responses).endsWith("ready r60 at " + leader.applied.get());
    }

    @Test
    void linearizableReadSeesAllCommittedWrites() throws Exception {
        start(3);
        PipelineNode leader = awaitLeader();
        propose(leader, 1, "w");
        runSteps(30, true);
        long committed = leader.status().commitIndex();
        read(leader, 2, ReadConsistency.LINEARIZABLE, 0);
        runSteps(30, true);
        assertThat(leader.responses).containsExactly("ready r2 at " + committed);
    }

    @Test
    void readWaitsForItsIndexOrTimesOut() throws Exception {
        PipelineNode node = start(1).getFirst();
        awaitLeader();
        long next = node.applied.get() + 1;
        read(node, 1, ReadConsistency.AT_LEAST_INDEX, next);
        read(node, 2, ReadConsistency.AT_LEAST_INDEX, next + 1_000);
        read(node, 3, ReadConsistency.LOCAL, 0);
        runSteps(2, true);
        assertThat(node.responses).containsExactly("ready r3 at " + (next - 1));
        propose(node, 9, "w");
        runSteps(6, true);
        assertThat(node.responses).contains("ready r1 at " + next);
        runSteps(600, true);
        assertThat(node.responses).contains("rejected 2 " + RequestSink.INDEX_NOT_REACHED);
    }

    @Test
    void restartedNodeReappliesCommittedEntries() throws Exception {
        PipelineNode node = start(1).getFirst();
        awaitLeader();
        for (int i = 0; i < 20; i++) {
            propose(node, i, "kept-" + i);
        }
        runSteps(10, true);
        List<String> before = List.copyOf(node.appliedTexts);
        assertThat(before).hasSize(20);
        node.close();
        nodes.clear();

        PipelineNode restarted = start(1).getFirst();
        awaitLeader();
        runSteps(20, true);
        assertThat(restarted.appliedTexts).isEqualTo(before);
    }

    @Test
    void fullDiskRejectsWritesAndRecoversWithoutLoss() throws Exception {
        PipelineNode node = start(1).getFirst();
        awaitLeader();
        node.recordTexts = false;
        UnsafeBuffer body = new UnsafeBuffer(new byte[4096]);
        node.files.usableBytes = 0;
        String rejection = " " + RequestSink.STORAGE_FULL;
        long offered = 0;
        while (node.responses.isEmpty() && offered < 20_000) {
            assertThat(node.inbound.offerProposal(0, 1, offered, body, 0, body.capacity()))
                    .isTrue();
            offered++;
            runSteps(2, true);
        }
        assertThat(node.responses).as("responses after %d proposals", offered).isNotEmpty();
        assertThat(node.responses).allMatch(response -> response.endsWith(rejection));
        long accepted = offered - node.responses.size();

        node.files.usableBytes = Long.MAX_VALUE;
        Wait.until("writes to be admitted", () -> {
            runSteps(1, true); // the segment pool creates the next segment in the background
            return node.appliedBytes >= accepted * body.capacity() && node.journal.checkAdmission() == ErrorCode.OK;
        });
        assertThat(node.appliedBytes).isEqualTo(accepted * body.capacity());
        node.responses.clear();
        propose(node, 1, "again");
        runSteps(10, true);
        assertThat(node.responses).isEmpty();
        assertThat(node.appliedBytes).isEqualTo(accepted * body.capacity() + "again".length());
    }

    @Test
    @Tag("extended")
    void writePathDoesNotAllocateInSteadyState() throws Exception {
        PipelineNode node = start(1).getFirst();
        awaitLeader();
        node.recordTexts = false;
        UnsafeBuffer body = new UnsafeBuffer(new byte[512]);
        for (int i = 0; i < 12_000; i++) {
            proposeAndStep(node, body, i);
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long id = Thread.currentThread().threadId();
        long appliedBefore = node.appliedBytes;
        int allocationFreeWindows = 0;
        for (int window = 0; window < WINDOWS; window++) {
            long before = threads.getThreadAllocatedBytes(id);
            for (int i = 0; i < WINDOW_ENTRIES; i++) {
                proposeAndStep(node, body, i);
            }
            if (threads.getThreadAllocatedBytes(id) == before) {
                allocationFreeWindows++;
            }
        }
        assertThat(node.appliedBytes - appliedBefore).isGreaterThanOrEqualTo(WINDOWS * WINDOW_ENTRIES * 512L);
        // An uncompacted log allocates an index chunk every 1,024 entries and occasionally maps a segment. All other
        // windows must not allocate.
        assertThat(allocationFreeWindows)
                .as("allocation-free windows of " + WINDOW_ENTRIES + " entries")
                .isGreaterThanOrEqualTo(WINDOWS / 2);
    }

    private void proposeAndStep(PipelineNode node, UnsafeBuffer body, int i) throws Exception {
        if (!node.inbound.offerProposal(0, 1, i, body, 0, 512)) {
            throw new AssertionError("the ring is full");
        }
        nowNs += MS / 10;
        node.consensus.doWork();
        node.syncAgent.doWork();
        node.consensus.doWork();
        node.apply.doWork();
    }

    private List<PipelineNode> start(int count) {
        List<Integer> members = IntStream.range(0, count).boxed().toList();
        for (int id : members) {
            PeerSender sender = new PeerSender() {
                @Override
                public boolean send(int to, DirectBuffer message, int offset, int length) {
                    return nodes.get(to).inbound.offerRaft(PipelineNode.GROUP, message, offset, length);
                }

                @Override
                public void flush() {
                    positionsAtFlush.add(nodes.get(id).journal.writtenPosition());
                }
            };
            nodes.add(new PipelineNode(id, members, directory.resolve("n" + id), () -> nowNs, sender));
        }
        return nodes;
    }

    private PipelineNode awaitLeader() throws Exception {
        for (int i = 0; i < 2_000; i++) {
            runSteps(1, true);
            for (PipelineNode node : nodes) {
                if (node.isLeader() && node.applied.get() >= node.status().readyIndex()) {
                    return node;
                }
            }
        }
        throw new AssertionError("no leader within 2,000 ms of virtual time");
    }

    private void runSteps(int count, boolean withSync) throws Exception {
        for (int i = 0; i < count; i++) {
            nowNs += MS;
            for (PipelineNode node : nodes) {
                node.step(withSync);
            }
        }
    }

    private static void propose(PipelineNode node, long correlationId, String text) {
        UnsafeBuffer body = new UnsafeBuffer(new byte[text.length()]);
        int length = body.putStringWithoutLengthAscii(0, text);
        assertThat(node.inbound.offerProposal(0, 1, correlationId, body, 0, length))
                .isTrue();
    }

    private static void read(PipelineNode node, long correlationId, int consistency, long minIndex) {
        UnsafeBuffer body = new UnsafeBuffer(new byte[64]);
        int length = body.putStringWithoutLengthAscii(0, "r" + correlationId);
        assertThat(node.inbound.offerRead(0, 1, correlationId, consistency, minIndex, body, 0, length))
                .isTrue();
    }
}
