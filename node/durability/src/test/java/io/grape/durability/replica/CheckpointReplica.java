package io.grape.durability.replica;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.RaftTrace;
import io.grape.raft.core.TestGroups;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.GroupTables;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.JournalMaintenance;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.raft.pipeline.RequestSink;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.TestMachines;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/** A replica with real storage, whose agents the test steps manually on a simulated clock and network. */
public final class CheckpointReplica implements AutoCloseable {
    public static final int SEGMENT_ROWS = 64;
    private static final int EXTENT_BYTES = 1 << 17;

    private final int nodeId;
    private final IndexConfig indexConfig;
    private final Journal journal;
    private final DataStateMachine machine;
    private final InboundRing inbound = new InboundRing(1024, 4 << 20);
    private final CheckpointResources shared;
    private final GroupCheckpoints checkpoints;
    private final RaftGroup group;
    private final Sequence appliedIndex;
    private final long recoveredIndex;
    private final Agent applyAgent;
    private final List<Agent> pipeline;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private long requestNumber;
    private volatile boolean applySuspended;

    /** The settings of a replica. */
    record Config(
            Path directory,
            List<Integer> members,
            CheckpointCluster cluster,
            CheckpointPolicy policy,
            int segmentRows) {
        Config withPolicy(CheckpointPolicy newPolicy) {
            return new Config(directory, members, cluster, newPolicy, segmentRows);
        }
    }

    CheckpointReplica(int nodeId, Config replicaConfig, CheckpointFiles files, CheckpointStep.Listener stepListener) {
        this.nodeId = nodeId;
        this.indexConfig = replicaConfig.cluster().index();
        CheckpointCluster cluster = replicaConfig.cluster();
        shared = new CheckpointResources(
                cluster.sendLimiter(), new ClientPressure(), cluster.retention(), "test-" + nodeId);
        Path directory = replicaConfig.directory();
        journal = openJournal(nodeId, replicaConfig);
        DataStateMachine state = TestMachines.data(
                (id, columns) -> withIndex(PointStore.create(storeConfig(
                        directory.resolve("collections").resolve(Integer.toString(id)),
                        columns,
                        replicaConfig.segmentRows()))),
                new NoOpReplies(),
                100,
                8);
        machine = state;
        GroupLog log = journal.group(0);
        try {
            checkpoints = GroupCheckpoints.open(
                    new GroupCheckpoints.Setup(
                            new GroupDirectories(directory.resolve("checkpoints"), directory.resolve("collections")),
                            state,
                            this::openStore,
                            journal,
                            log,
                            Membership.ofVoters(replicaConfig.members()),
                            replicaConfig.policy(),
                            shared,
                            replicaConfig.members().size() > 1,
                            replicaConfig.cluster()::nowNs,
                            thrown -> failure.compareAndSet(null, thrown),
                            stepListener,
                            "test-" + nodeId),
                    files);
        } catch (RuntimeException ex) {
            state.close();
            journal.close();
            throw ex;
        }
        recoveredIndex = checkpoints.snapshots().index();
        appliedIndex = new Sequence(recoveredIndex);
        RaftConfig raftConfig = new RaftConfig(
                0,
                nodeId,
                replicaConfig.members(),
                new RaftTiming(200_000_000, 20_000_000, 10_000_000, 4),
                RaftLimits.DEFAULT,
                nodeId * 31L,
                TestGroups.untracked(replicaConfig.cluster().nextIncarnation()));
        group = new RaftGroup(
                raftConfig,
                log,
                checkpoints.snapshots(),
                log.hardState(),
                replicaConfig.cluster().nowNs(),
                RaftTrace.NONE);
        PipelinePorts ports = new PipelinePorts(
                (node, message, offset, length) -> replicaConfig.cluster().send(nodeId, node, message, offset, length),
                new NoOpRequestSink(),
                replicaConfig.cluster()::nowNs);
        GroupTable table = GroupTables.of(journal, List.of(group), List.of(appliedIndex));
        ConsensusAgent consensus =
                new ConsensusAgent(table, journal, inbound, this::sync, ports, PipelineConfig.defaults());
        applyAgent = checkpoints.wrapApplyAgent(
                new ApplyAgent(
                        log, table.at(0).published(), appliedIndex, checkpoints.applier(), ApplyAgent.Budget.of(64)),
                appliedIndex);
        pipeline = List.of(consensus, new JournalMaintenance(journal, table), checkpoints.newLogCompactionAgent(group));
    }

    private static Journal openJournal(int nodeId, Config replicaConfig) {
        JournalConfig config = JournalConfig.defaults(replicaConfig.directory().resolve("journal"), nodeId, 0)
                .withSizes(1 << 20, 1 << 19, 1 << 18)
                .withMinFreeAndSalt(0, 7);
        return replicaConfig.members().size() > 1
                ? Journal.openForRepair(config, new PlatformFiles(), 0, _ -> {})
                : Journal.open(config);
    }

    private MappedStore withIndex(PointStore points) {
        return new MappedStore(VectorCollection.of(points, indexConfig));
    }

    private CollectionStore openStore(Path directory, StoreSection section) {
        return withIndex(PointStore.open(
                storeConfig(directory, List.of(), section.manifest().sizes().segmentRows()),
                section.manifest(),
                Runnable::run));
    }

    private static PointStoreConfig storeConfig(Path directory, List<Column> params, int segmentRows) {
        return new PointStoreConfig(
                directory,
                params,
                new StoreManifest.Sizes(segmentRows, Math.max(EXTENT_BYTES, 16L * segmentRows), Integer.MAX_VALUE),
                1L << 30,
                1024,
                path -> Long.MAX_VALUE,
                _ -> {});
    }

    private long sync() {
        journal.sync();
        return journal.syncedPosition();
    }

    /** Runs one duty cycle of every agent, and rethrows any background failure or corruption. */
    void step() throws Exception {
        if (machine.quarantine().isActive()) {
            throw new FaultException(
                    FaultException.Severity.FAIL_GROUP,
                    ErrorCode.DATA_CORRUPT,
                    machine.quarantine().reason(),
                    null);
        }
        Throwable thrown = failure.get();
        if (thrown instanceof RuntimeException exception) {
            throw exception;
        }
        stepPipeline();
        if (!applySuspended) {
            stepApply();
        }
    }

    /** Stops running the apply agent. */
    public void suspendApply() {
        applySuspended = true;
    }

    /** Occupies all threads that write checkpoints and close stores, until the returned task is run. */
    Runnable blockWriters() {
        Phaser phaser = new Phaser(CheckpointResources.CONCURRENCY + 1);
        for (int i = 0; i < CheckpointResources.CONCURRENCY; i++) {
            shared.writers().execute(() -> {
                phaser.arriveAndAwaitAdvance();
                phaser.arriveAndAwaitAdvance();
            });
        }
        phaser.arriveAndAwaitAdvance();
        return phaser::arrive;
    }

    public void stepPipeline() throws Exception {
        for (Agent agent : pipeline) {
            agent.doWork();
        }
    }

    public void stepApply() throws Exception {
        applyAgent.doWork();
    }

    boolean receive(DirectBuffer message, int offset, int length) {
        return inbound.offerRaft(0, message, offset, length);
    }

    public void propose(Requests requests) {
        inbound.offerProposal(0, Requests.SESSION, ++requestNumber, requests.buffer(), 0, requests.length());
    }

    public GroupCheckpoints checkpoints() {
        return checkpoints;
    }

    public RaftGroup group() {
        return group;
    }

    public GroupLog log() {
        return journal.group(0);
    }

    Journal journal() {
        return journal;
    }

    public long appliedIndex() {
        return appliedIndex.get();
    }

    public DataStateMachine machine() {
        return machine;
    }

    public int nodeId() {
        return nodeId;
    }

    long hash() {
        return machine.sample().hash();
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
            applyAgent.onClose();
        } finally {
            kill();
        }
    }

    public static final class NoOpReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }

    private static final class NoOpRequestSink implements RequestSink {
        @Override
        public void onRejected(long sessionId, long correlationId, int reason, int leaderNodeId) {}

        @Override
        public boolean onReadReady(int groupId, DirectBuffer body, int offset, int length) {
            return true;
        }
    }

    /** Returns the index of the recovered checkpoint, or 0 if there was none. */
    public long recoveredIndex() {
        return recoveredIndex;
    }
}
