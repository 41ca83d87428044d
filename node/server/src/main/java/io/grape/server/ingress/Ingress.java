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
 * Builds an {@link InboundAgent} from its dependencies.
 *
 * @param transport the streams to poll
 * @param ring the Raft pipeline's input ring
 * @param sessions client sessions
 * @param replies publisher owned by the ingress thread
 * @param groups the groups hosted on this node
 * @param clock monotonic clock
 * @param scope limits and services for request handling
 */
public record Ingress(
        NodeStreams transport,
        InboundRing ring,
        SessionManager sessions,
        ReplyPublisher replies,
        HostedGroups groups,
        NanoClock clock,
        RequestScope scope) {
    /** The session id of internal proposals, which need no response. */
    static final long NO_SESSION = -1;

    /**
     * Creates the agent with the given tasks and the built-in ones: replicated clocks and limits, catalog propagation
     * and shard migration.
     */
    public InboundAgent agent(InboundDuty... others) {
        return agent(HandoffLimits.DEFAULT, (nodeId, message, offset, length) -> false, others);
    }

    /** Creates the agent with custom migration limits and a connection to the peers. */
    public InboundAgent agent(HandoffLimits limits, PeerSender network, InboundDuty... others) {
        return agent(AdminRequests.NONE, limits, network, others);
    }

    /**
     * Creates an agent that also serves replica placement requests.
     *
     * @param admin handles replica placement requests
     * @param limits shard migration limits
     * @param network sends messages to peers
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
