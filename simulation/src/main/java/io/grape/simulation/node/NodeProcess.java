package io.grape.simulation.node;

import io.grape.cluster.monitor.RequestLatency;
import io.grape.cluster.placement.NodeRegistrar;
import io.grape.common.FaultException;
import io.grape.node.assembly.LocalReplicas;
import io.grape.node.assembly.NodeAssembly;
import io.grape.node.assembly.Pipeline;
import io.grape.node.assembly.ReplicaStorage;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalSyncAgent;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.JournalMaintenance;
import io.grape.reads.points.QueryWorker;
import io.grape.server.EndpointAnnouncer;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.server.session.SessionPolicy;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.health.Capacity;
import io.grape.simulation.world.LocalClock;
import io.grape.simulation.world.VirtualDisk;
import io.grape.simulation.world.VirtualNetwork;
import io.grape.store.capacity.NodeResources;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.EpochClock;

/**
 * One incarnation of a simulated node, from opening the journal until a crash. It runs the agents of the
 * production {@link NodeAssembly}.
 */
final class NodeProcess {
    /** The machine resources and observers that outlive a process. */
    record Environment(
            NodeSettings settings,
            int nodeId,
            VirtualDisk disk,
            List<SimSnapshotStore> snapshots,
            SimStores stores,
            LocalClock clock,
            EpochClock wallClock,
            VirtualNetwork network,
            NodeObserver observer,
            ReplicaTracer tracer) {}

    final Journal journal;
    final LocalReplicas replicas;
    final NodeAssembly node;
    final SimStreams streams;
    final SimJournalSync journalSync;
    final InboundRing ring;
    private final Environment environment;
    private final NodeAssembly.Agents agents;
    final Pipeline pipeline;
    private final Agent placementAgents;
    private final JournalMaintenance maintenance;
    private final MigrationBugInjector migrationBugs;
    private final List<QueryWorker> queryWorkers = new ArrayList<>();

    /**
     * Recovers the journal and creates the agents.
     *
     * @param incarnation number that increases with every start
     * @param self the node's endpoint
     * @param random source of salts, timeouts and sync latencies
     * @throws FaultException if the journal cannot be opened
     */
    NodeProcess(
            Environment environment,
            long storageId,
            long incarnation,
            EndpointAnnouncer.Self self,
            SplittableRandom random) {
        this.environment = environment;
        NodeSettings settings = environment.settings();
        int nodeId = environment.nodeId();
        journal = Journal.openThreadless(settings.journal(nodeId, random.nextInt()), environment.disk());
        streams = new SimStreams(environment.network(), nodeId);
        var syncAgent = new JournalSyncAgent(journal, environment.clock()::nanoTime, _ -> {});
        journalSync = new SimJournalSync(
                journal, syncAgent, random.split(), () -> environment.observer().onSynced(nodeId));
        SessionRegistry registry = new SessionRegistry(new RequestMetrics(() -> 0), AuditLog.disabled());
        var identity = new NodeIncarnation(
                storageId, Incarnation.of(incarnation, random.nextInt()), BootstrapPolicy.ALL_MEMBERS, false);
        replicas = new LocalReplicas(
                settings.assembly(nodeId),
                List.of(journal),
                new SimReplicaStorage(environment, registry, random.split()),
                registry,
                identity,
                random::nextLong,
                environment.clock());
        replicas.recover();
        node = new NodeAssembly(replicas, () -> new InboundRing(settings.ringSlots(), settings.ringBytes()));
        pipeline = node.pipelines().getFirst();
        ring = node.rings().of(HostedGroups.METADATA);
        Defect defect = settings.defect();
        agents = node.connect(new NodeAssembly.Ports(
                defect == Defect.NONE
                        ? streams
                        : new BugInjector(streams, defect, registry, node.groups(), environment.wallClock()),
                streams,
                new EndpointAnnouncer.Setup(self, streams::sendTo, peer -> {
                    throw new IllegalStateException("node " + peer + " has another cluster UID");
                }),
                new SessionPolicy(new AtomicLong(random.nextLong())::getAndIncrement, Authenticator.NONE, () -> 0),
                _ -> defect == Defect.SYNC_REPORTED_EARLY ? journal::writtenPosition : journalSync::visiblePosition,
                () -> "the disk is full",
                new UnmeasuredLatency(),
                _ -> List.of(),
                () -> 0, // A simulated thread does not park.
                Runnable::run,
                random.nextLong(1, Long.MAX_VALUE),
                NodeResources.unlimited(environment.clock(), environment.wallClock()),
                List.of()));
        migrationBugs = new MigrationBugInjector(node.groups(), ring, defect);
        maintenance = new JournalMaintenance(journal, pipeline.table());
        // Without the registrar, the cluster would stay at the initial feature version.
        placementAgents = new CompositeAgent(pipeline.placement().stream()
                .filter(agent -> settings.isPlacementEnabled() || agent instanceof NodeRegistrar)
                .toList());
        for (boolean isControl : List.of(false, true)) {
            queryWorkers.add(node.newQueryWorker(
                    new QueryWorker.Setup("query", isControl, () -> {}, LangUtil::rethrowUnchecked),
                    node.newQueryContext(null),
                    node.newControlContext(List::of, _ -> Capacity.UNKNOWN)));
        }
    }

    /** Runs one duty cycle of the agent with the given index. */
    void runAgent(int agentIndex, long nowNs) throws Exception {
        switch (agentIndex) {
            case 0 -> {
                migrationBugs.doWork(nowNs);
                agents.ingress().doWork();
                streams.pollEndpoints(agents.endpoints());
                agents.endpoints().doWork();
                runAll(agents.onIngressThread());
            }
            case 1 -> {
                environment.tracer().onCycleStart(environment.nodeId(), journalSync.visiblePosition());
                pipeline.doWork();
                environment.tracer().onCycleEnd(environment.nodeId(), journal.writtenPosition());
                agents.queries().doWork();
                placementAgents.doWork();
            }
            case 2 -> journalSync.doWork(nowNs);
            case 3 -> runReplicaAgents(ReplicaStorage.Agents::apply);
            case 4 -> {
                for (QueryWorker worker : queryWorkers) {
                    while (worker.doWork() > 0) {
                        agents.queries().doWork();
                    }
                }
            }
            default -> doBackgroundWork();
        }
    }

    private static void runAll(List<Agent> agents) throws Exception {
        for (Agent agent : agents) {
            agent.doWork();
        }
    }

    private void runReplicaAgents(Function<ReplicaStorage.Agents, Agent> role) throws Exception {
        for (LocalReplicas.Replica replica : replicas.of(pipeline.id())) {
            if (!replica.hosted().isQuarantined()) {
                role.apply(replica.agents()).doWork();
            }
        }
    }

    private void doBackgroundWork() throws Exception {
        maintenance.doWork();
        runReplicaAgents(ReplicaStorage.Agents::compaction);
        environment.stores().doWork();
        runAll(agents.onMonitorThread());
        agents.indexReports().doWork();
        // Without an injected fault, a failed checksum or consistency check is a bug.
        for (HostedGroup group : node.groups().dataGroups()) {
            if (group.isQuarantined() && !group.state().quarantine().reason().equals(SimNode.INJECTED_CORRUPTION)) {
                throw new IllegalStateException("group " + group.groupId() + " is quarantined: "
                        + group.state().quarantine().reason());
            }
        }
    }

    /** Reports no requests, so that migrations are not throttled. */
    private static final class UnmeasuredLatency implements RequestLatency {
        @Override
        public void sample() {}

        @Override
        public void startInterval() {}

        @Override
        public long p99Ns() {
            return 0;
        }

        @Override
        public long requests() {
            return 0;
        }
    }
}
