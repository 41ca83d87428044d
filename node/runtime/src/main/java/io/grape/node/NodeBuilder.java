package io.grape.node;

import com.lmax.disruptor.Sequence;
import io.grape.cluster.AdminRequests;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.monitor.ClusterMonitor;
import io.grape.cluster.monitor.MonitorComponents;
import io.grape.cluster.monitor.ReplicaHealthMonitor;
import io.grape.cluster.placement.MetadataProposer;
import io.grape.cluster.placement.PlacementController;
import io.grape.cluster.placement.PlacementPolicy;
import io.grape.cluster.placement.PlacementRequestHandler;
import io.grape.cluster.placement.ReplicaReconciler;
import io.grape.cluster.placement.StorageIdentityCheck;
import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.node.config.SecuritySettings;
import io.grape.platform.file.FileOps;
import io.grape.platform.file.IoErrors;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.JournalSyncAgent;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.JournalMaintenance;
import io.grape.raft.pipeline.PeerSender;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.raft.pipeline.ShutdownLeaderTransfer;
import io.grape.server.ClusterIdFilter;
import io.grape.server.ClusterNodes;
import io.grape.server.PeerDiscovery;
import io.grape.server.PeerLink;
import io.grape.server.RequestReplies;
import io.grape.server.ingress.ChangeReader;
import io.grape.server.ingress.InboundAgent;
import io.grape.server.ingress.Ingress;
import io.grape.server.ingress.IngressContext;
import io.grape.server.ingress.LogChangeReader;
import io.grape.server.metrics.ForegroundLatency;
import io.grape.server.metrics.GroupView;
import io.grape.server.metrics.IngressMetrics;
import io.grape.server.metrics.JournalView;
import io.grape.server.metrics.ProgressTimer;
import io.grape.server.metrics.QueryMetrics;
import io.grape.server.metrics.ReplyRecorder;
import io.grape.server.security.Authenticator;
import io.grape.server.security.KeyAuthenticator;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.server.session.SessionPolicy;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.CollectionStores;
import io.grape.store.Scrubber;
import io.grape.store.checkpoint.CheckpointMembership;
import io.grape.store.checkpoint.CheckpointResources;
import io.grape.store.checkpoint.ClusterIdentity;
import io.grape.store.checkpoint.GroupCheckpoints;
import io.grape.store.checkpoint.MissingLogCheck;
import io.grape.store.checkpoint.RemovedReplicaCleaner;
import io.grape.store.checkpoint.SnapshotSendLimiter;
import io.grape.store.digest.GroupDigests;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.query.NodeIdentity;
import io.grape.store.query.QueryContext;
import io.grape.store.query.QueryPool;
import io.grape.store.query.QueryWorker;
import io.grape.store.state.DiskSpaceMonitor;
import io.grape.store.state.NodeBudget;
import io.grape.store.state.PlaceholderStore;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StoreFactory;
import io.grape.store.state.WorkloadMonitor;
import io.grape.transport.NodeTransport;
import io.grape.transport.TransportConfig;
import io.grape.transport.auth.ClusterSecret;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.IdleMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a node's components, connects them and starts their threads.
 *
 * <p>Each resource is pushed on a stack as soon as it is created, threads last, so that a failed start can be cleaned
 * up completely.
 */
final class NodeBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBuilder.class);
    private static final int INBOUND_SLOTS = 4096;
    private static final int INBOUND_ARENA_BYTES = 16 << 20;
    private static final int MAX_BATCH_BYTES = MessageLimits.MAX_ENTRY_BYTES + (3 << 20);

    private final NodeConfig config;
    private final BootstrapPolicy bootstrapPolicy;
    private final NodeEnvironment environment;
    private final FatalHandler fatalHandler;
    private final Deque<AutoCloseable> resources;
    private final NanoClock clock;
    private final NodeTelemetry telemetry;
    private final ClusterIdentity clusterIdentity;
    private final ShardTable initialTable;
    private final ShardRouter router;
    private final GroupStatus status;
    private final Map<String, Thread> threads = new ConcurrentHashMap<>();
    private final List<GroupDigests> digests = new ArrayList<>();
    private final WorkloadMonitor workload = new WorkloadMonitor();
    private final CheckpointResources checkpointResources;
    private final List<GroupCheckpoints> groupCheckpoints = new ArrayList<>();
    private @Nullable Path driverDirectory;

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
        this.config = config;
        this.fatalHandler = fatalHandler;
        this.resources = resources;
        this.clusterIdentity = ClusterIdentity.read(config.dataDirectory());
        clusterIdentity.validate(config.nodeId(), config.groupCapacity());
        // Every group's log starts from the initial table, regardless of later changes in the metadata group.
        this.initialTable =
                InitialShardTable.of(config.groups().shards(), config.groupCount(), config.initialMembers());
        this.router = new ShardRouter(initialTable);
        this.checkpointResources = register(checkpointResources());
        this.status = build();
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

    /** Returns the checkpoints of the node's groups, by ascending group id. */
    List<GroupCheckpoints> checkpoints() {
        return List.copyOf(groupCheckpoints);
    }

    private GroupStatus build() {
        DataDirectory data = openDataDirectory();
        // The transport does not depend on storage, so open it in parallel with recovery.
        TransportOpener transportOpener =
                register(TransportOpener.start("grape-" + config.nodeId() + "-open-streams", this::openTransport));
        CollectionStores stores = startStores(data, telemetry.budget());
        Journal journal = register(openJournal(data, environment.files()));
        // Sync the journal just before it closes, so that a clean shutdown is durable under every sync policy.
        resources.push(journal::sync);
        SessionRegistry registry = new SessionRegistry(telemetry.requests());
        List<Replica> replicas = openGroups(data, stores, registry, journal);
        NodeTransport transport = transportOpener.await();
        transport.setClusterFilter(clusterFilter(rafts(replicas)));
        driverDirectory = transport.aeronDirectory();
        InboundRing inbound = new InboundRing(INBOUND_SLOTS, INBOUND_ARENA_BYTES);
        QueryPool queries = newQueryPool(registry);
        register(stores).startBackgroundTasks(() -> groupCheckpoints.forEach(GroupCheckpoints::verifyInBackground));
        JournalSyncAgent syncAgent = new JournalSyncAgent(journal, clock::nanoTime, telemetry.syncListener());
        ClusterNodes nodes = clusterNodes(replicas.getFirst());
        GroupTable table = GroupTable.of(
                journal,
                rafts(replicas),
                replicas.stream().map(Replica::appliedIndex).toList());
        PeerDiscovery addresses = PeerDiscovery.of(config.nodeId(), nodes, table, clock.nanoTime());
        PeerLink link = new PeerLink(transport, inbound.maxLength(), addresses, clock);
        PipelinePorts ports = new PipelinePorts(link, requestReplies(registry, queries, journal), clock);
        ConsensusAgent consensus = new ConsensusAgent(
                table, journal, inbound, durablePosition(journal, syncAgent), ports, PipelineConfig.defaults());
        boolean isNew = journal.group(HostedGroups.METADATA).lastIndex() == 0;
        consensus.placement().setWarmCheck(isNew ? () -> true : stores.prepareForSearches());
        HostedGroups groups = hosted(replicas, table);
        SessionManager sessions = new SessionManager(
                transport, registry, groups, nodes::members, config.limits(), config.nodeId(), sessionPolicy());
        MonitorComponents monitoring = createMonitoring(groups, table);
        monitoring.monitor().peers().observe(replicas.getFirst().raft());
        IngressContext scope = scope(journal, replicas, monitoring.monitor());
        ClusterState cluster = clusterState(replicas.getFirst());
        Proposer local = Proposer.into(inbound);
        AdminRequests admin = adminRequests(groups, replicas.getFirst(), local, registry);
        InboundAgent ingress = new Ingress(transport, inbound, sessions, replies(registry), groups, clock, scope)
                .createAgent(admin, MigrationLimits.DEFAULT, link);
        link.setChunkHandler(ingress::onChunk);
        ReplicaHealthMonitor health = new ReplicaHealthMonitor(groups, digests, link, consensus::resign, clock);
        ingress.setHealthReportHandler(health::onReport);
        ProgressTimer progress =
                telemetry.createProgressTimer(views(replicas, table), table.visited(), groups::isMember);
        NodeThreads nodeThreads = createThreads(transport, consensus, journal, syncAgent);
        startBackgroundThreads(stores, monitoring, groups);
        startAgent(syncAgent, nodeThreads.sync());
        startAgent(Replica.applyAgent(replicas, table, clock), nodeThreads.apply());
        startQueryWorkers(queries, queryContext(groups), registry, nodeThreads);
        List<Agent> writeTriggered = List.of(
                progress,
                JournalMaintenance.of(journal, table),
                telemetry.createCounters(journal, registry, transport, clock));
        List<Agent> pipeline = new ArrayList<>(List.of(ingress, link, health, consensus, queries));
        pipeline.add(nodeThreads.applyNotifier(table, ingress::reads, clock));
        pipeline.add(new WriteTriggeredAgent(writeTriggered, journal::writtenPosition, clock));
        pipeline.add(Replica.logCompactionAgent(replicas, clock));
        pipeline.addAll(placementAgents(rafts(replicas), groups.metadata(), cluster, local, consensus, link));
        pipeline.add(new WorkloadSampler(workload, journal::writtenPosition, queries.counters()::searches, clock));
        startAgent(NodeThreads.composite("pipeline", pipeline), nodeThreads.pipeline());
        resources.push(() -> transferLeadership(consensus.shutdownTransfer()));
        telemetry.onStarted(
                List.of(new JournalView(0, journal.counters(), consensus.counters(), telemetry.syncLatency())),
                ingressMetrics(registry, sessions, ingress, transport),
                new NodeShardView(groups, cluster, monitoring.monitor(), health));
        return consensus.status();
    }

    private DataDirectory openDataDirectory() {
        return register(DataDirectory.open(
                config.dataDirectory(),
                config.nodeId(),
                new DataDirectory.ClusterParams(config.groups().shards(), config.groupCount())));
    }

    private AdminRequests adminRequests(
            HostedGroups groups, Replica metadata, Proposer local, SessionRegistry registry) {
        return new PlacementRequestHandler(
                groups.metadata(),
                metadata.raft(),
                clusterState(metadata),
                local,
                placementPolicy(),
                clock,
                replies(registry));
    }

    private List<Integer> initialVoters(int groupId) {
        return clusterIdentity.initialVoters(groupId, config.voters(groupId));
    }

    private ClusterIdFilter clusterFilter(List<RaftGroup> rafts) {
        return new ClusterIdFilter(
                clusterIdentity.clusterId(),
                () -> rafts.stream().allMatch(raft -> raft.term() == 0 && raft.lastIndex() == 0),
                clusterId -> ClusterIdentity.of(clusterId).write(config.dataDirectory()));
    }

    private RequestReplies requestReplies(SessionRegistry registry, QueryPool queries, Journal journal) {
        DiskSpaceMonitor disk = telemetry.budget().disk();
        return new RequestReplies(
                replies(registry),
                queries,
                () -> "the next journal segment "
                        + disk.describeShortage(journal.config().segmentBytes()));
    }

    private QueryPool newQueryPool(SessionRegistry registry) {
        int workers = config.operation().effectiveQueryWorkers();
        QueryPool pool = new QueryPool(workers, replies(registry), registry::isOpen, clock);
        telemetry.register(new QueryMetrics(workers, pool.counters()));
        return pool;
    }

    private void startQueryWorkers(
            QueryPool pool, QueryContext context, SessionRegistry registry, NodeThreads nodeThreads) {
        ErrorHandler errors = failure -> LOG.error("Read failed: node={}", config.nodeId(), failure);
        for (int i = 0; i < config.operation().effectiveQueryWorkers(); i++) {
            int index = i;
            // Only the first worker may spin, or an idle pool would occupy every processor.
            IdleMode mode = i == 0 ? config.aeron().idle() : IdleMode.BACKOFF;
            IdleStrategy idle = nodeThreads.query(mode, () -> pool.needsWorker(index));
            var setup = new QueryWorker.Setup(QueryWorker.name(i), false, () -> idle.idle(1), errors);
            startAgent(new QueryWorker(pool, setup, context, replies(registry)), idle);
        }
        var control = new QueryWorker.Setup("control", true, () -> {}, errors);
        startAgent(
                new QueryWorker(pool, control, context, replies(registry)),
                nodeThreads.query(IdleMode.BACKOFF, pool::needsControlWorker));
    }

    private void startBackgroundThreads(CollectionStores stores, MonitorComponents monitor, HostedGroups groups) {
        int groupCount = groups.all().size();
        Scrubber scrubber =
                new Scrubber(groups.dataGroups(), (long) config.operation().scrubMibPerSecond() << 20, clock);
        telemetry.register(scrubber);
        stores.indexAgents().forEach(builder -> startAgent(builder, NodeThreads.index(groupCount)));
        startAgent(
                NodeThreads.composite(
                        monitor.agent().roleName(),
                        List.of(monitor.agent(), scrubber, telemetry.budget().disk())),
                NodeThreads.monitor(monitor.agent()::isScanning, groupCount));
    }

    private MonitorComponents createMonitoring(HostedGroups groups, GroupTable table) {
        MonitorComponents.Sources monitorSources = new MonitorComponents.Sources(
                groups, table::leaderChanges, digests, new ForegroundLatency(telemetry.requests()), threads::get);
        return MonitorComponents.of(
                config.nodeId(),
                config.timing().heartbeatMs(),
                config.operation().balance(),
                monitorSources,
                clock);
    }

    private NodeThreads createThreads(
            NodeTransport transport, ConsensusAgent consensus, Journal journal, JournalSyncAgent syncAgent) {
        NodeThreads nodeThreads = new NodeThreads(config.aeron().idle(), transport, config.syncPolicy());
        nodeThreads.wakeSyncWhen(() -> isSyncRequired() && journal.writtenPosition() > syncAgent.durablePosition());
        nodeThreads.sleepWhen(consensus::allIdle, consensus.sleepNs());
        return nodeThreads;
    }

    private static List<RaftGroup> rafts(List<Replica> replicas) {
        return replicas.stream().map(Replica::raft).toList();
    }

    /**
     * Creates a group's state machine.
     *
     * @param applyRecorder the apply thread's recorder, shared by all groups
     */
    private StateMachine stateMachine(
            int groupId, CollectionStores stores, SessionRegistry registry, ReplyRecorder applyRecorder) {
        boolean isMetadata = groupId == HostedGroups.METADATA;
        StoreFactory factory = stores.factoryFor(groupId);
        return register(new StateMachine(
                isMetadata ? PlaceholderStore::create : factory,
                new ReplyPublisher(registry, groupId, () -> router.table().epoch(), applyRecorder),
                StateLimits.INITIAL.maxClients(),
                StateLimits.INITIAL.maxCollections(),
                isMetadata
                        ? new ClusterState(router)
                        : MonitorComponents.createOwnedShards(groupId, initialTable, digests)));
    }

    private static List<GroupView> views(List<Replica> replicas, GroupTable table) {
        List<GroupView> views = new ArrayList<>();
        for (int slot = 0; slot < replicas.size(); slot++) {
            views.add(replicas.get(slot).view(table.at(slot)));
        }
        return views;
    }

    private List<Replica> openGroups(
            DataDirectory data, CollectionStores stores, SessionRegistry registry, Journal journal) {
        ReplyRecorder applyRecorder = telemetry.requests().newRecorder();
        NodeIncarnation incarnation = newIncarnation(data);
        List<Replica> replicas = new ArrayList<>();
        for (int groupId = 0; groupId <= config.groupCapacity(); groupId++) {
            StateMachine state = stateMachine(groupId, stores, registry, applyRecorder);
            stores.setQuarantine(groupId, state.quarantine());
            GroupCheckpoints.Setup setup = checkpointSetup(groupId, data, state, stores, journal);
            GroupReplicas placement = groupId == HostedGroups.METADATA
                    ? null
                    : clusterState(replicas.getFirst()).replicas().group(groupId);
            MissingLogCheck.check(setup, placement, config.nodeId());
            boolean wasRemoved = RemovedReplicaCleaner.deleteIfRemoved(setup, placement, config.nodeId());
            replicas.add(openGroup(groupId, setup, incarnation));
            if (wasRemoved) {
                replicas.getLast().checkpoints().markRemoved();
            }
        }
        return replicas;
    }

    private Replica openGroup(int groupId, GroupCheckpoints.Setup setup, NodeIncarnation incarnation) {
        GroupCheckpoints checkpoints = openCheckpoints(setup);
        if (groupId > config.groupCount()) {
            // A backup needs a checkpoint for every group in the shard table, including groups created after bootstrap.
            checkpoints.request();
        }
        return new Replica(
                setup.machine(),
                checkpoints,
                new Sequence(checkpoints.recoveredIndex()),
                raftGroup(groupId, setup.log(), checkpoints.snapshots(), incarnation, clock.nanoTime()));
    }

    private ClusterNodes clusterNodes(Replica metadata) {
        return new ClusterNodes(config.nodeId(), config.members(), clusterState(metadata));
    }

    private static ClusterState clusterState(Replica metadata) {
        if (metadata.state().commands() instanceof ClusterState cluster) {
            return cluster;
        }
        throw new IllegalStateException("group " + metadata.groupId() + " is not the metadata group");
    }

    private static IngressMetrics ingressMetrics(
            SessionRegistry registry, SessionManager sessions, InboundAgent ingress, NodeTransport transport) {
        return new IngressMetrics(
                registry::size,
                sessions::rejectedConnects,
                sessions::failedAuthentications,
                ingress::unknownSessions,
                ingress::malformedFrames,
                ingress::ringFullCount,
                transport::oversizedRequests,
                transport::unauthenticatedPeerFrames,
                transport::peerAuthFailures,
                ingress.routingMetrics());
    }

    private ReplyPublisher replies(SessionRegistry registry) {
        return new ReplyPublisher(
                registry, HostedGroups.METADATA, () -> router.table().epoch());
    }

    private IngressContext scope(Journal journal, List<Replica> replicas, ClusterMonitor monitor) {
        List<ChangeReader> changes = new ArrayList<>();
        LogChangeReader.Page page = new LogChangeReader.Page();
        for (int groupId = 0; groupId < replicas.size(); groupId++) {
            Replica replica = replicas.get(groupId);
            changes.add(
                    new LogChangeReader(journal.group(groupId), replica.state(), replica.appliedIndex()::get, page));
        }
        return new IngressContext(
                config.limits(),
                config.limits().inFlightBytes(),
                config.timing().clientExpiryMs(),
                changes::get,
                router -> monitor);
    }

    private HostedGroups hosted(List<Replica> replicas, GroupTable table) {
        List<HostedGroup> hosted = new ArrayList<>();
        for (int slot = 0; slot < replicas.size(); slot++) {
            hosted.add(replicas.get(slot).hosted(table.at(slot)));
        }
        return new HostedGroups(hosted, router, config.nodeId());
    }

    private GroupCheckpoints openCheckpoints(GroupCheckpoints.Setup setup) {
        GroupCheckpoints opened = register(GroupCheckpoints.open(setup));
        groupCheckpoints.add(opened);
        return opened;
    }

    private GroupCheckpoints.Setup checkpointSetup(
            int groupId, DataDirectory data, StateMachine state, CollectionStores stores, Journal journal) {
        return new GroupCheckpoints.Setup(
                new GroupCheckpoints.Directories(data.checkpoints(groupId), data.collections(groupId)),
                state,
                stores,
                journal,
                journal.group(groupId),
                Membership.ofVoters(initialVoters(groupId)),
                config.checkpointPolicy(groupId),
                checkpointResources,
                journal.isForRepair(),
                clock,
                fatalHandler::stop,
                step -> NodeTelemetry.recordCheckpointStep(groupId, step),
                "grape-" + config.nodeId() + "-checkpoint-" + groupId);
    }

    private QueryContext queryContext(HostedGroups groups) {
        return new QueryContext(identity(), groups, config.limits(), MessageLimits.MAX_REPLY_BYTES);
    }

    /** Only the {@code syncAgent} policy waits for fsync. The others treat written data as durable. */
    private LongSupplier durablePosition(Journal journal, JournalSyncAgent syncAgent) {
        return isSyncRequired() ? syncAgent::durablePosition : journal::writtenPosition;
    }

    private boolean isSyncRequired() {
        return config.syncPolicy() == SyncPolicy.FORCE;
    }

    private <T extends AutoCloseable> T register(T resource) {
        resources.push(resource);
        return resource;
    }

    private void startAgent(Agent agent, IdleStrategy idle) {
        AgentRunner runner = new AgentRunner(idle, fatalHandler, null, agent);
        AgentRunner.startOnThread(runner, work -> {
            Thread thread = NodeThreads.newThread(config, agent, work);
            thread.setUncaughtExceptionHandler((_, thrown) -> fatalHandler.stop(thrown));
            threads.put(agent.roleName(), thread);
            return thread;
        });
        resources.push(() -> NodeThreads.stop(runner, idle));
    }

    Path driverDirectory() {
        return Objects.requireNonNull(driverDirectory, "the transport has not been opened yet");
    }

    /**
     * Transfers leadership before the threads stop, so that clients need not wait for an election. Waits at most two
     * election timeouts.
     */
    private void transferLeadership(ShutdownLeaderTransfer transfer) {
        if (fatalHandler.failure() != null) {
            return;
        }
        transfer.request();
        try {
            if (!transfer.await(
                    TimeUnit.MILLISECONDS.toNanos(2L * config.timing().electionTimeoutMs()))) {
                LOG.warn("Leadership transfer timed out, stopping anyway: node={}", config.nodeId());
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private SessionPolicy sessionPolicy() {
        SecuritySettings security = config.operation().security();
        Path keysFile = security.keysFile();
        Authenticator authenticator = keysFile == null ? Authenticator.NONE : register(KeyAuthenticator.open(keysFile));
        return new SessionPolicy(new SecureRandom()::nextLong, authenticator, security.failuresPerSecond());
    }

    private Journal openJournal(DataDirectory data, FileOps files) {
        int segmentBytes = Integer.highestOneBit(config.journal().segmentMib()) << 20;
        JournalConfig journalConfig = JournalConfig.defaults(data.journal(), config.nodeId(), 0)
                .withSizes(segmentBytes, MAX_BATCH_BYTES, MessageLimits.MAX_ENTRY_BYTES)
                .withSyncPolicy(
                        config.syncPolicy(),
                        TimeUnit.MILLISECONDS.toNanos(config.timing().syncIntervalMs()))
                .withMinFreeAndSalt((long) config.journal().minFreeMib() << 20, new SecureRandom().nextInt());
        if (!hasPeers(data)) {
            // Without peers, a corrupt journal cannot be repaired.
            return Journal.open(journalConfig);
        }
        Journal journal = Journal.openForRepair(journalConfig, files);
        for (FaultException corruption : journal.corruptions()) {
            LOG.error(
                    "Journal corruption detected; the replica cannot vote or lead until it is repaired from its peers."
                            + " Check the disk: node={} code={} detail={}",
                    config.nodeId(),
                    corruption.code(),
                    corruption.getMessage());
        }
        return journal;
    }

    /** Also reads the saved membership, because the configuration file does not list nodes that joined later. */
    private boolean hasPeers(DataDirectory data) {
        if (config.members().size() > 1) {
            return true;
        }
        List<GroupCheckpoints.Directories> groups = IntStream.rangeClosed(0, config.groupCapacity())
                .mapToObj(id -> new GroupCheckpoints.Directories(data.checkpoints(id), data.collections(id)))
                .toList();
        return CheckpointMembership.hasPeers(groups, config.nodeId());
    }

    /** Opens the transport, with peer authentication if a cluster secret is configured. */
    private NodeTransport openTransport() {
        Path secretFile = config.operation().security().clusterSecretFile();
        ClusterSecret sharedSecret = secretFile == null ? null : clusterSecret(secretFile);
        NodeTransport transport = NodeTransport.open(transportConfig());
        if (sharedSecret != null) {
            transport.enablePeerAuthentication(sharedSecret, new SecureRandom());
        }
        return transport;
    }

    private static ClusterSecret clusterSecret(Path file) {
        try {
            return new ClusterSecret(
                    Files.readString(file).lines().findFirst().orElse("").strip());
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "security.cluster-secret-file: cannot read " + file + ": " + IoErrors.reason(ex),
                    ex);
        }
    }

    /** The peer list starts empty and is updated as membership changes. */
    private TransportConfig transportConfig() {
        String directory = config.aeron().directory();
        DriverConfig driver = DriverConfig.embedded()
                .withDirectory(directory == null ? null : Path.of(directory))
                .withIdleMode(config.aeron().idle())
                .withThreadingMode(config.aeron().driverThreads());
        if (config.aeron().external() && directory != null) {
            driver = DriverConfig.external(Path.of(directory));
        }
        return TransportConfig.of(config.nodeId(), config.endpoint(), List.of())
                .withDriver(driver)
                .withIpcIngress(true)
                .withFaults(environment.linkFaults());
    }

    private CheckpointResources checkpointResources() {
        CheckpointSettings settings = config.journal().checkpoint();
        SnapshotSendLimiter sendLimits =
                new SnapshotSendLimiter((long) settings.sendMibPerSecond() << 20, settings.sendStreams());
        return new CheckpointResources(sendLimits, "grape-" + config.nodeId());
    }

    private NodeIdentity identity() {
        return new NodeIdentity(
                config.nodeId(),
                config.syncPolicy().configName(),
                config.dataDirectory().toAbsolutePath().toString(),
                GrapeNode.version());
    }

    private NodeIncarnation newIncarnation(DataDirectory data) {
        return new NodeIncarnation(
                data.storageId(),
                Incarnation.of(data.incarnation(), new SecureRandom().nextInt()),
                bootstrapPolicy,
                config.syncPolicy() != SyncPolicy.FORCE);
    }

    private RaftGroup raftGroup(
            int groupId, GroupLog log, SnapshotStore snapshots, NodeIncarnation incarnation, long nowNs) {
        RaftConfig raftConfig = new RaftConfig(
                groupId,
                config.nodeId(),
                initialVoters(groupId),
                config.raftTiming(),
                RaftLimits.DEFAULT
                        .withMaxEntryBytes(MessageLimits.MAX_ENTRY_BYTES)
                        .withMaxUncommittedBytes(config.limits().inFlightBytes()),
                new SecureRandom().nextLong(),
                incarnation);
        return new RaftGroup(raftConfig, log, snapshots, log.hardState(), nowNs);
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
                config.groups().isOnePerNode(),
                config.groupCapacity(),
                TimeUnit.SECONDS.toNanos(settings.replaceAfterSeconds()),
                TimeUnit.MILLISECONDS.toNanos(config.timing().electionTimeoutMs()),
                settings.nodeSpecs());
    }

    /** Creates the agents that reconcile membership and replica placement on the pipeline thread. */
    private List<Agent> placementAgents(
            List<RaftGroup> rafts,
            HostedGroup metadata,
            ClusterState cluster,
            Proposer local,
            ConsensusAgent consensus,
            PeerSender peers) {
        RaftGroup metadataRaft = rafts.getFirst();
        Proposer metadataProposer = new MetadataProposer(metadataRaft, local, peers);
        return List.of(
                new MetadataMembershipReconciler(List.of(metadataRaft), cluster, consensus::touch, clock),
                new PlacementController(metadataRaft, metadata, cluster, local, placementPolicy(), clock),
                new ReplicaReconciler(
                        rafts.subList(1, rafts.size()),
                        cluster,
                        new StorageIdentityCheck(metadataRaft, metadata.appliedIndex()),
                        metadataProposer,
                        consensus.placement(),
                        consensus::touch,
                        clock));
    }
}
