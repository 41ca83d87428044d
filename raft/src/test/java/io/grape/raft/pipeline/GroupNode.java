package io.grape.raft.pipeline;

import com.lmax.disruptor.Sequence;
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
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.NanoClock;

/** A node that hosts many groups on one real journal and is stepped by the test. */
final class GroupNode implements AutoCloseable, RequestSink {
    /** The first group id. Ids are offset and spaced apart so that they differ from slot numbers. */
    static final int FIRST_GROUP = 100;

    private static final int GROUP_STRIDE = 7;
    private static final long MS = 1_000_000;
    static final RaftTiming TIMING = new RaftTiming(200 * MS, 40 * MS, 10 * MS, 4);
    private static final RaftLimits LIMITS = new RaftLimits(64, 32 << 10, 8, 256 << 10, 1 << 20, 16, 32 << 10);

    final int nodeId;
    final InboundRing inbound = new InboundRing(4096, 4 << 20);
    final Journal journal;
    final JournalSyncAgent syncAgent;
    final ConsensusAgent consensus;
    final GroupTable groups;
    final Agent apply;
    final List<String> responses = new ArrayList<>();
    final long[] appliedCommands;
    final long[] appliedBytes;

    /** Whether the apply agent runs. */
    boolean applyEnabled = true;

    /** The node is not stepped before this time. */
    long pausedUntilNs;

    /** A node's id, cluster members and incarnation. */
    record Identity(int nodeId, List<Integer> members, long incarnation) {}

    GroupNode(Identity identity, int groupCount, RaftTiming timing, Path directory, NanoClock clock, PeerSender peers) {
        this.nodeId = identity.nodeId();
        journal = Journal.open(
                JournalConfig.defaults(directory, nodeId, 0)
                        .withSizes(4 << 20, 1 << 20, 256 << 10)
                        .withMinFreeAndSalt(0, 7),
                new FaultyFiles());
        syncAgent = new JournalSyncAgent(journal, clock::nanoTime, _ -> {});
        List<RaftGroup> raftGroups = new ArrayList<>();
        for (int slot = 0; slot < groupCount; slot++) {
            GroupLog log = journal.group(groupId(slot));
            RaftConfig config = new RaftConfig(
                    groupId(slot),
                    nodeId,
                    identity.members(),
                    timing,
                    LIMITS,
                    nodeId * 31L + 5,
                    TestGroups.untracked(identity.incarnation()));
            raftGroups.add(TestGroups.newGroup(config, log, log.hardState(), clock.nanoTime()));
        }
        groups = GroupTables.of(
                journal,
                raftGroups,
                raftGroups.stream().map(_ -> new Sequence(0)).toList());
        consensus = new ConsensusAgent(
                groups,
                journal,
                inbound,
                syncAgent::durablePosition,
                new PipelinePorts(peers, this, clock),
                new PipelineConfig(MS, 500 * MS, 64, 256 << 10));
        appliedCommands = new long[groupCount];
        appliedBytes = new long[groupCount];
        List<Agent> appliers = new ArrayList<>();
        for (int slot = 0; slot < groupCount; slot++) {
            int groupSlot = slot;
            EntryApplier applier = (index, type, payload, offset, length) -> {
                appliedBytes[groupSlot] += length;
                appliedCommands[groupSlot] += type == 1 ? 1 : 0;
            };
            GroupSlot group = groups.at(slot);
            appliers.add(
                    new ApplyAgent(group.log(), group.published(), group.applied(), applier, ApplyAgent.Budget.of(64)));
        }
        apply = new CompositeAgent(appliers);
    }

    static int groupId(int slot) {
        return FIRST_GROUP + slot * GROUP_STRIDE;
    }

    /** Runs one duty cycle of every agent. */
    int step() throws Exception {
        int work = consensus.doWork();
        work += syncAgent.doWork();
        return applyEnabled ? work + apply.doWork() : work;
    }

    boolean isLeader(int slot) {
        return groups.at(slot).status().isLeader();
    }

    int leaderCount() {
        int count = 0;
        for (int slot = 0; slot < groups.count(); slot++) {
            count += isLeader(slot) ? 1 : 0;
        }
        return count;
    }

    @Override
    public void onRejected(long sessionId, long correlationId, int reason, int leaderNodeId) {
        responses.add("rejected " + correlationId + " " + reason);
    }

    @Override
    public boolean onReadReady(int groupId, DirectBuffer body, int offset, int length) {
        responses.add("ready " + body.getStringWithoutLengthAscii(offset, length));
        return true;
    }

    @Override
    public void close() {
        journal.close();
    }
}
