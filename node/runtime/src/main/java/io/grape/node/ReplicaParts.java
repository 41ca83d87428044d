package io.grape.node;

import io.grape.cluster.AdminRequests;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MemberKeeper;
import io.grape.cluster.placement.DiskOfNode;
import io.grape.cluster.placement.MetadataProposals;
import io.grape.cluster.placement.PlacementDuty;
import io.grape.cluster.placement.PlacementRequests;
import io.grape.cluster.placement.PlacementRules;
import io.grape.cluster.placement.ReplicaKeeper;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.PlacementSettings;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.pipeline.ConsensusAgent;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.PeerSender;
import io.grape.server.session.ReplyPublisher;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * What looks after the members of a node's groups.
 *
 * @param config   of the node
 * @param rafts    cores of its groups, group 0 first
 * @param metadata group 0 as requests see it
 * @param cluster  its state
 * @param inbound  takes what the node itself proposes
 * @param clock    monotonic
 */
record ReplicaParts(
        NodeConfig config,
        List<RaftGroup> rafts,
        HostedGroup metadata,
        ClusterState cluster,
        InboundRing inbound,
        NanoClock clock) {
    /** Nobody waits for the answer to an entry that the node itself proposed. */
    private static final long NO_SESSION = -1;

    static ReplicaParts of(
            NodeConfig config,
            List<GroupParts> parts,
            HostedGroups groups,
            ClusterState cluster,
            InboundRing inbound,
            NanoClock clock) {
        List<RaftGroup> rafts = parts.stream().map(GroupParts::raft).toList();
        return new ReplicaParts(config, rafts, groups.metadata(), cluster, inbound, clock);
    }

    private Proposals local() {
        return (groupId, command, length) -> inbound.offerProposal(groupId, NO_SESSION, 0, command, 0, length);
    }

    private PlacementRules rules() {
        PlacementSettings settings = config.groups().placement();
        return new PlacementRules(
                settings.replicas(),
                config.groups().grows(),
                config.groupCapacity(),
                TimeUnit.SECONDS.toNanos(settings.replaceAfterSeconds()),
                TimeUnit.MILLISECONDS.toNanos(config.timing().electionTimeoutMs()),
                settings.special());
    }

    /** Returns what answers operators. */
    AdminRequests requests(ReplyPublisher replies) {
        return new PlacementRequests(metadata, rafts.getFirst(), cluster, local(), rules(), clock, replies);
    }

    /** Returns the agents of the pipeline's thread. */
    List<Agent> agents(ConsensusAgent consensus, PeerSender peers) {
        RaftGroup group0 = rafts.getFirst();
        Proposals anywhere = new MetadataProposals(group0, local(), peers);
        return List.of(
                new MemberKeeper(List.of(group0), cluster, consensus::touch, clock),
                new PlacementDuty(group0, metadata, cluster, local(), rules(), clock),
                new ReplicaKeeper(
                        rafts.subList(1, rafts.size()),
                        cluster,
                        new DiskOfNode(group0, metadata.appliedIndex()),
                        anywhere,
                        consensus.placement(),
                        consensus::touch,
                        clock));
    }
}
