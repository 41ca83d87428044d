package io.grape.raft.pipeline;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.sbe.EntryType;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.TestGroups;
import io.grape.raft.journal.FaultyFiles;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalSyncAgent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** A single-group node with a real journal. The test steps its agents and controls when the journal is synced. */
final class PipelineNode implements AutoCloseable, RequestSink, EntryApplier {
    static final int GROUP = 0;
    private static final long MS = 1_000_000;

    final int nodeId;
    final InboundRing inbound = new InboundRing(1024, 4 << 20);
    final Journal journal;
    final JournalSyncAgent syncAgent;
    final ConsensusAgent consensus;
    final ApplyAgent apply;
    final Sequence applied = new Sequence(0);
    final List<String> appliedTexts = new ArrayList<>();
    final List<String> responses = new ArrayList<>();
    final FaultyFiles files = new FaultyFiles();
    boolean recordTexts = true;
    long appliedBytes;

    PipelineNode(int nodeId, List<Integer> members, Path directory, NanoClock clock, PeerSender peers) {
        this(nodeId, members, directory, clock, peers, TestGroups.untracked(1));
    }

    PipelineNode(
            int nodeId,
            List<Integer> members,
            Path directory,
            NanoClock clock,
            PeerSender peers,
            NodeIncarnation incarnation) {
        this.nodeId = nodeId;
        JournalConfig journalConfig = JournalConfig.defaults(directory, nodeId, 0)
                .withSizes(4 << 20, 1 << 20, 256 << 10)
                .withMinFreeAndSalt(0, 7);
        journal = members.size() == 1
                ? Journal.open(journalConfig, files)
                : Journal.openForRepair(journalConfig, files, 0, _ -> {});
        GroupLog log = journal.group(GROUP);
        syncAgent = new JournalSyncAgent(journal, clock::nanoTime, _ -> {});
        RaftConfig config = new RaftConfig(
                GROUP,
                nodeId,
                members,
                new RaftTiming(100 * MS, 20 * MS, 5 * MS, 4),
                RaftLimits.DEFAULT,
                nodeId * 31L + 5,
                incarnation);
        RaftGroup group = TestGroups.newGroup(config, log, log.hardState(), clock.nanoTime());
        consensus = new ConsensusAgent(
                GroupTables.of(journal, List.of(group), List.of(applied)),
                journal,
                inbound,
                syncAgent::durablePosition,
                new PipelinePorts(peers, this, clock),
                new PipelineConfig(MS, 500 * MS, 64, 256 << 10));
        apply = new ApplyAgent(log, consensus.groups().at(0).published(), applied, this, ApplyAgent.Budget.of(64));
    }

    GroupStatus status() {
        return consensus.groups().at(0).status();
    }

    /** Runs one duty cycle of every agent, optionally including the sync agent. */
    void step(boolean withSync) throws Exception {
        consensus.doWork();
        if (withSync) {
            syncAgent.doWork();
        }
        apply.doWork();
    }

    boolean isLeader() {
        return status().isLeader();
    }

    @Override
    public void onRejected(long sessionId, long correlationId, int reason, int leaderNodeId) {
        responses.add("rejected " + correlationId + " " + reason);
    }

    @Override
    public boolean onReadReady(int groupId, DirectBuffer body, int offset, int length) {
        responses.add("ready " + body.getStringWithoutLengthAscii(offset, length) + " at " + applied.get());
        return true;
    }

    @Override
    public void apply(long index, short entryType, DirectBuffer payload, int offset, int length) {
        if (entryType != EntryType.COMMAND.value()) {
            return;
        }
        appliedBytes += length;
        if (recordTexts && length > 0) {
            appliedTexts.add(payload.getStringWithoutLengthAscii(offset, length));
        }
    }

    @Override
    public void close() {
        journal.close();
    }
}
