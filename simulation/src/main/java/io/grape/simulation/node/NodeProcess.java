package io.grape.simulation.node;

import com.lmax.disruptor.Sequence;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MemberKeeper;
import io.grape.cluster.placement.DiskOfNode;
import io.grape.cluster.placement.MetadataProposals;
import io.grape.cluster.placement.PlacementDuty;
import io.grape.cluster.placement.ReplicaKeeper;
import io.grape.codecs.FaultException;
import io.grape.raft.core.Formation;
import io.grape.raft.core.NodeLife;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.ForceAgent;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.PeerSender;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.server.RequestReplies;
import io.grape.server.ingress.Ingress;
import io.grape.server.ingress.RequestScope;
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
import io.grape.store.query.QueryAgent;
import io.grape.store.query.QueryContext;
import io.grape.store.state.NoStore;
import io.grape.store.state.StateMachine;
import io.grape.transport.NodeStreams;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * One incarnation of a simulated node, from opening the journal until a crash. The wiring mirrors that of a
 * production node.
 */
final class NodeProcess {
    /** The machine resources and observers that outlive a process. */
    record Surroundings(
            NodeSettings settings,
            int nodeId,
            VirtualDisk disk,
            List<SimSnapshots> snapshots,
            LocalClock clock,
            VirtualNetwork network,
            NodeObserver observer,
            ReplicaTracer tracer) {}

    private static final long NO_SESSION = -1;
    private static final int EVERYWHERE = -1;

    final Journal journal;
    final List<SimGroup> groups = new ArrayList<>();
    final ConsensusAgent consensus;
    final SimStreams streams;
    final ForceTurns force;
    final InboundRing ring;
    private final Agent inbound;
    private final Agent query;
    private final List<Agent> apply = new ArrayList<>();
    private final List<Agent> placement = new ArrayList<>();
    private final List<Housekeeping> housekeeping = new ArrayList<>();
    private final LocalClock clock;
    private final ReplicaTracer tracer;
    private final int nodeId;
    private final ShardTable firstTable;
    final ShardRouter router;

    /**
     * Recovers the journal and creates the agents.
     *
     * @param incarnation number that increases with every start
     * @param random source of salts, timeouts and sync latencies
     * @throws FaultException if the journal cannot be opened
     */
    NodeProcess(Surroundings in, long incarnation, SplittableRandom random) {
        NodeSettings settings = in.settings();
        nodeId = in.nodeId();
        tracer = in.tracer();
        journal = Journal.openThreadless(settings.journal(nodeId, random.nextInt()), in.disk());
        streams = new SimStreams(in.network(), nodeId);
        firstTable = settings.firstTable();
        router = new ShardRouter(firstTable);
        clock = in.clock();
        ForceAgent forceAgent = new ForceAgent(journal, in.clock()::nanoTime, new Rethrow());
        boolean isEarly = settings.defect() == Defect.FORCE_REPORTED_EARLY;
        force = new ForceTurns(
                journal, forceAgent, random.split(), () -> in.observer().onForced(nodeId));
        LongSupplier durable = isEarly ? journal::writtenPosition : force::visiblePosition;
        SessionRegistry registry = new SessionRegistry();
        NodeLife life =
                new NodeLife(nodeId + 1L, Incarnation.of(incarnation, random.nextInt()), Formation.ALL_MEMBERS, false);
        for (int groupId = 0; groupId <= settings.capacity(); groupId++) {
            groups.add(group(in, groupId, registry, life, random));
        }
        ring = new InboundRing(settings.ringSlots(), settings.ringBytes());
        OneToOneRingBuffer queries = new OneToOneRingBuffer(new UnsafeBuffer(
                ByteBuffer.allocateDirect(NodeSettings.QUERY_BYTES + RingBufferDescriptor.TRAILER_LENGTH)));
        PipelinePorts ports = new PipelinePorts(streams, new RequestReplies(replies(registry), queries), in.clock());
        GroupTable table = GroupTable.of(
                journal,
                groups.stream().map(SimGroup::raft).toList(),
                groups.stream().map(SimGroup::applied).toList());
        consensus = new ConsensusAgent(table, journal, ring, durable, ports, NodeSettings.PIPELINE);
        for (int slot = 0; slot < groups.size(); slot++) {
            keepHouse(in, slot, table.at(slot), random);
        }
        HostedGroups hosted = hosted(table, settings.isPlaced() ? nodeId : EVERYWHERE);
        if (settings.isPlaced()) {
            placement.addAll(placement(settings, hosted, ports.peers()));
        }
        inbound = inbound(in, registry, hosted, random.nextLong());
        QueryContext context = new QueryContext(
                new NodeIdentity(nodeId, "force", "virtual", "simulated"),
                hosted,
                NodeSettings.LIMITS,
                NodeSettings.LIMITS.maxMessageLength());
        query = new QueryAgent(queries, context, replies(registry));
    }

    private SimGroup group(
            Surroundings in, int groupId, SessionRegistry registry, NodeLife life, SplittableRandom random) {
        NodeSettings settings = in.settings();
        SimSnapshots snapshots = in.snapshots().get(groupId);
        GroupLog log = journal.group(groupId);
        RaftConfig config = new RaftConfig(
                groupId,
                in.nodeId(),
                settings.knownVoters(groupId, in.nodeId()),
                settings.timing(),
                NodeSettings.RAFT,
                random.nextLong(),
                life);
        RaftGroup raft = new RaftGroup(
                config, log, snapshots, log.hardState(), in.clock().nanoTime(), tracer.starting(nodeId, log));
        boolean isMetadata = groupId == HostedGroups.METADATA;
        CheckedApplier applier = new CheckedApplier(
                in.nodeId(),
                groupId,
                new ReplyPublisher(registry, groupId),
                in.observer(),
                settings.defect(),
                in.network().chunkLoss());
        StateMachine state = new StateMachine(
                isMetadata ? NoStore::create : (_, dimension, metric) -> new MemoryStore(dimension, metric),
                applier,
                NodeSettings.LIMITS.maxClients(),
                NodeSettings.LIMITS.maxCollections(),
                isMetadata
                        ? new ClusterState(router, settings.defect().guards())
                        : new OwnedShards(groupId, firstTable, settings.defect().guards()));
        applier.state(state);
        SimSnapshots.Snapshot newest = snapshots.newest();
        if (newest != null) {
            StateBytes.load(state, newest.index(), newest.bytes());
        }
        return new SimGroup(raft, log, new Sequence(snapshots.index()), state, applier);
    }

    private void keepHouse(Surroundings in, int slot, GroupSlot consensusSlot, SplittableRandom random) {
        SimGroup group = groups.get(slot);
        SimSnapshots snapshots = in.snapshots().get(slot);
        SimSnapshots.Snapshot newest = snapshots.newest();
        Membership first = newest == null
                ? Membership.ofVoters(
                        in.settings().firstVoters(group.raft().config().groupId()))
                : newest.membership();
        Housekeeping keeper = new Housekeeping(
                journal, group.log(), group.raft(), group.state(), snapshots, group.applied(), group.applier(),
                first,
                random.split());
        snapshots.begin(keeper::installed);
        housekeeping.add(keeper);
        apply.add(new ApplyAgent(
                group.log(),
                consensusSlot.published(),
                group.applied(),
                keeper,
                ApplyAgent.Turn.of(NodeSettings.APPLY_BATCH)));
    }

    private HostedGroups hosted(GroupTable table, int nodeId) {
        List<HostedGroup> hosted = new ArrayList<>();
        for (int slot = 0; slot < groups.size(); slot++) {
            hosted.add(groups.get(slot).hosted(table.at(slot)));
        }
        return nodeId == EVERYWHERE ? new HostedGroups(hosted, router) : new HostedGroups(hosted, router, nodeId);
    }

    /** Creates the membership and placement agents, wired as in production. */
    private List<Agent> placement(NodeSettings settings, HostedGroups hosted, PeerSender peers) {
        List<RaftGroup> rafts = groups.stream().map(SimGroup::raft).toList();
        RaftGroup metadata = rafts.getFirst();
        ClusterState cluster = (ClusterState) hosted.metadata().state().commands();
        Proposals local = (groupId, command, length) -> ring.offerProposal(groupId, NO_SESSION, 0, command, 0, length);
        return List.of(
                new MemberKeeper(List.of(metadata), cluster, consensus::touch, clock),
                new PlacementDuty(metadata, hosted.metadata(), cluster, local, settings.rules(), clock),
                new ReplicaKeeper(
                        rafts.subList(1, rafts.size()),
                        cluster,
                        new DiskOfNode(metadata, hosted.metadata().appliedIndex()),
                        new MetadataProposals(metadata, local, peers),
                        consensus.placement(),
                        consensus::touch,
                        clock));
    }

    private static ReplyPublisher replies(SessionRegistry registry) {
        return new ReplyPublisher(registry, HostedGroups.METADATA);
    }

    private Agent inbound(Surroundings in, SessionRegistry registry, HostedGroups hosted, long firstSessionId) {
        NodeSettings settings = in.settings();
        Defect defect = settings.defect();
        boolean isSabotaged = defect == Defect.STALE_READS || defect == Defect.REPLY_BEFORE_COMMIT;
        NodeStreams way = isSabotaged ? new Saboteur(streams, defect, registry, hosted) : streams;
        SessionManager sessions = new SessionManager(
                way,
                registry,
                hosted,
                settings::members,
                NodeSettings.LIMITS,
                in.nodeId(),
                SessionPolicy.open(new AtomicLong(firstSessionId)::getAndIncrement));
        RequestScope scope = new RequestScope(
                NodeSettings.LIMITS, NodeSettings.RAFT.maxUncommittedBytes(), NodeSettings.CLIENT_EXPIRY_MS);
        return new Ingress(way, ring, sessions, replies(registry), hosted, in.clock(), scope)
                .agent(NodeSettings.HANDOFF, streams, new MoveSaboteur(hosted, ring, defect));
    }

    /** Runs one duty cycle of the agent with the given index. */
    void turn(int agent, long nowNs) throws Exception {
        switch (agent) {
            case 0 -> inbound.doWork();
            case 1 -> {
                tracer.turnBegins(nodeId, force.visiblePosition());
                consensus.doWork();
                tracer.turnEnded(nodeId, journal.writtenPosition());
                for (Agent each : placement) {
                    each.doWork();
                }
            }
            case 2 -> force.turn(nowNs);
            case 3 -> {
                for (Agent each : apply) {
                    each.doWork();
                }
            }
            case 4 -> query.doWork();
            default -> housekeeping.forEach(keeper -> keeper.turn(clock.nanoTime()));
        }
    }

    private static final class Rethrow implements ForceAgent.Listener {
        @Override
        public void onDurable(long position) {}

        @Override
        public void onForceFailed(FaultException fault) {
            throw fault;
        }
    }
}
