package io.grape.node;

import io.grape.cluster.health.DutyCycles;
import io.grape.cluster.health.ForeignPeers;
import io.grape.cluster.health.HealthMonitor;
import io.grape.cluster.health.PipelineProbe;
import io.grape.cluster.monitor.ExpectedTime;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.cluster.placement.PlacementPolicy;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.HealthReportDecoder;
import io.grape.durability.CollectionStores;
import io.grape.durability.Scrubber;
import io.grape.durability.recovery.ClusterIdentity;
import io.grape.engine.trace.RequestTracer;
import io.grape.model.stage.LocalLink;
import io.grape.node.StorageOpener.Storage;
import io.grape.node.assembly.AssemblySettings;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.assembly.NodeAssembly;
import io.grape.node.assembly.Pipeline;
import io.grape.node.config.JoinedConfig;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.node.config.ThreadingMode;
import io.grape.platform.Counters;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalSet;
import io.grape.raft.journal.JournalSyncAgent;
import io.grape.raft.journal.PipelineLayout;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.JournalMaintenance;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.reads.control.ControlContext;
import io.grape.reads.control.NodeIdentity;
import io.grape.reads.points.LocalWorkers;
import io.grape.reads.points.QueryContext;
import io.grape.reads.points.QueryPool;
import io.grape.reads.points.QueryWorker;
import io.grape.server.ClusterIdFilter;
import io.grape.server.EndpointAnnouncer;
import io.grape.server.PeerDiscovery;
import io.grape.server.PeerLink;
import io.grape.server.embedding.EmbeddingEndpoint;
import io.grape.server.ingress.LocalReads;
import io.grape.server.metrics.ForegroundLatency;
import io.grape.server.metrics.IngressCounter;
import io.grape.server.metrics.IngressMetrics;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.session.SessionPolicy;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.table.NodeSpec;
import io.grape.store.admission.ResidentMemory;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.capacity.NodeResources;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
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
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node in three steps: it opens the storage and the transport, connects them to a {@link NodeAssembly}, and
 * starts the threads.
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

    /** What remains accessible of a node that has started. */
    record Started(LocalReplicas replicas, Path driverDirectory, LocalLink localLink, NodeAssembly node) {}

    /** The files and sockets of a node. */
    private record Opened(
            Storage storage,
            NodeTransport transport,
            EndpointGuard guard,
            ClusterIdentity clusterIdentity,
            Authenticator authenticator,
            CredentialMonitor credentials) {}

    /** The agents of a node, and the threads that will run them. */
    private record Assembled(
            NodeAssembly node,
            NodeAssembly.Agents agents,
            PeerLink link,
            List<JournalSyncAgent> syncAgents,
            NodeThreads threads) {}

    private final NodeConfig config;
    private final BootstrapPolicy bootstrapPolicy;
    private final NodeEnvironment environment;
    private final FatalHandler fatalHandler;
    private final Deque<AutoCloseable> resources;
    private final NanoClock clock;
    private final NodeTelemetry telemetry;
    private final ForeignPeers foreignPeers;
    private final WorkloadMonitor workload = new WorkloadMonitor();
    private final DutyCycles admissionCycles = new DutyCycles();
    private boolean isStarted;

    NodeBuilder(
            NodeConfig config,
            BootstrapPolicy bootstrapPolicy,
            NodeEnvironment environment,
            FatalHandler fatalHandler,
            Deque<AutoCloseable> resources,
            NodeTelemetry telemetry) {
        this.config = config;
        this.bootstrapPolicy = bootstrapPolicy;
        this.environment = environment;
        this.fatalHandler = fatalHandler;
        this.resources = resources;
        this.clock = environment.clock();
        this.telemetry = telemetry;
        this.foreignPeers = new ForeignPeers(clock);
    }

    /** Starts the node. Call once. The caller must close the resources, even if this method throws. */
    Started start() {
        ExpectedTime.Saved savedTime = ClockFile.read(config.dataDirectory());
        Opened opened = open();
        Assembled assembled = assemble(opened);
        assembled.agents().comparisons().clock().restore(savedTime);
        NodeAssembly node = assembled.node();
        int turns = Math.min(config.queryWorkers(), Runtime.getRuntime().availableProcessors());
        var workers =
                register(new LocalWorkers(node.queries(), node.newQueryContext(null), turns, this::onReadFailure));
        startThreads(opened, assembled, workers);
        isStarted = true;
        Executor ingress = task -> {
            node.pipelines().getFirst().execute(task);
            assembled.threads().wakeIngress();
        };
        var link = new LocalReads(
                node.groups(),
                opened.authenticator(),
                node.accessRules(),
                node.barriers(),
                ingress,
                workers,
                telemetry.requests());
        return new Started(opened.storage().replicas(), opened.transport().aeronDirectory(), link, node);
    }

    private Opened open() {
        ClusterIdentity clusterIdentity = ClusterIdentity.read(config.dataDirectory());
        clusterIdentity.validate(config.nodeId());
        Authenticator authenticator = register(config.operation().security().openAuthenticator(AuditLog.create(clock)));
        CredentialMonitor credentials = CredentialMonitor.open(config, authenticator, clock);
        EndpointGuard guard = EndpointGuard.check(config);
        Ballast.releaseIfNeeded(config.dataDirectory());
        DataDirectory data = register(
                DataDirectory.open(config.dataDirectory(), config.nodeId(), DataDirectory.ClusterParams.of(config)));
        TransportOpener transport = openTransport(guard);
        BooleanSupplier isCleanShutdown = () -> isStarted && fatalHandler.failure() == null;
        Storage storage = new StorageOpener(config, environment, data, clusterIdentity, fatalHandler, telemetry)
                .open(assemblySettings(), bootstrapPolicy, workload, resources, isCleanShutdown);
        return new Opened(storage, transport.await(), guard, clusterIdentity, authenticator, credentials);
    }

    private Assembled assemble(Opened opened) {
        LocalReplicas replicas = opened.storage().replicas();
        JournalSet journals = opened.storage().journals();
        NodeTransport transport = opened.transport();
        int arenaBytes = journals.layout().count() == 1 ? INBOUND_ARENA_BYTES : SPLIT_ARENA_BYTES;
        NodeAssembly node = new NodeAssembly(replicas, () -> new InboundRing(INBOUND_SLOTS, arenaBytes));
        HostedGroups groups = node.groups();
        ClusterIdFilter filter = clusterFilter(opened.clusterIdentity(), groups);
        transport.setClusterFilter(filter);
        telemetry.setGroups(replicas::views, groups::isMember);
        telemetry.requests().api().setCatalog(() -> groups.metadata().state().catalog());
        register(opened.storage().stores())
                .startBackgroundTasks(opened.storage().files()::verifyInBackground);
        List<JournalSyncAgent> syncAgents =
                journals.all().stream().map(this::newSyncAgent).toList();
        var addresses = PeerDiscovery.of(config.nodeId(), node.nodes(), groups, node::leaderChanges, clock.nanoTime());
        var link = new PeerLink(transport, node.rings().maxLength(), node.nodes(), addresses, clock);
        EndpointAnnouncer.Self self = opened.guard().admit(replicas, link);
        NodeThreads threads = createThreads(transport, journals.layout());
        DiskSpaceMonitor disk = telemetry.budget().disk();
        NodeAssembly.Agents agents = node.connect(new NodeAssembly.Ports(
                transport,
                link,
                new EndpointAnnouncer.Setup(self, link::sendTo, foreignPeers::onMessage),
                sessionPolicy(filter, opened),
                id -> durablePosition(journals.all().get(id), syncAgents.get(id)),
                () -> "the next journal segment "
                        + disk.describeShortage(
                                journals.all().getLast().config().segmentBytes()),
                new ForegroundLatency(telemetry.requests()),
                threads::withRole,
                threads::ingressParkNs,
                threads.startExecutor("admission", admissionCycles),
                new SecureRandom().nextLong(1, Long.MAX_VALUE),
                new NodeResources(
                        clock,
                        environment.wallClock(),
                        telemetry.budget(),
                        ResidentMemory.ofProcess()::usedPercent,
                        workload.pressure()),
                config.operation().embeddingModels().stream()
                        .map(model -> register(EmbeddingEndpoint.open(model, System.getenv())))
                        .toList()));
        link.setHandlers(agents.ingress(), agents.endpoints());
        addresses.announceTo(agents.monitor().peers()::suspected);
        return new Assembled(node, agents, link, syncAgents, threads);
    }

    private void startThreads(Opened opened, Assembled assembled, LocalWorkers helpers) {
        Storage storage = opened.storage();
        JournalSet journals = storage.journals();
        NodeAssembly node = assembled.node();
        NodeAssembly.Agents agents = assembled.agents();
        NodeThreads threads = assembled.threads();
        boolean isNew = node.groups().metadata().status().lastIndex() == 0;
        BooleanSupplier isWarm = isNew ? () -> true : warmCheck(storage.stores());
        Scrubber scrubber = startBackgroundThreads(opened, assembled);
        node.pipelines().forEach(pipeline -> pipeline.consensus().placement().setWarmCheck(isWarm));
        HealthMonitor health = healthMonitor(opened, assembled, addPipelines(storage.replicas(), assembled));
        threads.startApply();
        startQueryWorkers(
                node,
                threads,
                node.newQueryContext(helpers),
                node.newControlContext(health::observations, health::capacity));
        Agent counters = telemetry.createCounters(journals.all(), storage.sessions(), opened.transport(), clock);
        List<Agent> beforeConsensus = new ArrayList<>(List.of(agents.ingress(), assembled.link(), agents.endpoints()));
        beforeConsensus.addAll(agents.onIngressThread());
        threads.startPipelines(
                beforeConsensus,
                List.of(
                        agents.queries(),
                        new WriteTriggeredAgent(List.of(counters), journals::writtenPosition, clock),
                        new WorkloadSampler(
                                workload,
                                journals::writtenPosition,
                                node.queries().counters(),
                                clock)));
        threads.startHealth(health, agents.indexReports());
        resources.push(() -> transferLeadership(node.pipelines()));
        resources.push(threads::prepareToStop);
        var shards = new NodeShardView(node.groups(), storage.replicas().cluster(), agents.monitor(), health);
        telemetry.onStarted(node, agents.comparisons(), ingressMetrics(opened), scrubber, shards);
    }

    /** Returns the scrubber, which one of the threads runs. */
    private Scrubber startBackgroundThreads(Opened opened, Assembled assembled) {
        Storage storage = opened.storage();
        NodeAssembly node = assembled.node();
        NodeThreads threads = assembled.threads();
        HostedGroups groups = node.groups();
        int groupCount = groups.all().size();
        List<Scrubber.Target> files = new ArrayList<>();
        files.add(_ -> {
            storage.files().scrubManifests();
            return 0;
        });
        node.pipelines().forEach(pipeline -> files.add(pipeline.journal().newScrubber()::step));
        storage.files().history().start(assembled.agents().comparisons().clock()::reachedMs);
        Scrubber scrubber = new Scrubber(
                groups::dataGroups, files, (long) config.operation().scrubMibPerSecond() << 20, clock);
        storage.stores().indexAgents().forEach(builder -> threads.start(builder, threads.index(groupCount)));
        List<Agent> monitors = new ArrayList<>(assembled.agents().onMonitorThread());
        monitors.add(scrubber);
        monitors.add(opened.credentials());
        monitors.add(telemetry.budget().disk());
        monitors.add(new ClockFile(
                config.dataDirectory(), assembled.agents().comparisons().clock(), clock));
        monitors.add(new Ballast(config.dataDirectory(), telemetry.budget(), clock));
        threads.startMonitor(
                NodeThreads.composite(monitors.getFirst().roleName(), monitors),
                assembled.agents().isScanning(),
                groupCount);
        return scrubber;
    }

    /** Assigns the pipelines to threads, and returns their probes. */
    private List<PipelineProbe> addPipelines(LocalReplicas replicas, Assembled assembled) {
        NodeAssembly node = assembled.node();
        Counters<IngressCounter> ingress = telemetry.requests().ingress();
        List<PipelineProbe> probes = new ArrayList<>();
        for (Pipeline pipeline : node.pipelines()) {
            GroupTable table = pipeline.table();
            var notifier = new ApplyNotifier(
                    table::publications,
                    table::leaderPublications,
                    () -> ingress.get(IngressCounter.READS) + node.barriers().count(),
                    clock);
            var probe = new PipelineProbe(
                    replicas.map(pipeline.id(), LocalReplicas.Replica::raft),
                    pipeline.consensus()::isStorageFull,
                    clock);
            assembled
                    .threads()
                    .add(
                            pipeline,
                            assembled.syncAgents().get(pipeline.id()),
                            applyAgent(pipeline, replicas),
                            notifier,
                            probe,
                            maintenanceAgents(pipeline, replicas, node.queries().tracer()));
            probes.add(probe);
        }
        return probes;
    }

    private HealthMonitor healthMonitor(Opened opened, Assembled assembled, List<PipelineProbe> probes) {
        NodeAssembly.Agents agents = assembled.agents();
        var sources = new HealthMonitor.Sources(
                assembled.node().groups(),
                opened.storage().replicas().cluster(),
                foreignPeers,
                opened.authenticator()::keysDigest,
                opened.credentials()::problems,
                probes,
                admissionCycles,
                agents.monitor().peers()::suspected,
                agents.comparisons(),
                agents.isUndecided(),
                telemetry.budget().disk(),
                config.limits());
        var monitor = new HealthMonitor(sources, assembled.link(), clock);
        agents.ingress().setReportHandler(HealthReportDecoder.TEMPLATE_ID, monitor::onReport);
        return monitor;
    }

    private void startQueryWorkers(
            NodeAssembly node, NodeThreads nodeThreads, QueryContext context, ControlContext controlContext) {
        QueryPool pool = node.queries();
        ErrorHandler errors = this::onReadFailure;
        for (int i = 0; i < config.queryWorkers(); i++) {
            int index = i;
            // Only the first worker may spin, or an idle pool would occupy every processor.
            IdleMode mode = i == 0 ? config.aeron().idle() : IdleMode.BACKOFF;
            IdleStrategy idle = nodeThreads.query(mode, () -> pool.needsWorker(index), pool::needsCollection);
            var setup = new QueryWorker.Setup(QueryWorker.name(i), false, () -> idle.idle(1), errors);
            nodeThreads.start(node.newQueryWorker(setup, context, controlContext), idle);
        }
        var control = new QueryWorker.Setup("control", true, () -> {}, errors);
        nodeThreads.start(
                node.newQueryWorker(control, context, controlContext),
                nodeThreads.query(IdleMode.BACKOFF, pool::needsControlWorker, pool::needsCollection));
    }

    private void onReadFailure(Throwable failure) {
        LOG.error("Read failed: node={}", config.nodeId(), failure);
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
                () -> guard.confirm(NodeTransport.open(transportConfig(), System::nanoTime), peers)));
    }

    private JournalSyncAgent newSyncAgent(Journal journal) {
        return new JournalSyncAgent(
                journal,
                clock::nanoTime,
                telemetry.syncListener(journal.config().pipelineId()));
    }

    private ClusterIdFilter clusterFilter(ClusterIdentity clusterIdentity, HostedGroups groups) {
        return new ClusterIdFilter(
                clusterIdentity.clusterId(),
                () -> groups.all().stream()
                        .map(HostedGroup::status)
                        .allMatch(raft -> raft.term() == 0 && raft.lastIndex() == 0),
                clusterId -> ClusterIdentity.of(clusterId).write(config.dataDirectory()),
                foreignPeers::onMessage);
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
                StorageOpener.initialTable(config),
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
                config.operation().balance(),
                SlowNodeDetector.Timing.DEFAULT);
    }

    /** Creates the agent that applies the entries of a pipeline's groups and captures their state for checkpoints. */
    private Agent applyAgent(Pipeline pipeline, LocalReplicas replicas) {
        IntPredicate hasUnapplied = slot -> {
            List<LocalReplicas.Replica> current = replicas.of(pipeline.id());
            return slot < current.size() && current.get(slot).slot().hasUnapplied();
        };
        return new GroupScheduler(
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
                new JournalMaintenance(journal, pipeline.table()));
        var compaction = replicas.map(pipeline.id(), replica -> replica.agents().compaction());
        return List.of(
                pipeline.lifecycle(),
                new WriteTriggeredAgent(writeTriggered, journal::writtenPosition, clock),
                new GroupScheduler("compaction", compaction, _ -> false, new ReadySlots(0), clock));
    }

    private IngressMetrics ingressMetrics(Opened opened) {
        return new IngressMetrics(
                opened.storage().sessions()::size,
                telemetry.requests().ingress(),
                opened.transport()::oversizedRequests,
                opened.transport()::refusedStreams,
                opened.transport()::tlsFailures,
                opened.credentials()::certificateExpiry);
    }

    /** Only the {@code force} policy waits for fsync. The others treat written data as durable. */
    private LongSupplier durablePosition(Journal journal, JournalSyncAgent syncAgent) {
        return config.syncPolicy() == SyncPolicy.FORCE ? syncAgent::durablePosition : journal::writtenPosition;
    }

    private <T extends AutoCloseable> T register(T resource) {
        resources.push(resource);
        return resource;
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

    private SessionPolicy sessionPolicy(ClusterIdFilter filter, Opened opened) {
        // Only a recovered cluster has an id for its peer messages. Its nodes know that id before they know the UID.
        LongSupplier clusterId = () -> filter.clusterId() != 0
                ? filter.clusterId()
                : opened.storage().replicas().cluster().clusterUid();
        return new SessionPolicy(new SecureRandom()::nextLong, opened.authenticator(), clusterId);
    }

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
        return new TransportConfig(
                config.nodeId(),
                config.bindEndpoint(),
                config.operation().security().tlsFor(config.endpoint()),
                driver,
                TransportConfig.Lengths.DEFAULT,
                ExposureCheck.senders(config),
                environment.linkFaults());
    }

    private NodeIdentity identity() {
        return new NodeIdentity(
                config.nodeId(),
                config.syncPolicy().configName(),
                config.dataDirectory().toAbsolutePath().toString(),
                GrapeNode.version(),
                environment.featureVersion());
    }

    private PlacementPolicy placementPolicy() {
        PlacementSettings settings = config.groups().placement();
        return new PlacementPolicy(
                settings.replicas(),
                config.groups().initialLayout(),
                Short.MAX_VALUE,
                TimeUnit.SECONDS.toNanos(settings.replaceAfterSeconds()),
                TimeUnit.MILLISECONDS.toNanos(config.timing().electionTimeoutMs()));
    }
}
