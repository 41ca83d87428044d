package io.grape.simulation.node;

import com.lmax.disruptor.Sequence;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.placement.MetadataProposer;
import io.grape.cluster.placement.PlacementController;
import io.grape.cluster.placement.ReplicaReconciler;
import io.grape.cluster.placement.StorageIdentityCheck;
import io.grape.codecs.FaultException;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalSyncAgent;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.PeerSender;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.server.RequestReplies;
import io.grape.server.ingress.Ingress;
import io.grape.server.ingress.IngressContext;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.server.session.SessionPolicy;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.simulation.world.LocalClock;
import io.grape.simulation.world.VirtualDisk;
import io.grape.simulation.world.VirtualNetwork;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import io.grape.store.query.NodeIdentity;
import io.grape.store.query.QueryContext;
import io.grape.store.query.QueryPool;
import io.grape.store.query.QueryWorker;
import io.grape.store.state.PlaceholderStore;
import io.grape.store.state.StateMachine;
import io.grape.transport.NodeStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;

/**
 * One incarnation of a simulated node, from opening the journal until a crash. The wiring mirrors that of a
 * production node.
 */
final class NodeProcess {
    /** The machine resources and observers that outlive a process. */
    record Environment(
            NodeSettings settings,
            int nodeId,
            VirtualDisk disk,
            List<SimSnapshotStore> snapshots,
            LocalClock clock,
            VirtualNetwork network,
            NodeObserver observer,
            ReplicaTracer tracer) {}

    private static final long NO_SESSION = -1;
    private static final int ALL_NODES = -1;

    final Journal journal;
    final List<SimGroup> groups = new ArrayList<>();
    final ConsensusAgent consensus;
    final SimStreams streams;
    final SimJournalSync journalSync;
    final InboundRing ring;
    private final Agent inbound;
    private final QueryPool queries;
    private final List<QueryWorker> queryWorkers = new ArrayList<>();
    private final List<Agent> applyAgents = new ArrayList<>();
    private final List<Agent> placementAgents = new ArrayList<>();
    private final List<SimSnapshotter> snapshotters = new ArrayList<>();
    private final LocalClock clock;
    private final ReplicaTracer tracer;
    private final int nodeId;
    private final ShardTable initialTable;
    final ShardRouter router;

    /**
     * Recovers the journal and creates the agents.
     *
     * @param incarnation number that increases with every start
     * @param random source of salts, timeouts and sync latencies
     * @throws FaultException if the journal cannot be opened
     */
    NodeProcess(Environment environment, long incarnation, SplittableRandom random) {
        NodeSettings settings = environment.settings();
        nodeId = environment.nodeId();
        tracer = environment.tracer();
        journal = Journal.openThreadless(settings.journal(nodeId, random.nextInt()), environment.disk());
        streams = new SimStreams(environment.network(), nodeId);
        initialTable = settings.initialTable();
        router = new ShardRouter(initialTable);
        clock = environment.clock();
        JournalSyncAgent syncAgent =
                new JournalSyncAgent(journal, environment.clock()::nanoTime, new RethrowingListener());
        boolean reportsSyncEarly = settings.defect() == Defect.SYNC_REPORTED_EARLY;
        journalSync = new SimJournalSync(
                journal, syncAgent, random.split(), () -> environment.observer().onSynced(nodeId));
        LongSupplier durable = reportsSyncEarly ? journal::writtenPosition : journalSync::visiblePosition;
        SessionRegistry registry = new SessionRegistry();
        NodeIncarnation nodeIncarnation = new NodeIncarnation(
                nodeId + 1L, Incarnation.of(incarnation, random.nextInt()), BootstrapPolicy.ALL_MEMBERS, false);
        for (int groupId = 0; groupId <= settings.maxGroups(); groupId++) {
            groups.add(createGroup(environment, groupId, registry, nodeIncarnation, random));
        }
        ring = new InboundRing(settings.ringSlots(), settings.ringBytes());
        queries = new QueryPool(1, replies(registry), registry::isOpen, clock);
        PipelinePorts ports = new PipelinePorts(
                streams, new RequestReplies(replies(registry), queries, () -> "the disk is full"), environment.clock());
        GroupTable table = GroupTable.of(
                journal,
                groups.stream().map(SimGroup::raft).toList(),
                groups.stream().map(SimGroup::applied).toList());
        consensus = new ConsensusAgent(table, journal, ring, durable, ports, NodeSettings.PIPELINE);
        for (int slot = 0; slot < groups.size(); slot++) {
            addApplyAgent(environment, slot, table.at(slot), random);
        }
        HostedGroups hosted = createHostedGroups(table, settings.isPlacementEnabled() ? nodeId : ALL_NODES);
        if (settings.isPlacementEnabled()) {
            placementAgents.addAll(createPlacementAgents(settings, hosted, ports.peers()));
        }
        inbound = createInboundAgent(environment, registry, hosted, random.nextLong());
        QueryContext context = new QueryContext(
                new NodeIdentity(nodeId, "force", "virtual", "simulated"),
                hosted,
                NodeSettings.LIMITS,
                NodeSettings.LIMITS.maxMessageLength());
        for (boolean isControl : List.of(false, true)) {
            var setup = new QueryWorker.Setup("query", isControl, () -> {}, LangUtil::rethrowUnchecked);
            queryWorkers.add(new QueryWorker(queries, setup, context, replies(registry)));
        }
    }

    private SimGroup createGroup(
            Environment environment,
            int groupId,
            SessionRegistry registry,
            NodeIncarnation nodeIncarnation,
            SplittableRandom random) {
        NodeSettings settings = environment.settings();
        SimSnapshotStore snapshots = environment.snapshots().get(groupId);
        GroupLog log = journal.group(groupId);
        RaftConfig config = new RaftConfig(
                groupId,
                environment.nodeId(),
                settings.knownVoters(groupId, environment.nodeId()),
                settings.timing(),
                NodeSettings.RAFT,
                random.nextLong(),
                nodeIncarnation);
        RaftGroup raft = new RaftGroup(
                config, log, snapshots, log.hardState(), environment.clock().nanoTime(), tracer.onStart(nodeId, log));
        boolean isMetadata = groupId == HostedGroups.METADATA;
        CheckedApplier applier = new CheckedApplier(
                environment.nodeId(),
                groupId,
                new ReplyPublisher(registry, groupId),
                environment.observer(),
                settings.defect(),
                environment.network().chunkLoss());
        StateMachine state = new StateMachine(
                isMetadata ? PlaceholderStore::create : (_, columns) -> new MemoryStore(columns),
                applier,
                NodeSettings.LIMITS.maxClients(),
                NodeSettings.LIMITS.maxCollections(),
                isMetadata
                        ? new ClusterState(router, settings.defect().guards())
                        : new OwnedShards(
                                groupId, initialTable, settings.defect().guards()));
        applier.state(state);
        SimSnapshotStore.Snapshot newest = snapshots.latest();
        if (newest != null) {
            SimSnapshotCodec.load(state, newest.index(), newest.bytes());
        }
        return new SimGroup(raft, log, new Sequence(snapshots.index()), state, applier);
    }

    private void addApplyAgent(Environment environment, int slot, GroupSlot consensusSlot, SplittableRandom random) {
        SimGroup group = groups.get(slot);
        SimSnapshotStore snapshots = environment.snapshots().get(slot);
        SimSnapshotStore.Snapshot newest = snapshots.latest();
        Membership initialMembership = newest == null
                ? Membership.ofVoters(environment
                        .settings()
                        .initialVoters(group.raft().config().groupId()))
                : newest.membership();
        SimSnapshotter snapshotter = new SimSnapshotter(
                journal,
                group.log(),
                group.raft(),
                group.state(),
                snapshots,
                group.applied(),
                group.applier(),
                initialMembership,
                random.split());
        snapshots.begin(snapshotter::onInstalled);
        snapshotters.add(snapshotter);
        applyAgents.add(new ApplyAgent(
                group.log(),
                consensusSlot.published(),
                group.applied(),
                snapshotter,
                ApplyAgent.Budget.of(NodeSettings.APPLY_BATCH)));
    }

    private HostedGroups createHostedGroups(GroupTable table, int nodeId) {
        List<HostedGroup> hosted = new ArrayList<>();
        for (int slot = 0; slot < groups.size(); slot++) {
            hosted.add(groups.get(slot).hosted(table.at(slot)));
        }
        return nodeId == ALL_NODES ? new HostedGroups(hosted, router) : new HostedGroups(hosted, router, nodeId);
    }

    /** Creates the membership and placement agents, wired as in production. */
    private List<Agent> createPlacementAgents(NodeSettings settings, HostedGroups hosted, PeerSender peers) {
        List<RaftGroup> rafts = groups.stream().map(SimGroup::raft).toList();
        RaftGroup metadata = rafts.getFirst();
        ClusterState cluster = (ClusterState) hosted.metadata().state().commands();
        Proposer local = (groupId, command, length) -> ring.offerProposal(groupId, NO_SESSION, 0, command, 0, length);
        return List.of(
                new MetadataMembershipReconciler(List.of(metadata), cluster, consensus::touch, clock),
                new PlacementController(metadata, hosted.metadata(), cluster, local, settings.placementRules(), clock),
                new ReplicaReconciler(
                        rafts.subList(1, rafts.size()),
                        cluster,
                        new StorageIdentityCheck(metadata, hosted.metadata().appliedIndex()),
                        new MetadataProposer(metadata, local, peers),
                        consensus.placement(),
                        consensus::touch,
                        clock));
    }

    private static ReplyPublisher replies(SessionRegistry registry) {
        return new ReplyPublisher(registry, HostedGroups.METADATA);
    }

    private Agent createInboundAgent(
            Environment environment, SessionRegistry registry, HostedGroups hosted, long firstSessionId) {
        NodeSettings settings = environment.settings();
        Defect defect = settings.defect();
        boolean hasIngressDefect = defect == Defect.STALE_READS || defect == Defect.REPLY_BEFORE_COMMIT;
        NodeStreams ingressStreams = hasIngressDefect ? new BugInjector(streams, defect, registry, hosted) : streams;
        SessionManager sessions = new SessionManager(
                ingressStreams,
                registry,
                hosted,
                settings::members,
                NodeSettings.LIMITS,
                environment.nodeId(),
                SessionPolicy.unauthenticated(new AtomicLong(firstSessionId)::getAndIncrement));
        IngressContext scope = new IngressContext(
                NodeSettings.LIMITS, NodeSettings.RAFT.maxUncommittedBytes(), NodeSettings.CLIENT_EXPIRY_MS);
        return new Ingress(ingressStreams, ring, sessions, replies(registry), hosted, environment.clock(), scope)
                .createAgent(NodeSettings.MIGRATION_LIMITS, streams, new MigrationBugInjector(hosted, ring, defect));
    }

    /** Runs one duty cycle of the agent with the given index. */
    void runAgent(int agentIndex, long nowNs) throws Exception {
        switch (agentIndex) {
            case 0 -> inbound.doWork();
            case 1 -> {
                tracer.onCycleStart(nodeId, journalSync.visiblePosition());
                consensus.doWork();
                tracer.onCycleEnd(nodeId, journal.writtenPosition());
                for (Agent task : placementAgents) {
                    task.doWork();
                }
            }
            case 2 -> journalSync.doWork(nowNs);
            case 3 -> {
                for (Agent task : applyAgents) {
                    task.doWork();
                }
            }
            case 4 -> {
                for (QueryWorker worker : queryWorkers) {
                    while (worker.doWork() > 0) {
                        queries.doWork();
                    }
                }
            }
            default -> snapshotters.forEach(snapshotter -> snapshotter.doWork(clock.nanoTime()));
        }
    }

    private static final class RethrowingListener implements JournalSyncAgent.Listener {
        @Override
        public void onDurable(long position) {}

        @Override
        public void onSyncFailed(FaultException fault) {
            throw fault;
        }
    }
}
