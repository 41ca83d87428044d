package io.grape.node.assembly;

import io.grape.cluster.AutomaticIndexAgent;
import io.grape.cluster.DroppedCollectionReaper;
import io.grape.cluster.ExpiryAgent;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ClusterUidProposer;
import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.monitor.ClusterClock;
import io.grape.cluster.monitor.ClusterMonitor;
import io.grape.cluster.monitor.LinkMonitor;
import io.grape.cluster.monitor.MonitorComponents;
import io.grape.cluster.monitor.PeerComparisons;
import io.grape.cluster.monitor.ReplicaHealthMonitor;
import io.grape.cluster.monitor.RequestLatency;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.cluster.monitor.WaitSampler;
import io.grape.cluster.placement.JoinRequestHandler;
import io.grape.cluster.placement.MetadataProposer;
import io.grape.cluster.placement.NodeRegistrar;
import io.grape.cluster.placement.PlacementController;
import io.grape.cluster.placement.PlacementRequestHandler;
import io.grape.cluster.placement.ReplicaReconciler;
import io.grape.cluster.placement.StorageIdentityCheck;
import io.grape.cluster.rebalance.SettledStats;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.AutomaticIndexReportDecoder;
import io.grape.codecs.sbe.ReplicaHealthDecoder;
import io.grape.common.MemoryBudget;
import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.InboundRouter;
import io.grape.raft.pipeline.PeerSender;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.raft.pipeline.ReadyReads;
import io.grape.raft.pipeline.StallDetector;
import io.grape.reads.ReadHandlers;
import io.grape.reads.control.ControlContext;
import io.grape.reads.points.LocalWorkers;
import io.grape.reads.points.QueryContext;
import io.grape.reads.points.QueryPool;
import io.grape.reads.points.QueryWorker;
import io.grape.server.ClusterNodes;
import io.grape.server.EndpointAnnouncer;
import io.grape.server.RequestReplies;
import io.grape.server.embedding.EmbeddingEndpoint;
import io.grape.server.ingress.InboundAgent;
import io.grape.server.ingress.Ingress;
import io.grape.server.ingress.LogChangeReader;
import io.grape.server.ingress.ReadBarriers;
import io.grape.server.security.AccessRules;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.server.session.SessionPolicy;
import io.grape.shards.health.Capacity;
import io.grape.shards.health.Problem;
import io.grape.store.capacity.NodeResources;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.transport.NodeStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Connects recovered replicas to ingress, consensus, queries, monitoring and placement. It starts no threads, opens
 * nothing and draws no random numbers, so that the simulator can run it. Every agent that proposes log entries is
 * created here. Not thread-safe.
 */
public final class NodeAssembly {
    /**
     * What the components need from their environment.
     *
     * @param streams the inbound streams, and the reply streams to clients
     * @param peers sends messages to other nodes, from any pipeline thread
     * @param endpoints the node's endpoint, and the means to announce it
     * @param sessionPolicy creates session ids and authenticates clients
     * @param durablePosition returns, by pipeline, the journal position up to which writes count as durable
     * @param journalFull supplies the error message for a journal that has no disk space
     * @param latency latency of client requests
     * @param threads returns the started threads of a role
     * @param ingressParkNs the timeout of the latest park of the ingress thread
     * @param admission validates updates for the ingress thread, one at a time
     * @param candidateUid a positive random number, which becomes the UID of a cluster that has none
     * @param resources the clocks, and the state of the machine
     * @param embeddings the endpoints of the configured embedding models
     */
    public record Ports(
            NodeStreams streams,
            PeerSender peers,
            EndpointAnnouncer.Setup endpoints,
            SessionPolicy sessionPolicy,
            IntFunction<LongSupplier> durablePosition,
            Supplier<String> journalFull,
            RequestLatency latency,
            Function<String, List<Thread>> threads,
            LongSupplier ingressParkNs,
            Executor admission,
            long candidateUid,
            NodeResources resources,
            List<EmbeddingEndpoint> embeddings) {}

    /**
     * The connected components. A real node and the simulator both run every agent here.
     *
     * @param sessions the client sessions, which {@code ingress} maintains
     * @param ingress dispatches inbound messages and drives migrations, on the ingress thread
     * @param endpoints follows members that move, on the ingress thread
     * @param queries collects the reads that the pipelines release and schedules them, on the ingress thread
     * @param onIngressThread the other agents of that thread
     * @param onMonitorThread the agents that scan stores
     * @param isScanning tells the monitor thread whether those agents have more work
     * @param indexReports exchanges automatic indexes, on any thread
     * @param monitor the digests and shard loads
     * @param comparisons detect broken links, slow nodes and wrong clocks; {@code ingress} runs them
     * @param isUndecided tests whether a group's replicas differ without a majority
     */
    public record Agents(
            SessionManager sessions,
            InboundAgent ingress,
            EndpointAnnouncer endpoints,
            Agent queries,
            List<Agent> onIngressThread,
            List<Agent> onMonitorThread,
            BooleanSupplier isScanning,
            Agent indexReports,
            ClusterMonitor monitor,
            PeerComparisons comparisons,
            IntPredicate isUndecided) {}

    private static final int RESULT_HEAP_DIVISOR = 16;

    /**
     * A reply to the node's own gateway exists on the heap about six times, so a small heap needs a lower limit than the
     * protocol's. The minimum holds a full page of a scroll.
     */
    private static final int MAX_REPLY_BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() / 12, 20 << 20, MessageLimits.MAX_REPLY_BYTES);

    private final LocalReplicas replicas;
    private final AssemblySettings settings;
    private final NanoClock clock;
    private final Supplier<InboundRing> newRing;
    private final InboundRouter rings;
    private final List<Pipeline> pipelines = new ArrayList<>();
    private final HostedGroups groups;
    private final ClusterNodes nodes;
    private final QueryPool queries;
    private final ReadBarriers barriers;
    private @Nullable ClusterClock clusterClock;

    /** Shared by all reads, so that their memory does not grow with the number of workers. */
    private final MemoryBudget resultBudget =
            new MemoryBudget(Math.max(MAX_REPLY_BYTES, Runtime.getRuntime().maxMemory() / RESULT_HEAP_DIVISOR));

    /**
     * Creates the components that need no {@link Ports}. The replicas must have been recovered.
     *
     * @param newRing creates the rings between the ingress thread and the pipelines
     */
    public NodeAssembly(LocalReplicas replicas, Supplier<InboundRing> newRing) {
        this.replicas = replicas;
        this.settings = replicas.settings;
        this.clock = replicas.clock;
        this.newRing = newRing;
        for (Journal journal : replicas.journals) {
            pipelines.add(new Pipeline(journal, newRing.get(), replicas.tables.get(pipelines.size())));
        }
        this.rings = new InboundRouter(
                pipelines.stream().map(Pipeline::ring).toList(),
                settings.timing().heartbeatIntervalNs());
        this.barriers = new ReadBarriers(rings);
        this.groups = replicas.groups();
        this.nodes = new ClusterNodes(settings.nodeId(), settings.members(), replicas.cluster());
        this.queries =
                new QueryPool(settings.queryWorkers(), newReplies(), replicas.registry::isOpen, clock, replicas.tracer);
    }

    /** Returns the pipelines by number. */
    public List<Pipeline> pipelines() {
        return List.copyOf(pipelines);
    }

    /** Returns the pipeline to which a group belongs. */
    public Pipeline pipelineOf(int groupId) {
        return pipelines.get(replicas.layout.pipelineOf(groupId));
    }

    /** Returns the rings of the pipelines, to which only the ingress thread may publish. */
    public InboundRouter rings() {
        return rings;
    }

    /** Returns the number of leader changes across all groups. Thread-safe. */
    public long leaderChanges() {
        long sum = 0;
        for (int i = 0; i < pipelines.size(); i++) {
            sum += pipelines.get(i).table().leaderChanges();
        }
        return sum;
    }

    /** Returns the view of the groups that serves requests. */
    public HostedGroups groups() {
        return groups;
    }

    /** Returns the known nodes of the cluster. */
    public ClusterNodes nodes() {
        return nodes;
    }

    /** Returns the queue of reads. */
    public QueryPool queries() {
        return queries;
    }

    /** Returns the means by which other threads wait for a consistency level. */
    public ReadBarriers barriers() {
        return barriers;
    }

    /** Returns the rules by which the node authorizes requests. */
    public AccessRules accessRules() {
        return AccessRules.of(groups, replicas.cluster());
    }

    /** Creates the agents. Call once. */
    public Agents connect(Ports ports) {
        RaftGroup metadata = replicas.get(HostedGroups.METADATA).raft();
        var sessions = new SessionManager(
                ports.streams(),
                replicas.registry,
                groups,
                nodes::members,
                settings.limits(),
                settings.nodeId(),
                ports.sessionPolicy());
        int heartbeatMs = (int) TimeUnit.NANOSECONDS.toMillis(settings.timing().heartbeatIntervalNs());
        var monitoring = MonitorComponents.of(
                groups,
                replicas.cluster(),
                heartbeatMs,
                settings.balance(),
                this::leaderChanges,
                ports.latency(),
                ports.resources().pressure(),
                ports.threads(),
                clock);
        ClusterMonitor monitor = monitoring.monitor();
        monitor.peers().observe(metadata);
        Agent queryAgents = connectPipelines(ports, new SettledStats(monitor, monitor.rebalance()));
        PeerComparisons comparisons = newComparisons(ports);
        InboundAgent ingress = newIngress(ports, sessions, monitor, comparisons);
        var health = new ReplicaHealthMonitor(groups, HostedGroup::digests, ports.peers(), this::resign, clock);
        ingress.setReportHandler(ReplicaHealthDecoder.TEMPLATE_ID, health::onReport);
        var indexReports = new AutomaticIndexAgent(groups, ports.peers(), clock);
        ingress.setReportHandler(AutomaticIndexReportDecoder.TEMPLATE_ID, indexReports::onReport);
        Proposer local = Proposer.into(rings);
        var endpoints = new EndpointAnnouncer(
                ports.endpoints(), ports.peers(), nodes, groups.metadata(), local, monitor.peers()::suspected, clock);
        var uid = new ClusterUidProposer(groups.metadata(), replicas.cluster(), ports.candidateUid(), local, clock);
        var expiry = new ExpiryAgent(groups::dataGroups, clock, comparisons.clock()::reachedMs);
        var reaper = new DroppedCollectionReaper(
                groups,
                settings.limits(),
                metadataProposer(ports.peers()),
                Runtime.getRuntime().maxMemory(),
                ports.resources().withWallClock(comparisons.clock()::reachedMs));
        return new Agents(
                sessions,
                ingress,
                endpoints,
                queryAgents,
                List.of(health, uid, expiry.proposingAgent(local)),
                List.of(monitoring.agent(), expiry, reaper),
                () -> monitoring.agent().isScanning() || expiry.isBusy(),
                indexReports,
                monitor,
                comparisons,
                health::isUndecided);
    }

    private PeerComparisons newComparisons(Ports ports) {
        List<WaitSampler.SyncProgress> syncs = pipelines.stream()
                .map(pipeline -> new WaitSampler.SyncProgress(
                        pipeline.journal()::writtenPosition,
                        ports.durablePosition().apply(pipeline.id())))
                .toList();
        var slowNodes = new SlowNodeDetector(
                settings.nodeId(),
                new WaitSampler(syncs, ports.ingressParkNs(), clock.nanoTime()),
                settings.slowNodes(),
                groups.metadata().status().lastIndex() == 0,
                this::avoidSlowNodes,
                clock.nanoTime());
        clusterClock =
                new ClusterClock(settings.nodeId(), clock, ports.resources().wallClock(), this::mayBeVoter);
        var links = new LinkMonitor(
                settings.nodeId(),
                nodes::members,
                ports.peers(),
                this::avoidBrokenLinks,
                List.of(slowNodes, clusterClock),
                settings.timing().electionTimeoutNs(),
                clock.nanoTime());
        return new PeerComparisons(links, slowNodes, clusterClock);
    }

    private boolean mayBeVoter(int nodeId) {
        List<Integer> voters = groups.members(HostedGroups.METADATA);
        return voters.isEmpty() || voters.contains(nodeId);
    }

    private InboundAgent newIngress(
            Ports ports, SessionManager sessions, ClusterMonitor monitor, PeerComparisons comparisons) {
        var admin = new PlacementRequestHandler(
                groups.metadata(),
                replicas.get(HostedGroups.METADATA).raft(),
                replicas.cluster(),
                Proposer.into(rings),
                settings.placement(),
                new JoinRequestHandler(
                        replicas.cluster(),
                        nodes::members,
                        settings.joinConfigurations(),
                        Proposer.into(rings),
                        newReplies()),
                clock,
                newReplies());
        var ingress = new Ingress(
                ports.streams(),
                rings,
                sessions,
                newReplies(),
                groups,
                replicas.cluster(),
                settings.limits(),
                settings.clientExpiryMs(),
                ports.admission(),
                ports.resources(),
                comparisons.clock()::timestampMs,
                comparisons.clock()::nowMs,
                ports.embeddings());
        return ingress.createAgent(
                monitor,
                comparisons,
                admin,
                settings.placement().initialLayout(),
                settings.migrationLimits(),
                ports.peers());
    }

    /** Creates a worker that executes the reads in {@link #queries}. */
    public QueryWorker newQueryWorker(QueryWorker.Setup setup, QueryContext context, ControlContext control) {
        ReplyPublisher replies = newReplies();
        return new QueryWorker(queries, setup, groups, () -> ReadHandlers.create(context, control, replies));
    }

    /** Creates the state of the handlers that read points. */
    public QueryContext newQueryContext(@Nullable LocalWorkers helpers) {
        EpochClock expiryClock = Objects.requireNonNull(clusterClock, "connect() has not been called")::nowMs;
        return new QueryContext(
                groups, settings.limits(), MAX_REPLY_BYTES, resultBudget, queries.counters(), expiryClock, helpers);
    }

    /** Creates the state of the control handlers, which add the supplied problems and capacity to status replies. */
    public ControlContext newControlContext(Supplier<List<Problem>> problems, IntFunction<Capacity> capacity) {
        return new ControlContext(
                settings.identity(), groups, replicas.cluster(), problems, capacity, replicas.storage.purger());
    }

    /** Returns a thread-safe proposer to the metadata group, whichever node leads it. Commands can be lost. */
    private Proposer metadataProposer(PeerSender peers) {
        return onIngressThread(
                new MetadataProposer(replicas.get(HostedGroups.METADATA).raft(), Proposer.into(rings), peers));
    }

    private ReplyPublisher newReplies() {
        return new ReplyPublisher(replicas.registry, HostedGroups.METADATA, replicas::tableEpoch);
    }

    private void avoidBrokenLinks(IntUnaryOperator penaltyByNode) {
        for (Pipeline pipeline : pipelines) {
            pipeline.execute(() -> pipeline.consensus().placement().setLinkPenalties(penaltyByNode));
        }
    }

    private void avoidSlowNodes(Set<Integer> slowNodes) {
        var ids = new IntHashSet();
        ids.addAll(slowNodes);
        for (Pipeline pipeline : pipelines) {
            pipeline.execute(() -> pipeline.consensus().placement().setSlowNodes(ids::contains));
        }
    }

    private void resign(int groupId) {
        Pipeline pipeline = pipelineOf(groupId);
        pipeline.execute(() -> {
            // The replica may have been deleted or replaced in the meantime.
            if (groups.isQuarantined(groupId, settings.nodeId())) {
                pipeline.consensus().resign(groupId);
            }
        });
    }

    /** Returns the agent that schedules the reads of all pipelines. */
    private Agent connectPipelines(Ports ports, SettledStats stats) {
        RaftGroup metadata = replicas.get(HostedGroups.METADATA).raft();
        ClusterState cluster = replicas.cluster();
        Proposer local = Proposer.into(rings);
        Proposer toMetadata = metadataProposer(ports.peers());
        var canBootstrap = new PublishedCondition(
                new StorageIdentityCheck(metadata, groups.metadata().appliedIndex()));
        List<Agent> queryAgents = new ArrayList<>(List.of(queries));
        for (Pipeline pipeline : pipelines) {
            ConsensusAgent consensus;
            List<Agent> placement = new ArrayList<>();
            if (pipeline.id() == 0) {
                consensus = newConsensus(pipeline, this::submitRead, ports);
                placement.add(canBootstrap);
                for (Pipeline other : pipelines.subList(1, pipelines.size())) {
                    placement.add(
                            new StallDetector(other.ring(), other.table(), groups::members, ports.peers(), clock));
                }
                placement.add(new NodeRegistrar(
                        settings.spec(),
                        settings.identity().featureVersion(),
                        settings.members(),
                        cluster,
                        toMetadata,
                        clock));
                placement.add(new MetadataMembershipReconciler(metadata, cluster, consensus::touch, clock));
                placement.add(new PlacementController(
                        metadata, groups.metadata(), cluster, local, settings.placement(), stats, clock));
            } else {
                var reads = new ReadyReads(newRing.get(), queries::submit);
                queryAgents.add(reads);
                consensus = newConsensus(pipeline, reads::offer, ports);
            }
            placement.add(new ReplicaReconciler(
                    replicas.map(pipeline.id(), LocalReplicas.Replica::raft),
                    groups,
                    cluster,
                    canBootstrap,
                    toMetadata,
                    consensus.placement(),
                    consensus::touch,
                    clock));
            var lifecycle = new ReplicaLifecycle(
                    replicas,
                    consensus,
                    pipeline.journal(),
                    ports.durablePosition().apply(pipeline.id()),
                    canBootstrap);
            pipeline.connect(consensus, lifecycle, placement);
        }
        return new CompositeAgent(queryAgents);
    }

    @HotPath
    private boolean submitRead(int groupId, DirectBuffer body, int offset, int length) {
        queries.submit(groupId, body, offset, length);
        return true;
    }

    /** Returns a proposer for any thread. Its callers repeat a command that has no effect, so a full ring may drop it. */
    private Proposer onIngressThread(Proposer proposer) {
        return (groupId, command, length) -> {
            byte[] copy = new byte[length];
            command.getBytes(0, copy);
            pipelines.getFirst().execute(() -> proposer.offer(groupId, new UnsafeBuffer(copy), length));
            return true;
        };
    }

    private ConsensusAgent newConsensus(Pipeline pipeline, RequestReplies.Queries reads, Ports ports) {
        LogChangeReader.Page page = new LogChangeReader.Page();
        IntFunction<@Nullable LogChangeReader> changes = groupId -> {
            HostedGroup group = groups.get(groupId);
            return group == null ? null : new LogChangeReader(pipeline.journal().group(groupId), group, page);
        };
        var requests = barriers.before(new RequestReplies(newReplies(), reads, changes, ports.journalFull()));
        return new ConsensusAgent(
                pipeline.table(),
                pipeline.journal(),
                pipeline.ring(),
                ports.durablePosition().apply(pipeline.id()),
                new PipelinePorts(ports.peers(), requests, clock),
                settings.pipeline());
    }
}
