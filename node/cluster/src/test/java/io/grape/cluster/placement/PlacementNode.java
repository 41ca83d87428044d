package io.grape.cluster.placement;

import com.lmax.disruptor.Sequence;
import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.CatalogPropagator;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataMembershipReconciler;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.cluster.migration.MigrationDriver;
import io.grape.cluster.migration.TestMigrations;
import io.grape.cluster.rebalance.RebalanceController;
import io.grape.cluster.rebalance.SettledStats;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MigrationReportDecoder;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.codecs.sbe.RegisterNodeDecoder;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.TestGroups;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.GroupTables;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.raft.pipeline.RequestSink;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.table.NodeSpec;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.testing.EmptyStore;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * A test node with a real journal, Raft groups, placement and migration, but no point storage. The test drives its
 * duty cycle.
 */
final class PlacementNode {
    private static final ApplyAgent.Budget APPLY_LIMITS = ApplyAgent.Budget.of(64);

    private static final long NO_SESSION = -1;
    private static final RaftTiming TIMING = new RaftTiming(100_000_000, 10_000_000, 10_000_000, 4);

    private final int nodeId;
    private final Journal journal;
    private final InboundRing inbound = new InboundRing(1024, 4 << 20);
    private final List<RaftGroup> rafts = new ArrayList<>();
    private final List<StateMachine> states = new ArrayList<>();
    private final List<Sequence> applied = new ArrayList<>();
    private final List<Agent> agents = new ArrayList<>();
    private final ConsensusAgent consensus;
    private final List<PeriodicTask> tasks = new ArrayList<>();
    private final MigrationDriver migrationDriver;
    private long nowNs;
    private @Nullable Runnable beforePlanHook;
    private final ClusterState cluster;
    private final PlacementCommands commands;

    PlacementNode(int nodeId, PlacementCluster testCluster, List<Integer> initialMembers, PlacementPolicy policy) {
        this.nodeId = nodeId;
        ShardTable initialTable = testCluster.initialTable();
        ShardRouter router = new ShardRouter(initialTable);
        this.cluster = new ClusterState(router);
        this.journal = Journal.open(JournalConfig.defaults(testCluster.directory(nodeId), nodeId, 0)
                .withSizes(1 << 18, 1 << 16, 1 << 15)
                .withSyncPolicy(SyncPolicy.NONE, 1)
                .withMinFreeAndSalt(0, 7));
        NodeIncarnation incarnation = new NodeIncarnation(
                testCluster.storageId(nodeId),
                Incarnation.of(testCluster.nextIncarnation(), nodeId),
                BootstrapPolicy.ALL_MEMBERS,
                false);
        int initialGroups = initialTable.groupCount() - 1;
        for (int groupId = 0; groupId <= policy.maxGroups(); groupId++) {
            boolean isVoter = groupId <= initialGroups && initialMembers.contains(nodeId);
            rafts.add(raft(groupId, isVoter ? initialMembers : List.of(), incarnation, testCluster.nowNs()));
            states.add(
                    groupId == HostedGroups.METADATA
                            ? new MetadataStateMachine(cluster, new NoReplies(), new StateLimits(100, 8))
                            : new DataStateMachine(
                                    (_, _) -> new EmptyStore(),
                                    new NoReplies(),
                                    new StateLimits(100, 8),
                                    new OwnedShards(groupId, initialTable)));
            applied.add(new Sequence(0));
        }
        GroupTable table = GroupTables.of(journal, rafts, applied);
        PipelinePorts ports = new PipelinePorts(
                (to, message, offset, length) -> testCluster.send(nodeId, to, message, offset, length),
                new NoRequests(),
                testCluster::nowNs);
        consensus =
                new ConsensusAgent(table, journal, inbound, journal::writtenPosition, ports, PipelineConfig.defaults());
        List<HostedGroup> hosted = new ArrayList<>();
        agents.add(consensus);
        for (int slot = 0; slot < rafts.size(); slot++) {
            Sequence appliedIndex = applied.get(slot);
            hosted.add(new HostedGroup(
                    slot, states.get(slot), appliedIndex::get, table.at(slot).status()));
            agents.add(new ApplyAgent(
                    table.at(slot).log(), table.at(slot).published(), appliedIndex, states.get(slot), APPLY_LIMITS));
        }
        Proposer local =
                (groupId, command, length) -> inbound.offerProposal(groupId, NO_SESSION, 0, command, 0, length);
        commands = new PlacementCommands(local);
        HostedGroups groups = new HostedGroups(hosted, router, nodeId);
        migrationDriver = new MigrationDriver(
                groups, cluster, local, MigrationLimits.DEFAULT, TestMigrations.unlimitedMeter(), ports.peers());
        tasks.add(new CatalogPropagator(groups, cluster, policy.initialLayout(), local));
        tasks.add(migrationDriver);
        tasks.add(new RebalanceController(
                groups, cluster, migrationDriver::request, local, testCluster, testCluster.rebalanceSettings()));
        addPlacementAgents(testCluster, policy, groups, local, ports);
    }

    private void addPlacementAgents(
            PlacementCluster testCluster,
            PlacementPolicy policy,
            HostedGroups groups,
            Proposer local,
            PipelinePorts ports) {
        RaftGroup metadata = rafts.getFirst();
        HostedGroup metadataGroup = groups.metadata();
        Proposer metadataProposer = new MetadataProposer(metadata, local, ports.peers());
        agents.add(new MetadataMembershipReconciler(metadata, cluster, consensus::touch, testCluster::nowNs));
        agents.add(new NodeRegistrar(
                NodeSpec.of(nodeId),
                FeatureVersion.LATEST,
                testCluster.configuredMembers(),
                cluster,
                metadataProposer,
                testCluster::nowNs));
        Proposer hookedProposer = (groupId, command, length) -> {
            runHookIfAssignment(command);
            return local.offer(groupId, command, length);
        };
        agents.add(new PlacementController(
                metadata,
                metadataGroup,
                cluster,
                hookedProposer,
                policy,
                new SettledStats(testCluster, testCluster.rebalanceSettings()),
                testCluster::nowNs));
        agents.add(new ReplicaReconciler(
                () -> rafts,
                groups,
                cluster,
                new StorageIdentityCheck(metadata, metadataGroup.appliedIndex()),
                metadataProposer,
                consensus.placement(),
                consensus::touch,
                testCluster::nowNs));
    }

    /** Runs a hook once, just before the placement controller proposes its next assignment. */
    void runBeforeNextPlan(Runnable hook) {
        beforePlanHook = hook;
    }

    private void runHookIfAssignment(DirectBuffer command) {
        Runnable hook = beforePlanHook;
        boolean isAssignment = new PlacementCommandDecoder()
                        .wrapAndApplyHeader(command, 0, new MessageHeaderDecoder())
                        .action()
                == PlacementAction.ASSIGN;
        if (hook != null && isAssignment) {
            beforePlanHook = null;
            hook.run();
        }
    }

    private RaftGroup raft(int groupId, List<Integer> voters, NodeIncarnation incarnation, long startNs) {
        GroupLog log = journal.group(groupId);
        RaftConfig config = new RaftConfig(
                groupId, nodeId, voters, TIMING, RaftLimits.DEFAULT, nodeId * 31L + groupId, incarnation);
        return TestGroups.newGroup(config, log, log.hardState(), startNs);
    }

    void tick(long now) throws Exception {
        nowNs = now;
        for (PeriodicTask task : tasks) {
            task.doWork(nowNs);
        }
        for (Agent agent : agents) {
            agent.doWork();
        }
    }

    boolean receive(DirectBuffer message, int length) {
        int template = new MessageHeaderDecoder().wrap(message, 0).templateId();
        if (template == MigrationReportDecoder.TEMPLATE_ID || template == ImportChunkDecoder.TEMPLATE_ID) {
            return migrationDriver.onPeerFrame(template, message, 0, length, nowNs);
        }
        return template == PlacementCommandDecoder.TEMPLATE_ID || template == RegisterNodeDecoder.TEMPLATE_ID
                ? inbound.offerProposal(HostedGroups.METADATA, NO_SESSION, 0, message, 0, length)
                : inbound.offerRaft(message, 0, length);
    }

    void propose(int groupId, DirectBuffer command, int length) {
        inbound.offerProposal(groupId, NO_SESSION, 0, command, 0, length);
    }

    int nodeId() {
        return nodeId;
    }

    RaftGroup raft(int groupId) {
        return rafts.get(groupId);
    }

    long applied(int groupId) {
        return applied.get(groupId).get();
    }

    ClusterState cluster() {
        return cluster;
    }

    PlacementCommands commands() {
        return commands;
    }

    /** Stops the node without a graceful shutdown. */
    void kill() {
        states.forEach(StateMachine::close);
        journal.close();
    }

    private static final class NoReplies implements Replies {
        @Override
        public void written(long sessionId, long correlationId, long index, int changed, boolean duplicate) {}

        @Override
        public void rejected(long sessionId, long correlationId, ErrorCode code) {}
    }

    private static final class NoRequests implements RequestSink {
        @Override
        public void onRejected(long sessionId, long correlationId, int reason, int leaderNodeId) {}

        @Override
        public boolean onReadReady(int groupId, DirectBuffer body, int offset, int length) {
            return true;
        }
    }
}
