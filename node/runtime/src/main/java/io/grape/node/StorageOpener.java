package io.grape.node;

import io.grape.codecs.MessageLimits;
import io.grape.durability.CollectionStores;
import io.grape.durability.recovery.ClusterIdentity;
import io.grape.durability.replica.CheckpointResources;
import io.grape.durability.snapshot.LogRetention;
import io.grape.durability.snapshot.SnapshotSendLimiter;
import io.grape.node.assembly.AssemblySettings;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.JoinedConfig;
import io.grape.node.config.NodeConfig;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalSet;
import io.grape.raft.journal.PipelineLayout;
import io.grape.raft.journal.SyncPolicy;
import io.grape.server.security.AuditLog;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.history.HistoryKeeper;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Opens the journals and stores in a node's data directory, and recovers its replicas. Used by the starting thread. */
record StorageOpener(
        NodeConfig config,
        NodeEnvironment environment,
        DataDirectory data,
        ClusterIdentity clusterIdentity,
        FatalHandler fatalHandler,
        NodeTelemetry telemetry) {
    private static final int METADATA_SEGMENT_MIB = 16;
    private static final int MAX_BATCH_BYTES = MessageLimits.MAX_ENTRY_BYTES + (3 << 20);

    /**
     * The recovered state of a node.
     *
     * @param sessions receives the replies to the entries that the replicas apply
     */
    record Storage(
            JournalSet journals,
            CollectionStores stores,
            FileReplicaStorage files,
            SessionRegistry sessions,
            LocalReplicas replicas) {}

    /** Returns the shard table with which a new cluster begins. */
    static ShardTable initialTable(NodeConfig config) {
        return InitialShardTable.of(config.groups().shards(), config.groupCount(), config.initialMembers());
    }

    /**
     * Opens the storage.
     *
     * @param resources receives everything that must be closed, even if this method throws
     * @param isCleanShutdown tells, when the journals are closed, whether they may be sealed
     */
    Storage open(
            AssemblySettings settings,
            BootstrapPolicy bootstrapPolicy,
            WorkloadMonitor workload,
            Deque<AutoCloseable> resources,
            BooleanSupplier isCleanShutdown) {
        CheckpointResources shared = checkpointResources(workload);
        resources.push(shared);
        CollectionStores stores = startStores(workload);
        JournalSet journals = journalOpener().open(this::journalConfig);
        resources.push(journals);
        // Sync the journals just before they close, so that a clean shutdown is durable under every sync policy.
        resources.push(() -> journals.all().forEach(isCleanShutdown.getAsBoolean() ? Journal::seal : Journal::sync));
        var sessions = new SessionRegistry(telemetry.requests(), AuditLog.create(environment.clock()));
        HistoryKeeper history = historyKeeper();
        resources.push(history);
        var files = new FileReplicaStorage(this, stores, sessions, journals.all(), shared, history);
        resources.push(files);
        environment.loadListener().run();
        var replicas = new LocalReplicas(
                settings,
                journals.all(),
                files,
                sessions,
                newIncarnation(bootstrapPolicy, journals.all()),
                new SecureRandom()::nextLong,
                environment.clock());
        replicas.recover();
        return new Storage(journals, stores, files, sessions, replicas);
    }

    /** Starts the collection stores. A collection's budget is divided evenly among the initial groups. */
    private CollectionStores startStores(WorkloadMonitor workload) {
        CollectionStores stores = new CollectionStores(
                data.collections(),
                Math.max(1, config.limits().budgetBytes() / config.groupCount()),
                telemetry.budget(),
                config.index(),
                workload);
        stores.start();
        return stores;
    }

    JournalOpener journalOpener() {
        return new JournalOpener(config, data, environment.files(), initialTable(config));
    }

    private JournalConfig journalConfig(Path directory, PipelineLayout layout, int pipelineId) {
        boolean isMetadataOnly = pipelineId == 0 && layout.dataPipelines() > 0;
        int configuredMib =
                isMetadataOnly ? METADATA_SEGMENT_MIB : config.journal().segmentMib();
        // A shorter file is one whose preallocation was interrupted.
        long storedBytes = JournalSet.storedSegmentBytes(directory);
        int segmentBytes = storedBytes > MAX_BATCH_BYTES ? (int) storedBytes : configuredMib << 20;
        // Like any write, a new segment may use half of the reserve; see DiskSpaceMonitor.fits.
        long reservedBytes = (long) config.journal().minFreeMib() << 20;
        long minFreeBytes = Math.max(reservedBytes / 2, reservedBytes - segmentBytes);
        return JournalConfig.defaults(directory, config.nodeId(), pipelineId)
                .withSizes(segmentBytes, MAX_BATCH_BYTES, MessageLimits.MAX_ENTRY_BYTES)
                .withBackEnd(config.journal().backEnd())
                .withSyncPolicy(
                        config.syncPolicy(),
                        TimeUnit.MILLISECONDS.toNanos(config.timing().syncIntervalMs()))
                .withMinFreeAndSalt(minFreeBytes, new SecureRandom().nextInt());
    }

    private HistoryKeeper historyKeeper() {
        long volumeBytes = data.collections().toFile().getTotalSpace();
        return new HistoryKeeper(
                config.limits().historySeconds(),
                volumeBytes / 100 * config.limits().historyDiskPercent(),
                telemetry.budget().disk(),
                environment.wallClock(),
                "grape-" + config.nodeId() + "-history");
    }

    private CheckpointResources checkpointResources(WorkloadMonitor workload) {
        CheckpointSettings settings = config.journal().checkpoint();
        SnapshotSendLimiter sendLimits =
                new SnapshotSendLimiter((long) settings.sendMibPerSecond() << 20, CheckpointSettings.SEND_STREAMS);
        return new CheckpointResources(
                sendLimits,
                workload.pressure(),
                LogRetention.Budget.of(telemetry.budget().disk()),
                "grape-" + config.nodeId());
    }

    List<Integer> initialVoters(int groupId) {
        // An initial member that lost its disk and joined again must not bootstrap a second cluster.
        return JoinedConfig.exists(config.dataDirectory()) || data.hasRejoined()
                ? List.of()
                : clusterIdentity.initialVoters(groupId, config.voters(groupId));
    }

    private NodeIncarnation newIncarnation(BootstrapPolicy bootstrapPolicy, List<Journal> journals) {
        // A corrupt last frame looks like a torn write. The leader must resend its entries instead of excluding this
        // node.
        boolean isTorn = journals.stream().anyMatch(journal -> journal.tornBytes() > 0);
        return new NodeIncarnation(
                data.storageId(),
                Incarnation.of(data.incarnation(), new SecureRandom().nextInt()),
                bootstrapPolicy,
                isTorn || config.syncPolicy() != SyncPolicy.FORCE);
    }
}
