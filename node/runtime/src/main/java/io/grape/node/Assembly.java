package io.grape.node;

import com.lmax.disruptor.Sequence;
import io.grape.cluster.AdminRequests;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MemberKeeper;
import io.grape.cluster.monitor.Upkeep;
import io.grape.cluster.monitor.UpkeepParts;
import io.grape.cluster.placement.DiskOfNode;
import io.grape.cluster.placement.MetadataProposals;
import io.grape.cluster.placement.PlacementDuty;
import io.grape.cluster.placement.PlacementRequests;
import io.grape.cluster.placement.PlacementRules;
import io.grape.cluster.placement.ReplicaKeeper;
import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.node.config.SecuritySettings;
import io.grape.platform.file.FileOps;
import io.grape.raft.core.Formation;
import io.grape.raft.core.NodeLife;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.ForceAgent;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.Handover;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.JournalMaintenance;
import io.grape.raft.pipeline.PeerSender;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.server.AddressBook;
import io.grape.server.ClusterNodes;
import io.grape.server.PeerLink;
import io.grape.server.RequestReplies;
import io.grape.server.ingress.ChangeReader;
import io.grape.server.ingress.InboundAgent;
import io.grape.server.ingress.Ingress;
import io.grape.server.ingress.LogChanges;
import io.grape.server.ingress.RequestScope;
import io.grape.server.metrics.ForegroundLatency;
import io.grape.server.metrics.GroupView;
import io.grape.server.metrics.IngressMetrics;
import io.grape.server.metrics.JournalView;
import io.grape.server.metrics.ProgressTimer;
import io.grape.server.metrics.ReplyRecorder;
import io.grape.server.security.Authenticator;
import io.grape.server.security.KeyAuthenticator;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.server.session.SessionPolicy;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.HandoffLimits;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.shards.table.FirstTable;
import io.grape.store.CollectionStores;
import io.grape.store.checkpoint.CheckpointResources;
import io.grape.store.checkpoint.GroupCheckpoints;
import io.grape.store.checkpoint.LeftReplica;
import io.grape.store.checkpoint.LostReplica;
import io.grape.store.checkpoint.SavedMembers;
import io.grape.store.checkpoint.SendLimits;
import io.grape.store.digest.GroupDigests;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.query.NodeIdentity;
import io.grape.store.query.QueryAgent;
import io.grape.store.query.QueryContext;
import io.grape.store.state.Activity;
import io.grape.store.state.NoStore;
import io.grape.store.state.NodeBudget;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StoreFactory;
import io.grape.transport.NodeTransport;
import io.grape.transport.TransportConfig;
import io.grape.transport.auth.ClusterSecret;
import io.grape.transport.driver.DriverConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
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
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a node's components, connects them and starts their threads.
 *
 * <p>Each resource is pushed on a stack as soon as it is created, threads last, so that a failed start can be cleaned
 * up completely.
 */
final class Assembly {
    private static final Logger LOG = LoggerFactory.getLogger(Assembly.class);
    private static final int INBOUND_SLOTS = 4096;
    private static final int INBOUND_ARENA_BYTES = 16 << 20;
    private static final int QUERY_RING_BYTES = 4 << 20;
    private static final int MAX_BATCH_BYTES = 3 << 20;
    private static final int MAX_ENTRY_BYTES = 512 * 1024;

    private final NodeConfig config;
    private final Formation formation;
    private final NodeSeams seams;
    private final FatalHandler fatal;
    private final Deque<AutoCloseable> resources;
    private final NanoClock clock;
    private final Instruments instruments;
    private final ShardTable firstTable;
    private final ShardRouter router;
    private final GroupStatus status;
    private final Map<String, Thread> threads = new ConcurrentHashMap<>();
    private final List<GroupDigests> digests = new ArrayList<>();
    private final Activity activity = new Activity();
    private final CheckpointResources checkpointResources;
    private final List<GroupCheckpoints> groupCheckpoints = new ArrayList<>();
    private @Nullable Path driverDirectory;

    private Assembly(
            NodeConfig config,
            Formation formation,
            NodeSeams seams,
            FatalHandler fatal,
            Deque<AutoCloseable> resources,
            Instruments instruments) {
        this.instruments = instruments;
        this.formation = formation;
        this.seams = seams;
        this.clock = seams.clock();
        this.config = config;
        this.fatal = fatal;
        this.resources = resources;
        // Every group's log starts from the initial table, regardless of later changes in the metadata group.
        this.firstTable = FirstTable.of(config.groups().shards(), config.groupCount(), config.founders());
        this.router = new ShardRouter(firstTable);
        this.checkpointResources = keep(checkpointResources());
        this.status = assemble();
    }

    /** Builds and starts the node. The caller must close {@code resources}, even if this method throws. */
    static Assembly start(
            NodeConfig config,
            Formation formation,
            NodeSeams seams,
            FatalHandler fatal,
            Deque<AutoCloseable> resources,
            Instruments instruments) {
        return new Assembly(config, formation, seams, fatal, resources, instruments);
    }

    /** Returns a thread-safe view of the metadata group's Raft status. */
    GroupStatus status() {
        return status;
    }

    /** Returns the checkpoints of the node's groups, by ascending group id. */
    List<GroupCheckpoints> checkpoints() {
        return List.copyOf(groupCheckpoints);
    }

    private GroupStatus assemble() {
        DataDirectory data = openDataDirectory();
        // The transport does not depend on storage, so open it in parallel with recovery.
        OpeningStreams streams = keep(OpeningStreams.begin(
                "grape-" + config.nodeId() + "-open-streams", this::openTransport));
        CollectionStores stores = startStores(data, instruments.budget());
        Journal journal = keep(openJournal(data, seams.files()));
        // Sync the journal just before it closes, so that a clean shutdown is durable under every sync policy.
        resources.push(journal::force);
        SessionRegistry registry = new SessionRegistry(instruments.requests());
        List<GroupParts> parts = openGroups(data, stores, registry, journal);
        NodeTransport transport = streams.await();
        driverDirectory = transport.aeronDirectory();
        InboundRing inbound = new InboundRing(INBOUND_SLOTS, INBOUND_ARENA_BYTES);
        OneToOneRingBuffer queries = newQueryRing();
        keep(stores).started(() -> groupCheckpoints.forEach(GroupCheckpoints::verifyInBackground));
        ForceAgent force = new ForceAgent(journal, clock::nanoTime, instruments.forceListener());
        ClusterNodes nodes = clusterNodes(parts.getFirst());
        GroupTable table = GroupTable.of(
                journal, rafts(parts), parts.stream().map(GroupParts::applied).toList());
        AddressBook addresses = AddressBook.of(config.nodeId(), nodes, table, clock.nanoTime());
        PeerLink link = new PeerLink(transport, inbound.maxLength(), addresses, clock);
        PipelinePorts ports = new PipelinePorts(link, new RequestReplies(replies(registry), queries), clock);
        ConsensusAgent consensus = new ConsensusAgent(
                table, journal, inbound, durablePosition(journal, force), ports, PipelineConfig.defaults());
        boolean isNew = journal.group(HostedGroups.METADATA).lastIndex() == 0;
        consensus.placement().takeGroupsOnce(isNew ? () -> true : stores.expectSearches());
        HostedGroups groups = hosted(parts, table);
        SessionManager sessions = new SessionManager(
                transport, registry, groups, nodes::members, config.limits(), config.nodeId(), sessionPolicy());
        UpkeepParts upkeep = createMonitoring(groups, table);
        RequestScope scope = scope(journal, parts, upkeep.upkeep());
        ClusterState cluster = clusterState(parts.getFirst());
        Proposals local = Proposals.into(inbound);
        AdminRequests admin = new PlacementRequests(
                groups.metadata(), parts.getFirst().raft(), cluster, local, placementRules(), clock, replies(registry));
        InboundAgent ingress = new Ingress(transport, inbound, sessions, replies(registry), groups, clock, scope)
                .agent(admin, HandoffLimits.DEFAULT, link);
        link.chunksGoTo(ingress::onChunk);
        ProgressTimer progress = instruments.progress(views(parts, table), table.visited(), groups::serves);
        NodeThreads waiting = waiting(transport, consensus, journal, force);
        waiting.queryWhen(() -> queries.size() > 0);
        startBackgroundThreads(stores, upkeep, parts.size());
        run(force, waiting.force());
        run(GroupParts.applySide(parts, table, clock), waiting.apply());
        QueryAgent query = new QueryAgent(queries, queryContext(groups), replies(registry));
        run(query, waiting.query());
        List<Agent> followers = List.of(
                progress,
                JournalMaintenance.of(journal, table),
                instruments.counters(journal, registry, transport, clock));
        List<Agent> pipeline = new ArrayList<>(List.of(ingress, link, consensus));
        pipeline.add(waiting.applyAlarm(table, ingress::reads, clock));
        pipeline.add(new AfterWrites(followers, journal::writtenPosition, clock));
        pipeline.add(GroupParts.compaction(parts, clock));
        pipeline.addAll(placementAgents(rafts(parts), groups.metadata(), cluster, local, consensus, link));
        pipeline.add(new ActivityWatch(activity, journal::writtenPosition, query::searched, clock));
        run(NodeThreads.together("pipeline", pipeline), waiting.pipeline());
        resources.push(() -> handOver(consensus.handover()));
        instruments.add(List.of(new JournalView(0, journal.counters(), consensus.counters(), instruments.forces())),
                ingressMetrics(registry, sessions, ingress, transport),
                new RoutedShards(groups, cluster, upkeep.upkeep()));
        return consensus.status();
    }

    private DataDirectory openDataDirectory() {
        return keep(DataDirectory.open(
                config.dataDirectory(),
                config.nodeId(),
                new DataDirectory.Shape(config.groups().shards(), config.groupCount())));
    }

    private static OneToOneRingBuffer newQueryRing() {
        return new OneToOneRingBuffer(
                new UnsafeBuffer(ByteBuffer.allocateDirect(QUERY_RING_BYTES + RingBufferDescriptor.TRAILER_LENGTH)));
    }

    private void startBackgroundThreads(CollectionStores stores, UpkeepParts upkeep, int groupCount) {
        stores.builders().forEach(builder -> run(builder, NodeThreads.index(groupCount)));
        run(
                NodeThreads.together(upkeep.agent().roleName(), List.of(upkeep.agent(), instruments.budget().disk())),
                NodeThreads.upkeep(upkeep.agent()::isWalking, groupCount));
    }

    private UpkeepParts createMonitoring(HostedGroups groups, GroupTable table) {
        UpkeepParts.Watched watched = new UpkeepParts.Watched(groups, table::leaderChanges, digests, new ForegroundLatency(instruments.requests()), threads::get);
        return UpkeepParts.of(config.nodeId(), config.timing().heartbeatMs(), config.operation().balance(), watched, clock);
    }

    private NodeThreads waiting(NodeTransport transport, ConsensusAgent consensus, Journal journal, ForceAgent force) {
        NodeThreads waiting = new NodeThreads(config.aeron().idle(), transport, config.syncPolicy());
        waiting.forceWhen(() -> isForced() && journal.writtenPosition() > force.durablePosition());
        waiting.sleepWhen(consensus::allRest, consensus.sleepNs());
        return waiting;
    }

    private static List<RaftGroup> rafts(List<GroupParts> parts) {
        return parts.stream().map(GroupParts::raft).toList();
    }

    /**
     * Creates a group's state machine.
     *
     * @param applied the apply thread's recorder, shared by all groups
     */
    private StateMachine stateMachine(
            int groupId, CollectionStores stores, SessionRegistry registry, ReplyRecorder applied) {
        boolean isMetadata = groupId == HostedGroups.METADATA;
        StoreFactory factory = stores.ofGroup(groupId);
        return keep(new StateMachine(
                isMetadata ? NoStore::create : factory,
                new ReplyPublisher(registry, groupId, () -> router.table().epoch(), applied),
                StateLimits.FIRST.maxClients(),
                StateLimits.FIRST.maxCollections(),
                isMetadata ? new ClusterState(router) : UpkeepParts.ownedShards(groupId, firstTable, digests)));
    }

    private static List<GroupView> views(List<GroupParts> parts, GroupTable table) {
        List<GroupView> views = new ArrayList<>();
        for (int slot = 0; slot < parts.size(); slot++) {
            views.add(parts.get(slot).view(table.at(slot)));
        }
        return views;
    }

    private List<GroupParts> openGroups(
            DataDirectory data, CollectionStores stores, SessionRegistry registry, Journal journal) {
        ReplyRecorder applied = instruments.requests().newRecorder();
        NodeLife life = life(data);
        List<GroupParts> parts = new ArrayList<>();
        for (int groupId = 0; groupId <= config.groupCapacity(); groupId++) {
            StateMachine state = stateMachine(groupId, stores, registry, applied);
            GroupCheckpoints.Setup setup = checkpointSetup(groupId, data, state, stores, journal);
            GroupReplicas told = groupId == HostedGroups.METADATA
                    ? null
                    : clusterState(parts.getFirst()).replicas().of(groupId);
            LostReplica.refuse(setup, told, config.nodeId());
            boolean hasLeft = LeftReplica.removeIfLeft(setup, told, config.nodeId());
            parts.add(openGroup(groupId, setup, life));
            if (hasLeft) {
                parts.getLast().checkpoints().left();
            }
        }
        return parts;
    }

    private GroupParts openGroup(int groupId, GroupCheckpoints.Setup setup, NodeLife life) {
        GroupCheckpoints checkpoints = openCheckpoints(setup);
        if (groupId > config.groupCount()) {
            // A backup needs a checkpoint for every group in the shard table, including groups created after bootstrap.
            checkpoints.request();
        }
        return new GroupParts(
                setup.machine(),
                checkpoints,
                new Sequence(checkpoints.recoveredIndex()),
                raftGroup(groupId, setup.log(), checkpoints.snapshots(), life, clock.nanoTime()));
    }

    private ClusterNodes clusterNodes(GroupParts metadata) {
        return new ClusterNodes(config.nodeId(), config.members(), clusterState(metadata));
    }

    private static ClusterState clusterState(GroupParts metadata) {
        if (metadata.state().commands() instanceof ClusterState cluster) {
            return cluster;
        }
        throw new IllegalStateException("group " + metadata.groupId() + " is not the metadata group");
    }

    private static IngressMetrics ingressMetrics(
            SessionRegistry registry, SessionManager sessions, InboundAgent ingress, NodeTransport transport) {
        return new IngressMetrics(
                registry::size,
                sessions::refusedConnects,
                sessions::failedAuthentications,
                ingress::unknownSessions,
                ingress::malformed,
                ingress::ringFull,
                transport::oversizedRequests,
                transport::unauthenticatedPeerFrames,
                transport::refusedPeerProofs,
                ingress.lookups());
    }

    private ReplyPublisher replies(SessionRegistry registry) {
        return new ReplyPublisher(
                registry, HostedGroups.METADATA, () -> router.table().epoch());
    }

    private RequestScope scope(Journal journal, List<GroupParts> parts, Upkeep upkeep) {
        List<ChangeReader> changes = new ArrayList<>();
        LogChanges.Page page = new LogChanges.Page();
        for (int groupId = 0; groupId < parts.size(); groupId++) {
            GroupParts part = parts.get(groupId);
            changes.add(new LogChanges(journal.group(groupId), part.state().effects(), part.applied()::get, page));
        }
        return new RequestScope(
                config.limits(),
                config.limits().inFlightBytes(),
                config.timing().clientExpiryMs(),
                changes::get,
                router -> upkeep);
    }

    private HostedGroups hosted(List<GroupParts> parts, GroupTable table) {
        List<HostedGroup> hosted = new ArrayList<>();
        for (int slot = 0; slot < parts.size(); slot++) {
            hosted.add(parts.get(slot).hosted(table.at(slot)));
        }
        return new HostedGroups(hosted, router, config.nodeId());
    }

    private GroupCheckpoints openCheckpoints(GroupCheckpoints.Setup setup) {
        GroupCheckpoints opened = keep(GroupCheckpoints.open(setup));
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
                Membership.ofVoters(config.voters(groupId)),
                config.checkpointPolicy(groupId),
                        checkpointResources,
                        journal.isForRepair(),
                        clock,
                        fatal::stop,
                        step -> Instruments.record(groupId, step),
                        "grape-" + config.nodeId() + "-checkpoint-" + groupId);
    }

    private QueryContext queryContext(HostedGroups groups) {
        return new QueryContext(
                identity(),
                groups,
                config.limits(),
                config.limits().maxMessageLength());
    }

    /** Only the {@code force} policy waits for fsync. The others treat written data as durable. */
    private LongSupplier durablePosition(Journal journal, ForceAgent force) {
        return isForced() ? force::durablePosition : journal::writtenPosition;
    }

    private boolean isForced() {
        return config.syncPolicy() == SyncPolicy.FORCE;
    }

    private <T extends AutoCloseable> T keep(T resource) {
        resources.push(resource);
        return resource;
    }

    private void run(Agent agent, IdleStrategy idle) {
        AgentRunner runner = new AgentRunner(idle, fatal, null, agent);
        AgentRunner.startOnThread(runner, work -> {
            Thread thread = NodeThreads.thread(config, agent, work);
            thread.setUncaughtExceptionHandler((_, thrown) -> fatal.stop(thrown));
            threads.put(agent.roleName(), thread);
            return thread;
        });
        resources.push(() -> NodeThreads.end(runner, idle));
    }

    Path driverDirectory() {
        return Objects.requireNonNull(driverDirectory, "the transport has not been opened yet");
    }

    /**
     * Transfers leadership before the threads stop, so that clients need not wait for an election. Waits at most two
     * election timeouts.
     */
    private void handOver(Handover handover) {
        if (fatal.failure() != null) {
            return;
        }
        handover.request();
        try {
            if (!handover.await(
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
        Authenticator authenticator = keysFile == null ? Authenticator.NONE : keep(KeyAuthenticator.open(keysFile));
        return new SessionPolicy(new SecureRandom()::nextLong, authenticator, security.failuresPerSecond());
    }

    private Journal openJournal(DataDirectory data, FileOps files) {
        int segmentBytes = Integer.highestOneBit(config.journal().segmentMib()) << 20;
        JournalConfig journalConfig = JournalConfig.defaults(data.journal(), config.nodeId(), 0)
                .withSizes(segmentBytes, MAX_BATCH_BYTES, MAX_ENTRY_BYTES)
                .withSyncPolicy(
                        config.syncPolicy(),
                        TimeUnit.MILLISECONDS.toNanos(config.timing().forceIntervalMs()))
                .withMinFreeAndSalt((long) config.journal().minFreeMib() << 20, new SecureRandom().nextInt());
        if (!hasPeers(data)) {
            // Without peers, a corrupt journal cannot be repaired.
            return Journal.open(journalConfig);
        }
        Journal journal = Journal.openForRepair(journalConfig, files);
        for (FaultException corruption : journal.damages()) {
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
        return SavedMembers.nameOthers(groups, config.nodeId());
    }

    /** Opens the transport, with peer authentication if a cluster secret is configured. */
    private NodeTransport openTransport() {
        Path secret = config.operation().security().clusterSecretFile();
        ClusterSecret known = secret == null ? null : clusterSecret(secret);
        NodeTransport transport = NodeTransport.open(transportConfig());
        if (known != null) {
            transport.guardPeers(known, new SecureRandom());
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
                    "security.cluster-secret-file: cannot read " + file + ": " + ex,
                    ex);
        }
    }

    /** The peer list starts empty and is updated as membership changes. */
    private TransportConfig transportConfig() {
        String directory = config.aeron().directory();
        DriverConfig driver = DriverConfig.embedded()
                .withDirectory(directory == null ? null : Path.of(directory))
                .withIdleMode(config.aeron().idle())
                .withThreads(config.aeron().driverThreads());
        if (config.aeron().external() && directory != null) {
            driver = DriverConfig.external(Path.of(directory));
        }
        return TransportConfig.of(config.nodeId(), config.endpoint(), List.of())
                .withDriver(driver)
                .withIpcIngress(true)
                .withFaults(seams.links())
                .withLengths(
                        TransportConfig.DEFAULT_PEER_TERM_LENGTH,
                        TransportConfig.DEFAULT_EGRESS_TERM_LENGTH,
                        config.limits().maxMessageLength());
    }

    private CheckpointResources checkpointResources() {
        CheckpointSettings settings = config.journal().checkpoint();
        SendLimits sending = new SendLimits((long) settings.sendMibPerSecond() << 20, settings.sendStreams());
        return new CheckpointResources(sending, "grape-" + config.nodeId());
    }

    private NodeIdentity identity() {
        return new NodeIdentity(
                config.nodeId(),
                config.syncPolicy().configName(),
                config.dataDirectory().toAbsolutePath().toString(),
                GrapeNode.version());
    }

    private NodeLife life(DataDirectory data) {
        return new NodeLife(
                data.diskId(),
                Incarnation.of(data.incarnation(), new SecureRandom().nextInt()),
                formation,
                config.syncPolicy() != SyncPolicy.FORCE);
    }

    private RaftGroup raftGroup(
            int groupId, GroupLog log, SnapshotStore snapshots, NodeLife life, long nowNs) {
        RaftConfig raftConfig = new RaftConfig(
                groupId,
                config.nodeId(),
                config.voters(groupId),
                config.raftTiming(),
                RaftLimits.DEFAULT.withMaxUncommittedBytes(config.limits().inFlightBytes()),
                new SecureRandom().nextLong(),
                life);
        return new RaftGroup(raftConfig, log, snapshots, log.hardState(), nowNs);
    }

    /** Starts the collection stores. A collection's budget is divided evenly among the initial groups. */
    private CollectionStores startStores(DataDirectory data, NodeBudget budget) {
        CollectionStores stores = new CollectionStores(
                data.collections(),
                Math.max(1, config.limits().budgetBytes() / config.groupCount()),
                budget,
                config.index(),
                activity);
        stores.start();
        return stores;
    }

    private PlacementRules placementRules() {
        PlacementSettings settings = config.groups().placement();
        return new PlacementRules(
                settings.replicas(),
                config.groups().grows(),
                config.groupCapacity(),
                TimeUnit.SECONDS.toNanos(settings.replaceAfterSeconds()),
                TimeUnit.MILLISECONDS.toNanos(config.timing().electionTimeoutMs()),
                settings.special());
    }

    /** Creates the agents that reconcile membership and replica placement on the pipeline thread. */
    private List<Agent> placementAgents(List<RaftGroup> rafts, HostedGroup metadata, ClusterState cluster, Proposals local, ConsensusAgent consensus, PeerSender peers) {
        RaftGroup metadataRaft = rafts.getFirst();
        Proposals anywhere = new MetadataProposals(metadataRaft, local, peers);
        return List.of(
                new MemberKeeper(List.of(metadataRaft), cluster, consensus::touch, clock),
                new PlacementDuty(metadataRaft, metadata, cluster, local, placementRules(), clock),
                new ReplicaKeeper(
                        rafts.subList(1, rafts.size()),
                        cluster,
                        new DiskOfNode(metadataRaft, metadata.appliedIndex()),
                        anywhere,
                        consensus.placement(),
                        consensus::touch,
                        clock));
    }
}
