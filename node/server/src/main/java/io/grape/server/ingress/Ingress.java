package io.grape.server.ingress;

import io.grape.cluster.AdminRequests;
import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.CatalogPropagator;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.migration.MigrationDriver;
import io.grape.cluster.monitor.ClusterMonitor;
import io.grape.cluster.monitor.PeerComparisons;
import io.grape.cluster.rebalance.RebalanceController;
import io.grape.codecs.sbe.RebalanceRequestDecoder;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.InboundRouter;
import io.grape.raft.pipeline.PeerSender;
import io.grape.server.embedding.EmbeddingEndpoint;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.replicas.Layout;
import io.grape.store.capacity.NodeResources;
import io.grape.store.config.NodeLimits;
import io.grape.store.digest.ConsistencyCheckTask;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.PerReplica;
import io.grape.store.state.StateLimits;
import io.grape.transport.NodeStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.agrona.concurrent.EpochClock;

/**
 * Builds an {@link InboundAgent} from its dependencies.
 *
 * @param transport the streams to poll
 * @param rings the input rings of the pipelines
 * @param sessions client sessions
 * @param replies publisher owned by the ingress thread
 * @param groups the groups hosted on this node
 * @param cluster the state of the metadata group
 * @param limits request limits
 * @param clientExpiryMs idle time after which a client's deduplication state expires
 * @param admission validates the operations of updates, and scans for their points
 * @param resources the clocks, the free space, and the pressure that slows those scans
 * @param dropClock the time at which a retention period starts, or 0 while that is unknown
 * @param expiryClock the time by which points expire, or 0 while that is unknown
 * @param embeddings the endpoints of the configured embedding models
 */
public record Ingress(
        NodeStreams transport,
        InboundRouter rings,
        SessionManager sessions,
        ReplyPublisher replies,
        HostedGroups groups,
        ClusterState cluster,
        NodeLimits limits,
        int clientExpiryMs,
        Executor admission,
        NodeResources resources,
        EpochClock dropClock,
        EpochClock expiryClock,
        List<EmbeddingEndpoint> embeddings) {
    /** The session id of internal proposals, which need no response. */
    static final long NO_SESSION = -1;

    /**
     * Creates the agent with its periodic tasks: replicated clocks and limits, catalog propagation and shard migration.
     *
     * @param monitors the health of peers and the load of shards
     * @param comparisons exchange reports with the peers
     * @param admin handles replica placement requests
     * @param initialLayout the layout of a new cluster
     * @param migrationLimits shard migration limits
     * @param network sends messages to peers
     */
    public InboundAgent createAgent(
            ClusterMonitor monitors,
            PeerComparisons comparisons,
            AdminRequests admin,
            Layout initialLayout,
            MigrationLimits migrationLimits,
            PeerSender network) {
        Proposer proposals = newEntryClock().marking(Proposer.into(rings));
        List<PeriodicTask> tasks = new ArrayList<>();
        long originNs = resources.clock().nanoTime();
        tasks.add(monitors.peers()::doWork);
        tasks.add(comparisons.slowNodes());
        tasks.add(comparisons.links());
        tasks.add(new RoundRobinTasks(new PerReplica<HostedGroup, PeriodicTask>(
                groups::all,
                group -> newGroupTask(group, proposals, originNs, monitors.consistencyCheckIntervalNs()))));
        tasks.add(admin::doWork);
        tasks.add(nowNs -> monitors.loads().sendReport(network, nowNs));

        tasks.add(new CatalogPropagator(groups, cluster, initialLayout, proposals));

        MigrationDriver migrations =
                new MigrationDriver(groups, cluster, proposals, migrationLimits, monitors.migrations(), network);
        tasks.add(migrations);

        RebalanceController rebalance = new RebalanceController(
                groups, cluster, migrations::request, proposals, monitors, monitors.rebalance());
        tasks.add(rebalance);
        InlineHandler rebalanceRequests =
                (request, _) -> rebalance.handle(request.decode(new RebalanceRequestDecoder()), replies);
        var adminHandlers = new RequestDispatcher.AdminHandlers(migrations::request, rebalanceRequests, admin);
        return new InboundAgent(
                this, new RequestDispatcher(this, adminHandlers), tasks, monitors, comparisons.links(), migrations);
    }

    EntryClock newEntryClock() {
        return new EntryClock(groups, expiryClock, resources.wallClock());
    }

    private PeriodicTask newGroupTask(HostedGroup group, Proposer proposals, long originNs, long checkIntervalNs) {
        PeriodicTask time = newReplicatedClock(group, proposals, originNs);
        var replicatedLimits =
                Reconciler.ofLimits(group, new StateLimits(limits.maxClients(), limits.maxCollections()), proposals);
        var check = new ConsistencyCheckTask(
                group.digests(),
                group.status()::isLeader,
                () -> groups.members(group.groupId()).size() > 1,
                (command, length) -> proposals.offer(group.groupId(), command, length),
                checkIntervalNs);
        boolean isMetadata = group.groupId() == HostedGroups.METADATA;
        var features = Reconciler.ofFeatureVersion(
                group,
                isMetadata ? cluster::maxFeatureVersion : groups.metadata().state()::featureVersion,
                proposals);
        boolean isChecked = !isMetadata && checkIntervalNs > 0;
        return nowNs -> {
            group.state().writeHold().expire(nowNs);
            group.state()
                    .pendingWrites()
                    .settle(group.appliedIndex().getAsLong(), group.status().lastIndex(), nowNs);
            return time.doWork(nowNs)
                    + replicatedLimits.doWork(nowNs)
                    + features.doWork(nowNs)
                    + (isChecked ? check.doWork(nowNs) : 0);
        };
    }

    private PeriodicTask newReplicatedClock(HostedGroup group, Proposer proposals, long originNs) {
        GroupStatus status = group.status();
        return new ReplicatedClock(
                () -> status.isLeader() ? status.term() : ReplicatedClock.NOT_LEADER,
                group.state()::clientCount,
                (command, length) -> proposals.offer(group.groupId(), command, length),
                clientExpiryMs,
                originNs);
    }
}
