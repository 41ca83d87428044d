package io.grape.cluster.placement;

import com.lmax.disruptor.Sequence;
import io.grape.cluster.InboundDuty;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.CatalogSpreader;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MemberKeeper;
import io.grape.cluster.migration.HandoffDuty;
import io.grape.cluster.migration.HandoffMeter;
import io.grape.cluster.rebalance.ClusterFigures;
import io.grape.cluster.rebalance.RebalanceDuty;
import io.grape.cluster.rebalance.RebalanceSettings;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.HandoffViewDecoder;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PlacementAction;
import io.grape.codecs.sbe.PlacementCommandDecoder;
import io.grape.raft.core.Formation;
import io.grape.raft.core.NodeLife;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftLimits;
import io.grape.raft.core.RaftTiming;
import io.grape.raft.core.identity.Incarnation;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import io.grape.raft.journal.SyncPolicy;
import io.grape.raft.pipeline.ApplyAgent;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.GroupTable;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.PipelineConfig;
import io.grape.raft.pipeline.PipelinePorts;
import io.grape.raft.pipeline.RequestSink;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.HandoffLimits;
import io.grape.shards.planner.PlannerLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import io.grape.store.state.NoStore;
import io.grape.store.state.Replies;
import io.grape.store.state.StateMachine;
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
    private static final ApplyAgent.Turn TURN = ApplyAgent.Turn.of(64);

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
    private final List<InboundDuty> duties = new ArrayList<>();
    private final HandoffDuty handoffs;
    private long nowNs;
    private @Nullable Runnable askedAhead;
    private final ClusterState cluster;
    private final PlacementCommands commands;

    PlacementNode(int nodeId, PlacementCluster net, List<Integer> founders, PlacementRules rules) {
        this.nodeId = nodeId;
        ShardTable first = net.firstTable();
        ShardRouter router = new ShardRouter(first);
        this.cluster = new ClusterState(router);
        this.journal = Journal.open(JournalConfig.defaults(net.directory(nodeId), nodeId, 0)
                .withSizes(1 << 18, 1 << 16, 1 << 15)
                .withSyncPolicy(SyncPolicy.NONE, 1)
                .withMinFreeAndSalt(0, 7));
        NodeLife life = new NodeLife(
                net.diskId(nodeId), Incarnation.of(net.nextIncarnation(), nodeId), Formation.ALL_MEMBERS, false);
        int formed = first.groupCount() - 1;
        for (int groupId = 0; groupId <= rules.maxGroups(); groupId++) {
            boolean isVoter = groupId <= formed && founders.contains(nodeId);
            rafts.add(raft(groupId, isVoter ? founders : List.of(), life, net.nowNs()));
            states.add(new StateMachine(
                    NoStore::create,
                    new NoReplies(),
                    100,
                    8,
                    groupId == HostedGroups.METADATA ? cluster : new OwnedShards(groupId, first)));
            applied.add(new Sequence(0));
        }
        GroupTable table = GroupTable.of(journal, rafts, applied);
        PipelinePorts ports = new PipelinePorts(
                (to, message, offset, length) -> net.send(nodeId, to, message, offset, length),
                new NoRequests(),
                net::nowNs);
        consensus =
                new ConsensusAgent(table, journal, inbound, journal::writtenPosition, ports, PipelineConfig.defaults());
        List<HostedGroup> hosted = new ArrayList<>();
        agents.add(consensus);
        for (int slot = 0; slot < rafts.size(); slot++) {
            Sequence done = applied.get(slot);
            hosted.add(new HostedGroup(
                    slot, states.get(slot), done::get, table.at(slot).status()));
            agents.add(new ApplyAgent(table.at(slot).log(), table.at(slot).published(), done, states.get(slot), TURN));
        }
        Proposals local =
                (groupId, command, length) -> inbound.offerProposal(groupId, NO_SESSION, 0, command, 0, length);
        RaftGroup metadata = rafts.getFirst();
        Proposals anywhere = new MetadataProposals(metadata, local, ports.peers());
        commands = new PlacementCommands(local);
        HostedGroups groups = new HostedGroups(hosted, router, nodeId);
        handoffs =
                new HandoffDuty(groups, cluster, local, HandoffLimits.DEFAULT, HandoffMeter.unlimited(), ports.peers());
        duties.add(new CatalogSpreader(groups, cluster, local));
        duties.add(handoffs);
        duties.add(new RebalanceDuty(
                groups,
                cluster,
                handoffs::request,
                local,
                ClusterFigures.none(first.shardCount()),
                new RebalanceSettings(PlannerLimits.DEFAULT, net.isAutomatic())));
        agents.add(new MemberKeeper(List.of(metadata), cluster, consensus::touch, net::nowNs));
        Proposals planned = (groupId, command, length) -> {
            askAheadOf(command);
            return local.offer(groupId, command, length);
        };
        agents.add(new PlacementDuty(metadata, hosted.getFirst(), cluster, planned, rules, net::nowNs));
        agents.add(new ReplicaKeeper(
                rafts.subList(1, rafts.size()),
                cluster,
                new DiskOfNode(metadata, hosted.getFirst().appliedIndex()),
                anywhere,
                consensus.placement(),
                consensus::touch,
                net::nowNs));
    }

    /** Runs a hook once, just before the placement controller proposes its next assignment. */
    void aheadOfNextPlan(Runnable ask) {
        askedAhead = ask;
    }

    private void askAheadOf(DirectBuffer command) {
        Runnable ask = askedAhead;
        boolean isWish = new PlacementCommandDecoder()
                        .wrapAndApplyHeader(command, 0, new MessageHeaderDecoder())
                        .action()
                == PlacementAction.WANT;
        if (ask != null && isWish) {
            askedAhead = null;
            ask.run();
        }
    }

    private RaftGroup raft(int groupId, List<Integer> voters, NodeLife life, long startNs) {
        GroupLog log = journal.group(groupId);
        RaftConfig config =
                new RaftConfig(groupId, nodeId, voters, TIMING, RaftLimits.DEFAULT, nodeId * 31L + groupId, life);
        return new RaftGroup(config, log, log.hardState(), startNs);
    }

    void turn(long now) throws Exception {
        nowNs = now;
        for (InboundDuty duty : duties) {
            duty.doWork(nowNs);
        }
        for (Agent agent : agents) {
            agent.doWork();
        }
    }

    boolean receive(DirectBuffer message, int length) {
        int template = new MessageHeaderDecoder().wrap(message, 0).templateId();
        if (template == HandoffViewDecoder.TEMPLATE_ID || template == ImportChunkDecoder.TEMPLATE_ID) {
            return handoffs.onPeerFrame(template, message, 0, length, nowNs);
        }
        return template == PlacementCommandDecoder.TEMPLATE_ID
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
        public void refused(long sessionId, long correlationId, ErrorCode code) {}
    }

    private static final class NoRequests implements RequestSink {
        @Override
        public void refused(long sessionId, long correlationId, int reason, int leaderNodeId) {}

        @Override
        public boolean readReady(int groupId, DirectBuffer body, int offset, int length) {
            return true;
        }
    }
}
