package io.grape.node;

import io.grape.cluster.AutomaticIndexAgent;
import io.grape.cluster.DroppedCollectionReaper;
import io.grape.cluster.ExpiryAgent;
import io.grape.cluster.Proposer;
import io.grape.cluster.health.DutyCycles;
import io.grape.cluster.health.ForeignPeers;
import io.grape.cluster.health.HealthMonitor;
import io.grape.cluster.health.PipelineProbe;
import io.grape.cluster.metadata.ClusterUidProposer;
import io.grape.cluster.monitor.MonitorComponents;
import io.grape.cluster.placement.PlacementPolicy;
import io.grape.codecs.FaultException;
import io.grape.codecs.MessageLimits;
import io.grape.node.assembly.AssemblySettings;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.assembly.NodeAssembly;
import io.grape.node.assembly.Pipeline;
import io.grape.node.assembly.ReplicaStorage;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.JoinedConfig;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.node.config.ThreadingMode;
import io.grape.query.trace.RequestTracer;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalSet;
import io.grape.raft.journal.JournalSyncAgent;
import io.grape.raft.journal.PipelineLayout;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.JournalMaintenance;
import io.grape.raft.pipeline.PeerSender;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.server.ClusterIdFilter;
import io.grape.server.EndpointAnnouncer;
import io.grape.server.PeerDiscovery;
import io.grape.server.PeerLink;
import io.grape.server.ingress.InboundAgent;
import io.grape.server.metrics.ForegroundLatency;
import io.grape.server.metrics.IngressMetrics;
import io.grape.server.metrics.QueryMetrics;
import io.grape.server.metrics.ReplyRecorder;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.server.session.SessionPolicy;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.table.InitialShardTable;
import io.grape.shards.table.NodeSpec;
import io.grape.store.CollectionStores;
import io.grape.store.Scrubber;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.checkpoint.GroupDirectories;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.query.NodeIdentity;
import io.grape.store.query.QueryPool;
import io.grape.store.query.QueryWorker;
import io.grape.store.recovery.ClusterIdentity;
import io.grape.store.replica.CheckpointResources;
import io.grape.store.replica.GroupCheckpoints;
import io.grape.store.request.Replies;
import io.grape.store.snapshot.LogRetention;
import io.grape.store.snapshot.SnapshotSendLimiter;
import io.grape.store.state.StateMachine;
import io.grape.transport.NodeTransport;
import io.grape.transport.Peer;
import io.grape.transport.TransportConfig;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverThreadingMode;
import io.grape.transport.driver.IdleMode;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's files and transport, connects them to a {@link NodeAssembly} and starts its threads.
 *
 * <p>Each resource is pushed on a stack as soon as it is created, threads last, so that a failed start can be cleaned
 * up completely.
 */
final class NodeBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBuilder.class);
    private static final int INBOUND_SLOTS = 4096;
    private static final int INBOUND_ARENA_BYTES = 16 << 20;

    /** Each of several pipelines receives only part of the traffic. */
    private static final int SPLIT_ARENA_BYTES = 4 << 20;

    private static final int METADATA_SEGMENT_MIB = 16;
    private static final int MAX_BATCH_BYTES = MessageLimits.MAX_ENTRY_BYTES + (3 << 20);

    private final NodeConfig config;
    private final BootstrapPolicy bootstrapPolicy;
    private final NodeEnvironment environment;
    private final FatalHandler fatalHandler;
    private final Deque<AutoCloseable> resources;
    private final NanoClock clock;
    private final NodeTelemetry telemetry;
    private final ClusterIdentity clusterIdentity;
    private final ForeignPeers foreignPeers;
    private final Authenticator authenticator;
    private final GroupStatus status;

    private final WorkloadMonitor workload = new WorkloadMonitor();
    private final DutyCycles admissionCycles = new DutyCycles();
    private final CheckpointResources checkpointResources;
    private @Nullable LocalReplicas localReplicas;
    private @Nullable Path driverDirectory;
    private boolean isStarted;

    private NodeBuilder(
            NodeConfig config,
            BootstrapPolicy bootstrapPolicy,
            NodeEnvironment environment,
            FatalHandler fatalHandler,
            Deque<AutoCloseable> resources,
            NodeTelemetry telemetry) {
        this.telemetry = telemetry;
        this.bootstrapPolicy = bootstrapPolicy;
        this.environment = environment;
        this.clock = environment.clock();
        this.foreignPeers = new ForeignPeers(clock);
        this.config = config;
        this.fatalHandler = fatalHandler;
        this.resources = resources;
        this.clusterIdentity = ClusterIdentity.read(config.dataDirectory());
        clusterIdentity.validate(config.nodeId());
        this.authenticator = register(config.operation().security().openAuthenticator(AuditLog.create(clock)));
        this.checkpointResources = register(checkpointResources());
        this.status = build();
        isStarted = true;
    }

    /** Builds and starts the node. The caller must close {@code resources}, even if this method throws. */
    static NodeBuilder start(
            NodeConfig config,
            BootstrapPolicy bootstrapPolicy,
            NodeEnvironment environment,
            FatalHandler fatalHandler,
            Deque<AutoCloseable> resources,
            NodeTelemetry telemetry) {
        return new NodeBuilder(config, bootstrapPolicy, environment, fatalHandler, resources, telemetry);
    }

    /** Returns a thread-safe view of the metadata group's Raft status. */
    GroupStatus status() {
        return status;
    }

    /** Returns the replicas. */
    LocalReplicas replicas() {
        return Objects.requireNonNull(localReplicas);
    }

    private GroupStatus build() {
        EndpointGuard guard = EndpointGuard.check(config);
        DataDirectory data = openDataDirectory();
        TransportOpener transportOpener = openTransport(guard);
        CollectionStores stores = startStores(data, telemetry.budget());
        JournalSet journals = register(journalOpener(data).open(this::journalConfig));
        // Sync the journals just before they close, so that a clean shutdown is durable under every sync policy.
        resources.push(() -> syncForShutdown(journals));
        SessionRegistry registry = new SessionRegistry(telemetry.requests(), AuditLog.create(clock));
        FileReplicaStorage storage = register(replicaStorage(data, stores, registry, journals.all()));
        environment.loadListener().run();
        LocalReplicas replicas = recoverReplicas(data, storage, registry, journals.all());
        NodeTransport transport = transportOpener.await();
        driverDirectory = transport.aeronDirectory();
        int arenaBytes = journals.layout().count() == 1 ? INBOUND_ARENA_BYTES : SPLIT_ARENA_BYTES;
        NodeAssembly node = new NodeAssembly(replicas, () -> new InboundRing(INBOUND_SLOTS, arenaBytes));
        HostedGroups groups = node.groups();
        ClusterIdFilter filter = clusterFilter(groups);
        transport.setClusterFilter(filter);
        SessionPolicy policy = sessionPolicy(filter);
        telemetry.setGroups(replicas::views, groups::isMember);
        telemetry.register(new QueryMetrics(
                config.queryWorkers(),
                node.queries().counters(),
                node.queries().tracer(),
                telemetry.gatewayShedReads()::sum));
        register(stores).startBackgroundTasks(storage::verifyInBackground);
        List<JournalSyncAgent> syncAgents =
                journals.all().stream().map(this::newSyncAgent).toList();
        var addresses = PeerDiscovery.of(config.nodeId(), node.nodes(), groups, node::leaderChanges, clock.nanoTime());
        PeerLink link = guard.admit(replicas, self -> newLink(self, transport, node, addresses));
        NodeThreads threads = createThreads(transport, journals.layout());
        NodeAssembly.Agents agents = node.connect(ports(transport, link, policy, journals.all(), syncAgents, threads));
        InboundAgent ingress = agents.ingress();
        link.setChunkHandler(ingress::onChunk);
        addresses.announceTo(agents.monitoring().monitor().peers()::suspected);
        BooleanSupplier isWarm = groups.metadata().status().lastIndex() == 0 ? () -> true : warmCheck(stores);
        var expiry = new ExpiryAgent(groups::dataGroups, clock, SystemEpochClock.INSTANCE);
        Agent expiryProposer = expiry.proposingAgent(Proposer.into(node.rings()));
        startBackgroundThreads(stores, storage, agents.monitoring(), expiry, link, node, threads);
        node.pipelines().forEach(pipeline -> pipeline.consensus().placement().setWarmCheck(isWarm));
        HealthMonitor health = healthMonitor(groups, agents, addPipelines(node, syncAgents, ingress, threads), link);
        var indexReports = new AutomaticIndexAgent(groups, link, clock);
        ingress.setIndexReportHandler(indexReports::onReport);
        threads.startApply();
        startQueryWorkers(node, threads, health);
        Agent counters = telemetry.createCounters(journals.all(), registry, transport, clock);
        threads.startPipelines(
                List.of(ingress, link, agents.health(), newUidProposer(node), expiryProposer),
                List.of(
                        agents.queries(),
                        new WriteTriggeredAgent(List.of(counters), journals::writtenPosition, clock),
                        new WorkloadSampler(
                                workload,
                                journals::writtenPosition,
                                node.queries().counters(),
                                clock)));
        threads.startHealth(health, indexReports);
        resources.push(() -> transferLeadership(node.pipelines()));
        resources.push(threads::prepareToStop);
        telemetry.onStarted(
                node.pipelines(),
                ingressMetrics(registry, agents.sessions(), ingress, transport),
                new NodeShardView(
                        groups, replicas.cluster(), agents.monitoring().monitor(), health),
                health::localProblems);
        return groups.metadata().status();
    }

    /** A restarted node takes its groups back once both its indexes and its code are ready. */
    private BooleanSupplier warmCheck(CollectionStores stores) {
        BooleanSupplier areIndexesReady = stores.prepareForSearches();
        return () -> areIndexesReady.getAsBoolean() && !telemetry.health().isWarmingUp();
    }

    /** The transport does not depend on storage, so it opens in parallel with recovery. */
    private TransportOpener openTransport(EndpointGuard guard) {
        List<Peer> peers = guard.confirmingPeers();
        return register(TransportOpener.start(
                "grape-" + config.nodeId() + "-open-streams",
                () -> guard.confirm(NodeTransport.open(transportConfig()), peers)));
    }

    private PeerLink newLink(
            EndpointAnnouncer.Self self, NodeTransport transport, NodeAssembly node, PeerDiscovery addresses) {
        var announcer = new EndpointAnnouncer(
                self,
                transport,
                node.nodes(),
                node.groups().metadata(),
                Proposer.into(node.rings()),
                foreignPeers::onMessage,
                clock.nanoTime());
        return new PeerLink(transport, node.rings().maxLength(), addresses, announcer, clock);
    }

    private Agent newUidProposer(NodeAssembly node) {
        long candidateUid = new SecureRandom().nextLong(1, Long.MAX_VALUE);
        return new ClusterUidProposer(
                node.groups().metadata(), replicas().cluster(), candidateUid, Proposer.into(node.rings()), clock);
    }

    private void syncForShutdown(JournalSet journals) {
        boolean isClean = isStarted && fatalHandler.failure() == null;
        journals.all().forEach(isClean ? Journal::seal : Journal::sync);
    }

    /** Assigns the pipelines to threads, and returns their probes. */
    private List<PipelineProbe> addPipelines(
            NodeAssembly node, List<JournalSyncAgent> syncAgents, InboundAgent ingress, NodeThreads threads) {
        List<PipelineProbe> probes = new ArrayList<>();
        for (Pipeline pipeline : node.pipelines()) {
            GroupTable table = pipeline.table();
            var notifier = new ApplyNotifier(table::publications, table::leaderPublications, ingress::reads, clock);
            var probe = new PipelineProbe(
                    replicas().map(pipeline.id(), LocalReplicas.Replica::raft),
                    pipeline.consensus()::isStorageFull,
                    clock);
            threads.add(
                    pipeline,
                    syncAgents.get(pipeline.id()),
                    applyAgent(pipeline, replicas()),
                    notifier,
                    probe,
                    maintenanceAgents(pipeline, replicas(), node.queries().tracer()));
            probes.add(probe);
        }
        return probes;
    }

    private HealthMonitor healthMonitor(
            HostedGroups groups, NodeAssembly.Agents agents, List<PipelineProbe> probes, PeerLink link) {
        var sources = new HealthMonitor.Sources(
                groups,
                replicas().cluster(),
                foreignPeers,
                authenticator::keysDigest,
                probes,
                admissionCycles,
                agents.monitoring().monitor().peers()::suspected,
                agents.links(),
                agents.health()::isUndecided,
                telemetry.budget().disk(),
                config.limits());
        var monitor = new HealthMonitor(sources, link, clock);
        agents.ingress().setProblemReportHandler(monitor::onReport);
        return monitor;
    }

    private JournalSyncAgent newSyncAgent(Journal journal) {
        return new JournalSyncAgent(
                journal,
                clock::nanoTime,
                telemetry.syncListener(journal.config().pipelineId()));
    }

    private DataDirectory openDataDirectory() {
        return register(
                DataDirectory.open(config.dataDirectory(), config.nodeId(), DataDirectory.ClusterParams.of(config)));
    }

    private List<Integer> initialVoters(int groupId, DataDirectory data) {
        // An initial member that lost its disk and joined again must not bootstrap a second cluster.
        return JoinedConfig.exists(config.dataDirectory()) || data.hasRejoined()
                ? List.of()
                : clusterIdentity.initialVoters(groupId, config.voters(groupId));
    }

    private ClusterIdFilter clusterFilter(HostedGroups groups) {
        return new ClusterIdFilter(
                clusterIdentity.clusterId(),
                () -> groups.all().stream()
                        .map(HostedGroup::status)
                        .allMatch(raft -> raft.term() == 0 && raft.lastIndex() == 0),
                clusterId -> ClusterIdentity.of(clusterId).write(config.dataDirectory()),
                foreignPeers::onMessage);
    }

    private void startQueryWorkers(NodeAssembly node, NodeThreads nodeThreads, HealthMonitor health) {
        QueryPool pool = node.queries();
        ErrorHandler errors = failure -> LOG.error("Read failed: node={}", config.nodeId(), failure);
        for (int i = 0; i < config.queryWorkers(); i++) {
            int index = i;
            // Only the first worker may spin, or an idle pool would occupy every processor.
            IdleMode mode = i == 0 ? config.aeron().idle() : IdleMode.BACKOFF;
            IdleStrategy idle = nodeThreads.query(mode, () -> pool.needsWorker(index), pool::needsCollection);
            var setup = new QueryWorker.Setup(QueryWorker.name(i), false, () -> idle.idle(1), errors);
            nodeThreads.start(node.newQueryWorker(setup, health::observations), idle);
        }
        var control = new QueryWorker.Setup("control", true, () -> {}, errors);
        nodeThreads.start(
                node.newQueryWorker(control, health::observations),
                nodeThreads.query(IdleMode.BACKOFF, pool::needsControlWorker, pool::needsCollection));
    }

    private void startBackgroundThreads(
            CollectionStores stores,
            FileReplicaStorage storage,
            MonitorComponents monitor,
            ExpiryAgent expiry,
            PeerSender peers,
            NodeAssembly node,
            NodeThreads nodeThreads) {
        HostedGroups groups = node.groups();
        int groupCount = groups.all().size();
        List<Scrubber.Target> files = new ArrayList<>();
        files.add(_ -> {
            storage.scrubManifests();
            return 0;
        });
        node.pipelines().forEach(pipeline -> files.add(pipeline.journal().newScrubber()::step));
        Scrubber scrubber = new Scrubber(
                groups::dataGroups, files, (long) config.operation().scrubMibPerSecond() << 20, clock);
        telemetry.register(scrubber, groups, node.pipelines());
        stores.indexAgents().forEach(builder -> nodeThreads.start(builder, nodeThreads.index(groupCount)));
        var reaper = new DroppedCollectionReaper(
                groups,
                telemetry.budget(),
                config.limits(),
                node.metadataProposer(peers),
                clock,
                SystemEpochClock.INSTANCE);
        nodeThreads.startMonitor(
                NodeThreads.composite(
                        monitor.agent().roleName(),
                        List.of(
                                monitor.agent(),
                                expiry,
                                reaper,
                                scrubber,
                                telemetry.budget().disk())),
                () -> monitor.agent().isScanning() || expiry.isBusy(),
                groupCount);
    }

    private NodeThreads createThreads(NodeTransport transport, PipelineLayout layout) {
        int dedicated = Math.min(config.pipelineThreads(), layout.dataPipelines());
        LOG.info(
                "Threads selected: threading={} configured={} processors={} pipelines={} journals={} queryWorkers={}"
                        + " indexBuilders={} maxHeapMib={}",
                (dedicated == 0 ? ThreadingMode.SHARED : ThreadingMode.DEDICATED).configName(),
                config.operation().threads().mode().configName(),
                Runtime.getRuntime().availableProcessors(),
                Math.max(1, dedicated),
                layout.count(),
                config.queryWorkers(),
                config.index().effectiveBuilders(),
                Runtime.getRuntime().maxMemory() >> 20);
        return new NodeThreads(config, dedicated, transport, fatalHandler, resources);
    }

    private AssemblySettings assemblySettings() {
        return new AssemblySettings(
                identity(),
                config.members(),
                new NodeSpec(
                        config.nodeId(),
                        config.groups().placement().weight(),
                        config.groups().placement().zone()),
                (nodeId, members) -> JoinedConfig.format(config, nodeId, members),
                initialTable(),
                config.raftTiming(),
                RaftLimits.DEFAULT
                        .withMaxEntryBytes(MessageLimits.MAX_ENTRY_BYTES)
                        .withMaxUncommittedBytes(config.limits().inFlightBytes()),
                PipelineConfig.defaults(),
                config.limits(),
                config.timing().clientExpiryMs(),
                config.queryWorkers(),
                MigrationLimits.DEFAULT,
                MigrationGuards.ALL,
                placementPolicy(),
                config.operation().balance());
    }

    private NodeAssembly.Ports ports(
            NodeTransport transport,
            PeerLink link,
            SessionPolicy policy,
            List<Journal> journals,
            List<JournalSyncAgent> syncAgents,
            NodeThreads threads) {
        DiskSpaceMonitor disk = telemetry.budget().disk();
        return new NodeAssembly.Ports(
                transport,
                link,
                policy,
                id -> durablePosition(journals.get(id), syncAgents.get(id)),
                () -> "the next journal segment "
                        + disk.describeShortage(journals.getLast().config().segmentBytes()),
                new ForegroundLatency(telemetry.requests()),
                workload.pressure(),
                threads::withRole,
                threads.startExecutor("admission", admissionCycles),
                telemetry.budget().disk(),
                SystemEpochClock.INSTANCE);
    }

    private FileReplicaStorage replicaStorage(
            DataDirectory data, CollectionStores stores, SessionRegistry registry, List<Journal> journals) {
        List<ReplyRecorder> applyRecorders =
                journals.stream().map(_ -> telemetry.requests().newRecorder()).toList();
        return new FileReplicaStorage(config.nodeId(), data, stores, journals, new FileReplicaStorage.Wiring() {
            @Override
            public Replies replies(int groupId, LocalReplicas owner) {
                int pipelineId = owner.journalOf(groupId).config().pipelineId();
                var replies = new ReplyPublisher(registry, groupId, owner::tableEpoch, applyRecorders.get(pipelineId));
                replies.setDisk(telemetry.budget().disk());
                return replies;
            }

            @Override
            public GroupCheckpoints.Setup checkpoints(
                    int groupId, StateMachine state, Journal journal, boolean isOnlyCopy) {
                return checkpointSetup(groupId, data, state, stores, journal, isOnlyCopy);
            }

            @Override
            public FaultException onLogLost(FaultException failure) {
                return journalOpener(data).onFailure(failure);
            }
        });
    }

    private LocalReplicas recoverReplicas(
            DataDirectory data, ReplicaStorage storage, SessionRegistry registry, List<Journal> journals) {
        localReplicas = new LocalReplicas(
                assemblySettings(),
                journals,
                storage,
                registry,
                newIncarnation(data, journals),
                new SecureRandom()::nextLong,
                clock);
        localReplicas.recover();
        return localReplicas;
    }

    /** Creates the agent that applies the entries of a pipeline's groups and captures their state for checkpoints. */
    private Agent applyAgent(Pipeline pipeline, LocalReplicas replicas) {
        IntPredicate hasUnapplied = slot -> {
            List<LocalReplicas.Replica> current = replicas.of(pipeline.id());
            return slot < current.size() && current.get(slot).slot().hasUnapplied();
        };
        return GroupScheduler.ofGroups(
                "apply",
                replicas.map(pipeline.id(), replica -> replica.agents().apply()),
                hasUnapplied,
                pipeline.table().ready(),
                clock);
    }

    private List<Agent> maintenanceAgents(Pipeline pipeline, LocalReplicas replicas, RequestTracer tracer) {
        Journal journal = pipeline.journal();
        List<Agent> writeTriggered = List.of(
                telemetry.createProgressTimer(
                        replicas.map(pipeline.id(), LocalReplicas.Replica::view), pipeline.consensus(), clock, tracer),
                JournalMaintenance.of(journal, pipeline.table()));
        var compaction = replicas.map(pipeline.id(), replica -> replica.agents().compaction());
        return List.of(
                pipeline.lifecycle(),
                new WriteTriggeredAgent(writeTriggered, journal::writtenPosition, clock),
                GroupScheduler.ofGroups("compaction", compaction, _ -> false, new ReadySlots(0), clock));
    }

    private IngressMetrics ingressMetrics(
            SessionRegistry registry, SessionManager sessions, InboundAgent ingress, NodeTransport transport) {
        LongAdder gatewayFailures = telemetry.gatewayAuthenticationFailures();
        return new IngressMetrics(
                registry::size,
                sessions::rejectedConnects,
                () -> sessions.failedAuthentications() + gatewayFailures.sum(),
                ingress::unknownSessions,
                ingress::malformedFrames,
                ingress::peerMessages,
                ingress::ringFullCount,
                transport::oversizedRequests,
                transport::refusedStreams,
                transport::tlsFailures,
                transport::certificateExpiry,
                ingress.routingMetrics());
    }

    private GroupCheckpoints.Setup checkpointSetup(
            int groupId,
            DataDirectory data,
            StateMachine state,
            CollectionStores stores,
            Journal journal,
            boolean isOnlyCopy) {
        return new GroupCheckpoints.Setup(
                new GroupDirectories(data.checkpoints(groupId), data.collections(groupId)),
                state,
                stores,
                journal,
                journal.group(groupId),
                Membership.ofVoters(initialVoters(groupId, data)),
                config.checkpointPolicy(groupId),
                checkpointResources,
                journal.isForRepair() && !isOnlyCopy,
                clock,
                fatalHandler::stop,
                step -> NodeTelemetry.recordCheckpointStep(groupId, step),
                "grape-" + config.nodeId() + "-checkpoint-" + groupId);
    }

    /** Only the {@code force} policy waits for fsync. The others treat written data as durable. */
    private LongSupplier durablePosition(Journal journal, JournalSyncAgent syncAgent) {
        return config.syncPolicy() == SyncPolicy.FORCE ? syncAgent::durablePosition : journal::writtenPosition;
    }

    private <T extends AutoCloseable> T register(T resource) {
        resources.push(resource);
        return resource;
    }

    Path driverDirectory() {
        return Objects.requireNonNull(driverDirectory, "the transport has not been opened yet");
    }

    /**
     * Transfers leadership before the threads stop, so that clients need not wait for an election. Waits at most two
     * election timeouts.
     */
    private void transferLeadership(List<Pipeline> pipelines) {
        if (fatalHandler.failure() != null) {
            return;
        }
        pipelines.forEach(pipeline -> pipeline.consensus().shutdownTransfer().request());
        long deadlineNs = System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(2L * config.timing().electionTimeoutMs());
        try {
            for (Pipeline pipeline : pipelines) {
                if (!pipeline.consensus().shutdownTransfer().await(deadlineNs - System.nanoTime())) {
                    LOG.warn("Leadership transfer timed out, stopping anyway: node={}", config.nodeId());
                    return;
                }
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private SessionPolicy sessionPolicy(ClusterIdFilter filter) {
        // Only a recovered cluster has an id for its peer messages. Its nodes know that id before they know the UID.
        LongSupplier clusterId = () -> filter.clusterId() != 0
                ? filter.clusterId()
                : replicas().cluster().clusterUid();
        return new SessionPolicy(new SecureRandom()::nextLong, authenticator, clusterId);
    }

    private JournalOpener journalOpener(DataDirectory data) {
        return new JournalOpener(config, data, environment.files(), initialTable());
    }

    private ShardTable initialTable() {
        return InitialShardTable.of(config.groups().shards(), config.groupCount(), config.initialMembers());
    }

    private JournalConfig journalConfig(Path directory, PipelineLayout layout, int pipelineId) {
        boolean isMetadataOnly = pipelineId == 0 && layout.dataPipelines() > 0;
        int segmentBytes =
                (isMetadataOnly ? METADATA_SEGMENT_MIB : config.journal().segmentMib()) << 20;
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

    /** The peer list starts empty and is updated as membership changes. */
    private TransportConfig transportConfig() {
        String directory = config.aeron().directory();
        DriverConfig driver = DriverConfig.embedded()
                .withDirectory(directory == null ? null : Path.of(directory))
                .withIdleMode(config.aeron().idle())
                .withThreadingMode(
                        DriverThreadingMode.forProcessors(Runtime.getRuntime().availableProcessors()));
        if (config.aeron().external() && directory != null) {
            driver = DriverConfig.external(Path.of(directory));
        }
        return TransportConfig.of(config.nodeId(), config.bindEndpoint(), List.of())
                .withTls(config.operation().security().tls())
                .withDriver(driver)
                .withIpcIngress(true)
                .withFaults(environment.linkFaults());
    }

    private CheckpointResources checkpointResources() {
        CheckpointSettings settings = config.journal().checkpoint();
        SnapshotSendLimiter sendLimits =
                new SnapshotSendLimiter((long) settings.sendMibPerSecond() << 20, CheckpointSettings.SEND_STREAMS);
        return new CheckpointResources(
                sendLimits,
                workload.pressure(),
                LogRetention.Budget.of(telemetry.budget().disk()),
                "grape-" + config.nodeId());
    }

    private NodeIdentity identity() {
        return new NodeIdentity(
                config.nodeId(),
                config.syncPolicy().configName(),
                config.dataDirectory().toAbsolutePath().toString(),
                GrapeNode.version(),
                environment.featureVersion());
    }

    private NodeIncarnation newIncarnation(DataDirectory data, List<Journal> journals) {
        // A corrupt last frame looks like a torn write. The leader must resend its entries instead of excluding this
        // node.
        boolean isTorn = journals.stream().anyMatch(journal -> journal.tornBytes() > 0);
        return new NodeIncarnation(
                data.storageId(),
                Incarnation.of(data.incarnation(), new SecureRandom().nextInt()),
                bootstrapPolicy,
                isTorn || config.syncPolicy() != SyncPolicy.FORCE);
    }

    /** Starts the collection stores. A collection's budget is divided evenly among the initial groups. */
    private CollectionStores startStores(DataDirectory data, NodeBudget budget) {
        CollectionStores stores = new CollectionStores(
                data.collections(),
                Math.max(1, config.limits().budgetBytes() / config.groupCount()),
                budget,
                config.index(),
                workload);
        stores.start();
        return stores;
    }

    private PlacementPolicy placementPolicy() {
        PlacementSettings settings = config.groups().placement();
        return new PlacementPolicy(
                settings.replicas(),
                config.groups().growth(),
                Short.MAX_VALUE,
                TimeUnit.SECONDS.toNanos(settings.replaceAfterSeconds()),
                TimeUnit.MILLISECONDS.toNanos(config.timing().electionTimeoutMs()));
    }
}
