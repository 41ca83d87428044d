package io.grape.node.assembly;

import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.monitor.MonitorComponents;
import io.grape.cluster.monitor.ReplicaHealthMonitor;
import io.grape.cluster.monitor.RequestLatency;
import io.grape.cluster.placement.MetadataProposer;
import io.grape.cluster.placement.PlacementController;
import io.grape.cluster.placement.PlacementRequestHandler;
import io.grape.cluster.placement.ReplicaReconciler;
import io.grape.cluster.placement.StorageIdentityCheck;
import io.grape.codecs.MessageLimits;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.EntryApplier;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.PeerSender;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.server.ClusterNodes;
import io.grape.server.RequestReplies;
import io.grape.server.ingress.InboundAgent;
import io.grape.server.ingress.Ingress;
import io.grape.server.ingress.IngressContext;
import io.grape.server.ingress.LogChangeReader;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.server.session.SessionPolicy;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.query.QueryContext;
import io.grape.store.query.QueryPool;
import io.grape.store.query.QueryWorker;
import io.grape.transport.NodeStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Connects recovered replicas to ingress, consensus, queries, monitoring and placement. It starts no threads, opens
 * nothing and draws no random numbers, so that the simulator can run it. Not thread-safe.
 */
public final class NodeAssembly {
    /**
     * What the components need from their environment.
     *
     * @param streams the inbound streams, and the reply streams to clients
     * @param peers sends messages to other nodes
     * @param sessionPolicy creates session ids and authenticates clients
     * @param durablePosition returns the journal position up to which writes count as durable
     * @param journalFull supplies the error message for a journal that has no disk space
     * @param latency latency of client requests, by which migrations are throttled
     * @param threads looks up a thread by role name, returning null if there is none
     */
    public record Ports(
            NodeStreams streams,
            PeerSender peers,
            SessionPolicy sessionPolicy,
            LongSupplier durablePosition,
            Supplier<String> journalFull,
            RequestLatency latency,
            Function<String, @Nullable Thread> threads) {}

    /**
     * The connected components. All agents except that of {@code monitoring} must run on the pipeline thread.
     *
     * @param sessions the client sessions, which {@code ingress} maintains
     * @param ingress dispatches inbound messages and drives migrations
     * @param health quarantines replicas that differ from the majority
     * @param consensus runs the Raft cores
     * @param placement reconcile membership and replica placement
     * @param monitoring computes digests and shard loads
     */
    public record Agents(
            SessionManager sessions,
            InboundAgent ingress,
            ReplicaHealthMonitor health,
            ConsensusAgent consensus,
            List<Agent> placement,
            MonitorComponents monitoring) {}

    private final LocalReplicas replicas;
    private final AssemblySettings settings;
    private final NanoClock clock;
    private final InboundRing ring;
    private final GroupTable table;
    private final HostedGroups groups;
    private final ClusterNodes nodes;
    private final QueryPool queries;

    /** Creates the components that need no {@link Ports}. Every group must have been added to {@code replicas}. */
    public NodeAssembly(LocalReplicas replicas, InboundRing ring) {
        this.replicas = replicas;
        this.settings = replicas.settings;
        this.clock = replicas.clock;
        this.ring = ring;
        this.table = replicas.newTable();
        List<HostedGroup> hosted = new ArrayList<>();
        for (int groupId = 0; groupId < table.count(); groupId++) {
            LocalReplicas.Replica replica = replicas.get(groupId);
            hosted.add(new HostedGroup(
                    groupId,
                    replica.state(),
                    replica.appliedIndex()::get,
                    table.at(groupId).status()));
        }
        this.groups = new HostedGroups(hosted, replicas.router, settings.nodeId());
        this.nodes = new ClusterNodes(settings.nodeId(), settings.members(), replicas.cluster());
        this.queries = new QueryPool(settings.queryWorkers(), newReplies(), replicas.registry::isOpen, clock);
    }

    /** Returns the pipeline's view of the groups. A group's slot is its id. */
    public GroupTable table() {
        return table;
    }

    /** Returns the view of the groups that serves requests. */
    public HostedGroups groups() {
        return groups;
    }

    /** Returns the known nodes of the cluster. */
    public ClusterNodes nodes() {
        return nodes;
    }

    /** Returns the queue of reads, which is also an agent of the pipeline thread. */
    public QueryPool queries() {
        return queries;
    }

    /** Creates the agents. Call once. */
    public Agents connect(Ports ports) {
        RaftGroup metadata = replicas.get(HostedGroups.METADATA).raft();
        var pipelinePorts =
                new PipelinePorts(ports.peers(), new RequestReplies(newReplies(), queries, ports.journalFull()), clock);
        var consensus = new ConsensusAgent(
                table, replicas.journal, ring, ports.durablePosition(), pipelinePorts, settings.pipeline());
        var sessions = new SessionManager(
                ports.streams(),
                replicas.registry,
                groups,
                nodes::members,
                settings.limits(),
                settings.nodeId(),
                ports.sessionPolicy());
        var sources = new MonitorComponents.Sources(
                groups, table::leaderChanges, replicas.digests, ports.latency(), ports.threads());
        int heartbeatMs = (int) TimeUnit.NANOSECONDS.toMillis(settings.timing().heartbeatIntervalNs());
        var monitoring = MonitorComponents.of(settings.nodeId(), heartbeatMs, settings.balance(), sources, clock);
        monitoring.monitor().peers().observe(metadata);
        var admin = new PlacementRequestHandler(
                groups.metadata(),
                metadata,
                replicas.cluster(),
                Proposer.into(ring),
                settings.placement(),
                clock,
                newReplies());
        IngressContext context = ingressContext(monitoring);
        InboundAgent ingress = new Ingress(ports.streams(), ring, sessions, newReplies(), groups, clock, context)
                .createAgent(admin, settings.migrationLimits(), ports.peers());
        var health = new ReplicaHealthMonitor(groups, replicas.digests, ports.peers(), consensus::resign, clock);
        ingress.setHealthReportHandler(health::onReport);
        return new Agents(sessions, ingress, health, consensus, placementAgents(consensus, ports.peers()), monitoring);
    }

    /** Creates the agent that passes a group's committed entries to {@code applier}, which wraps its state machine. */
    public ApplyAgent newApplyAgent(int groupId, EntryApplier applier, ApplyAgent.Budget budget) {
        GroupSlot slot = table.at(groupId);
        return new ApplyAgent(
                slot.log(), slot.published(), replicas.get(groupId).appliedIndex(), applier, budget);
    }

    /** Creates a worker that executes the reads in {@link #queries}. */
    public QueryWorker newQueryWorker(QueryWorker.Setup setup) {
        var context = new QueryContext(settings.identity(), groups, settings.limits(), MessageLimits.MAX_REPLY_BYTES);
        return new QueryWorker(queries, setup, context, newReplies());
    }

    private ReplyPublisher newReplies() {
        return new ReplyPublisher(replicas.registry, HostedGroups.METADATA, replicas::tableEpoch);
    }

    private IngressContext ingressContext(MonitorComponents monitoring) {
        LogChangeReader.Page page = new LogChangeReader.Page();
        List<LogChangeReader> changes = groups.all().stream()
                .map(group -> new LogChangeReader(
                        replicas.journal.group(group.groupId()), group.state(), group.appliedIndex(), page))
                .toList();
        return new IngressContext(
                settings.limits(),
                settings.limits().inFlightBytes(),
                settings.clientExpiryMs(),
                changes::get,
                _ -> monitoring.monitor());
    }

    private List<Agent> placementAgents(ConsensusAgent consensus, PeerSender peers) {
        List<RaftGroup> rafts = replicas.rafts();
        RaftGroup metadata = rafts.getFirst();
        ClusterState cluster = replicas.cluster();
        Proposer local = Proposer.into(ring);
        return List.of(
                new MetadataMembershipReconciler(List.of(metadata), cluster, consensus::touch, clock),
                new PlacementController(metadata, groups.metadata(), cluster, local, settings.placement(), clock),
                new ReplicaReconciler(
                        rafts.subList(1, rafts.size()),
                        cluster,
                        new StorageIdentityCheck(metadata, groups.metadata().appliedIndex()),
                        new MetadataProposer(metadata, local, peers),
                        consensus.placement(),
                        consensus::touch,
                        clock));
    }
}
