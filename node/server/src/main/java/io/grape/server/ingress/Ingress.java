package io.grape.server.ingress;

import io.grape.cluster.AdminRequests;
import io.grape.cluster.InboundDuty;
import io.grape.cluster.Proposals;
import io.grape.cluster.metadata.CatalogSpreader;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.migration.HandoffDuty;
import io.grape.cluster.migration.ShardMoves;
import io.grape.cluster.monitor.Upkeep;
import io.grape.cluster.rebalance.RebalanceDesk;
import io.grape.cluster.rebalance.RebalanceDuty;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.PeerSender;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.shards.migration.HandoffLimits;
import io.grape.store.digest.DigestDuty;
import io.grape.store.digest.GroupDigests;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.StateLimits;
import io.grape.transport.NodeStreams;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.NanoClock;

/**
 * What the inbound agent is made of.
 *
 * @param transport polled
 * @param ring      fed
 * @param sessions  of clients
 * @param replies   used by the inbound agent alone
 * @param groups    that requests are for
 * @param clock     monotonic
 * @param scope     limits
 */
public record Ingress(
        NodeStreams transport,
        InboundRing ring,
        SessionManager sessions,
        ReplyPublisher replies,
        HostedGroups groups,
        NanoClock clock,
        RequestScope scope) {
    /** Nobody waits for the answer to an entry that the node itself proposed. */
    static final long NO_SESSION = -1;

    /**
     * Makes the agent, with what the node does on its own account: time and limits in each group's log, the catalog in the data groups, and
     * shards that move.
     */
    public InboundAgent agent(InboundDuty... others) {
        return agent(HandoffLimits.DEFAULT, (nodeId, message, offset, length) -> false, others);
    }

    /** As given, with limits of hand-offs that are not the usual ones, and the way to other nodes. */
    public InboundAgent agent(HandoffLimits limits, PeerSender network, InboundDuty... others) {
        return agent(AdminRequests.NONE, limits, network, others);
    }

    /**
     * As {@link #agent(InboundDuty...)}, for a node that operators can ask for more.
     *
     * @param admin   handles replica placement requests
     * @param limits  of hand-offs
     * @param network the way to other nodes
     */
    public InboundAgent agent(AdminRequests admin, HandoffLimits limits, PeerSender network, InboundDuty... others) {
        Proposals proposals = Proposals.into(ring);
        List<InboundDuty> duties = new ArrayList<>(List.of(others));
        List<InboundDuty> ofGroups = new ArrayList<>();
        StateLimits wanted =
                new StateLimits(scope.limits().maxClients(), scope.limits().maxCollections());
        long originNs = clock.nanoTime();
        for (HostedGroup group : groups.all()) {
            ofGroups.add(clockOf(group, proposals, originNs));
            ofGroups.add(new LimitsDuty(group, wanted, proposals));
        }
        Upkeep upkeep = scope.upkeep().apply(groups.router());
        duties.add(upkeep.peers()::doWork);
        upkeep.digests().forEach(digests -> addDigests(ofGroups, digests, upkeep.digestNs(), proposals));
        duties.add(new DutiesInTurn(ofGroups));
        duties.add(admin::doWork);
        duties.add(nowNs -> upkeep.loads().tell(network, nowNs));
        InboundAgent.HandoffFrames frames = InboundAgent.HandoffFrames.NONE;
        RequestGate.Operators operators = new RequestGate.Operators(ShardMoves.NONE, RebalanceDesk.NONE, admin);
        if (groups.metadata().state().commands() instanceof ClusterState cluster) {
            duties.add(new CatalogSpreader(groups, cluster, proposals));
            HandoffLimits fitting = limits.withMaxCopyBytes(upkeep.rebalance().mostBytes());
            HandoffDuty handoffs = new HandoffDuty(groups, cluster, proposals, fitting, upkeep.handoffs(), network);
            duties.add(handoffs);
            frames = handoffs::onPeerFrame;
            RebalanceDuty rebalance =
                    new RebalanceDuty(groups, cluster, handoffs::request, proposals, upkeep, upkeep.rebalance());
            duties.add(rebalance);
            operators = new RequestGate.Operators(handoffs::request, rebalance, admin);
        }
        RequestGate gate = new RequestGate(sessions, replies, ring, groups, scope, operators);
        return new InboundAgent(
                transport,
                ring,
                gate,
                sessions,
                duties, upkeep.peers(), frames, upkeep.loads(),
                clock,
                scope);
    }

    private void addDigests(List<InboundDuty> duties, GroupDigests digests, long intervalNs, Proposals proposals) {
        HostedGroup group = groups.get(digests.groupId());
        if (group != null && intervalNs > 0) {
            DigestDuty duty = new DigestDuty(
                    digests,
                    group.status()::isLeader,
                    (command, length) -> proposals.offer(group.groupId(), command, length),
                    intervalNs);
            duties.add(duty::doWork);
        }
    }

    private InboundDuty clockOf(HostedGroup group, Proposals proposals, long originNs) {
        GroupStatus status = group.status();
        return new ReplicatedClock(
                () -> status.isLeader() ? status.term() : ReplicatedClock.NOT_LEADING,
                group.state()::clientCount,
                (command, length) -> proposals.offer(group.groupId(), command, length),
                scope.clientExpiryMs(),
                originNs);
    }
}
