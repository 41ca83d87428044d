package io.grape.store.checkpoint;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.JournalMaintenance;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.raft.pipeline.RequestSink;
import io.grape.store.request.Requests;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.MappedStore;
import io.grape.store.state.Replies;
import io.grape.store.state.Shapes;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StateSample;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.VectorShape;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/** A replica with real storage, whose agents the test steps manually on a simulated clock and network. */
final class Replica implements AutoCloseable {
    /** These replicas save no metadata state, so a backup must never try to read a shard table. */
    static final CheckpointCopy.ShardTableReader NO_SHARD_TABLE = state -> {
        throw new AssertionError("unexpected metadata state");
    };

    static final int SEGMENT_ROWS = 64;
    private static final int EXTENT_BYTES = 1 << 17;

    private final int nodeId;
    private final Journal journal;
    private final StateMachine machine;
    private final InboundRing inbound = new InboundRing(1024, 4 << 20);
    private final CheckpointResources shared;
    private final GroupCheckpoints checkpoints;
    private final RaftGroup group;
    private final Sequence applied;
    private final Agent apply;
    private final List<Agent> pipeline;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private long requestNumber;
    private volatile boolean applyIsLate;

    /** The settings of a replica. */
    record Parts(Path directory, List<Integer> members, Cluster cluster, CheckpointPolicy policy, int segmentRows) {
        Parts with(CheckpointPolicy other) {
            return new Parts(directory, members, cluster, other, segmentRows);
        }
    }

    Replica(int nodeId, Parts parts, CheckpointFiles files, CheckpointStep.Listener steps) {
        this.nodeId = nodeId;
        this.shared = new CheckpointResources(parts.cluster().sending(), "test-" + nodeId);
        Path directory = parts.directory();
        JournalConfig config = JournalConfig.defaults(directory.resolve("journal"), nodeId, 0)
                .withSizes(1 << 20, 1 << 19, 1 << 18)
                .withMinFreeAndSalt(0, 7);
        journal =
                parts.members().size() > 1 ? Journal.openForRepair(config, new PlatformFiles()) : Journal.open(config);
        StateMachine state = new StateMachine(
                (id, dimension, metric) -> new MappedStore(PointStore.open(storeConfig(
                        directory.resolve("collections").resolve(Integer.toString(id)),
                        new VectorShape(dimension, Shapes.metric(metric)),
                        parts.segmentRows()))),
                new NoReplies(),
                100,
                8);
        machine = state;
        GroupLog log = journal.group(0);
        try {
            checkpoints = GroupCheckpoints.open(
                    new GroupCheckpoints.Setup(
                            new GroupCheckpoints.Directories(
                                    directory.resolve("checkpoints"), directory.resolve("collections")),
                            state,
                            this::openStore,
                            journal,
                            log,
                            Membership.ofVoters(parts.members()),
                            parts.policy(),
                                    shared,
                                    parts.members().size() > 1,
                                    parts.cluster()::nowNs,
                                    thrown -> failure.compareAndSet(null, thrown),
                                    steps,
                                    "test-" + nodeId),
                    files);
        } catch (RuntimeException ex) {
            state.close();
            journal.close();
            throw ex;
        }
        applied = new Sequence(checkpoints.recoveredIndex());
        RaftConfig raftConfig = new RaftConfig(
                0,
                nodeId,
                parts.members(),
                new RaftTiming(200_000_000, 20_000_000, 10_000_000, 4),
                RaftLimits.DEFAULT,
                nodeId * 31L,
                parts.cluster().nextIncarnation());
        group = new RaftGroup(
                raftConfig,
                log,
                checkpoints.snapshots(),
                log.hardState(),
                parts.cluster().nowNs());
        PipelinePorts ports = new PipelinePorts(
                (node, message, offset, length) -> parts.cluster().send(nodeId, node, message, offset, length),
                new NoRequests(),
                parts.cluster()::nowNs);
        ConsensusAgent consensus =
                new ConsensusAgent(group, journal, inbound, this::force, applied, ports, PipelineConfig.defaults());
        apply = checkpoints.applySide(
                new ApplyAgent(log, consensus.published(), applied, checkpoints.applier(), ApplyAgent.Turn.of(64)),
                applied);
        pipeline = List.of(consensus, new JournalMaintenance(journal, log, applied), checkpoints.pipelineSide(group));
    }

    private CollectionStore openStore(Path directory, StoreSection section) {
        return new MappedStore(PointStore.open(
                storeConfig(
                        directory, section.shape(), section.manifest().sizes().segmentRows()),
                section.manifest(),
                Runnable::run));
    }

    private static PointStoreConfig storeConfig(Path directory, VectorShape shape, int segmentRows) {
        return new PointStoreConfig(
                directory, shape, segmentRows, EXTENT_BYTES, 1L << 30, 1024, path -> Long.MAX_VALUE);
    }

    private long force() {
        journal.force();
        return journal.forcedPosition();
    }

    /** Runs one duty cycle of every agent, and rethrows any background failure. */
    void turn() throws Exception {
        Throwable thrown = failure.get();
        if (thrown instanceof RuntimeException known) {
            throw known;
        }
        turnPipeline();
        if (!applyIsLate) {
            turnApply();
        }
    }

    /** Stops running the apply agent. */
    void holdUpApply() {
        applyIsLate = true;
    }

    /** Occupies all threads that write checkpoints and close stores, until the returned task is run. */
    Runnable holdUpWriters() {
        Phaser all = new Phaser(CheckpointResources.AT_A_TIME + 1);
        for (int i = 0; i < CheckpointResources.AT_A_TIME; i++) {
            shared.writers().execute(() -> {
                all.arriveAndAwaitAdvance();
                all.arriveAndAwaitAdvance();
            });
        }
        all.arriveAndAwaitAdvance();
        return all::arrive;
    }

    void turnPipeline() throws Exception {
        for (Agent agent : pipeline) {
            agent.doWork();
        }
    }

    void turnApply() throws Exception {
        apply.doWork();
    }

    boolean receive(DirectBuffer message, int offset, int length) {
        return inbound.offerRaft(0, message, offset, length);
    }

    void propose(Requests requests) {
        inbound.offerProposal(0, Requests.SESSION, ++requestNumber, requests.buffer(), 0, requests.length());
    }

    GroupCheckpoints checkpoints() {
        return checkpoints;
    }

    RaftGroup group() {
        return group;
    }

    GroupLog log() {
        return journal.group(0);
    }

    Journal journal() {
        return journal;
    }

    long applied() {
        return applied.get();
    }

    StateMachine machine() {
        return machine;
    }

    int nodeId() {
        return nodeId;
    }

    long hash() {
        StateSample sample = new StateSample();
        machine.sample(sample);
        return sample.hash();
    }

    /** Returns the first fatal error, or null. */
    @Nullable
    Throwable failure() {
        return failure.get();
    }

    /** Simulates a crash by closing without a final checkpoint. */
    void kill() {
        checkpoints.close();
        machine.close();
        journal.close();
    }

    /** Shuts down cleanly, with a final checkpoint. */
    @Override
    public void close() {
        try {
            apply.onClose();
        } finally {
            kill();
        }
    }

    static final class NoReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void refused(long sessionId, long correlationId, ErrorCode code) {}
    }

    private static final class NoRequests implements RequestSink {
        @Override
        public void refused(long sessionId, long correlationId, int reason, int leaderNodeId) {}

        @Override
        public boolean readReady(int groupId, DirectBuffer body, int offset, int length) {
            return true;
        }
    }
}
