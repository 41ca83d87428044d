package io.grape.node.assembly;

import com.lmax.disruptor.Sequence;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.engine.trace.RequestTracer;
import io.grape.platform.HotPath;
import io.grape.raft.core.NodeIncarnation;
import io.grape.raft.core.RaftConfig;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.PipelineLayout;
import io.grape.raft.pipeline.GroupSlot;
import io.grape.raft.pipeline.GroupTable;
import io.grape.server.metrics.GroupView;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardRouter;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.digest.GroupDigests;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.PerReplica;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.StoreFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The replicas on a node. After {@link #recover}, only the thread of a group's pipeline opens and removes its replica. Any
 * thread may look replicas up.
 */
public final class LocalReplicas {
    /**
     * The local replica of one group.
     *
     * @param hosted the view for request handlers
     * @param view the view for metrics
     * @param raft the Raft core, confined to the pipeline thread
     * @param slot the pipeline's state
     * @param storage the checkpoints and stores
     * @param agents the agents that maintain them
     */
    public record Replica(
            HostedGroup hosted,
            GroupView view,
            RaftGroup raft,
            GroupSlot slot,
            ReplicaStorage.Handle storage,
            ReplicaStorage.Agents agents) {
        /** Returns the group id. */
        public int groupId() {
            return hosted.groupId();
        }
    }

    final AssemblySettings settings;
    final List<Journal> journals;
    final List<GroupTable> tables;
    final PipelineLayout layout;
    final SessionRegistry registry;
    final NanoClock clock;
    final ReplicaStorage storage;
    final RequestTracer tracer;
    private final ShardRouter router;
    private final NodeIncarnation incarnation;
    private final LongSupplier seeds;
    private final ClusterState cluster;
    private final Map<Integer, Replica> byId = new ConcurrentSkipListMap<>();
    private final AtomicReferenceArray<List<Replica>> bySlot;
    private volatile List<GroupView> views = List.of();
    private @Nullable HostedGroups groups;

    /**
     * Creates an empty set.
     *
     * @param journals the recovered journal of each pipeline
     * @param seeds supplies the seed of each group's election timeouts and read request ids, on any pipeline thread
     */
    public LocalReplicas(
            AssemblySettings settings,
            List<Journal> journals,
            ReplicaStorage storage,
            SessionRegistry registry,
            NodeIncarnation incarnation,
            LongSupplier seeds,
            NanoClock clock) {
        this.settings = settings;
        this.journals = List.copyOf(journals);
        this.layout = new PipelineLayout(journals.size() - 1);
        this.storage = storage;
        this.registry = registry;
        this.incarnation = incarnation;
        this.seeds = seeds;
        this.clock = clock;
        this.tracer = new RequestTracer(
                clock,
                registry.requestMetrics()::ageNs,
                this::collectionName,
                LoggerFactory.getLogger(RequestTracer.class)::info);
        this.router = new ShardRouter(settings.initialTable());
        this.cluster = new ClusterState(router, settings.migrationGuards());
        this.tables = journals.stream()
                .map(_ -> new GroupTable(raftConfig(HostedGroups.METADATA, List.of(), 0)))
                .toList();
        this.bySlot = new AtomicReferenceArray<>(journals.size());
    }

    /** Opens the metadata group, the groups that it assigns to this node, and all that have local data. Call once. */
    public void recover() {
        create(HostedGroups.METADATA);
        Set<Integer> groupIds = new TreeSet<>(storage.storedGroups());
        for (Journal journal : journals) {
            for (GroupLog log : journal.groups()) {
                if (log.lastIndex() > 0) {
                    groupIds.add(log.groupId());
                }
            }
        }
        cluster.replicas().groups().stream()
                .filter(group -> group.references(settings.nodeId()))
                .forEach(group -> groupIds.add(group.groupId()));
        groupIds.remove(HostedGroups.METADATA);
        groupIds.forEach(this::create);
        groups = new HostedGroups(byId.values().stream().map(Replica::hosted).toList(), router, settings.nodeId());
        IntStream.range(0, journals.size()).forEach(this::publish);
    }

    void open(int groupId) {
        groups().add(create(groupId).hosted());
        publish(layout.pipelineOf(groupId));
    }

    void remove(int groupId) {
        groups().remove(groupId);
        tables.get(layout.pipelineOf(groupId)).remove(groupId);
        byId.remove(groupId);
        publish(layout.pipelineOf(groupId));
    }

    private Replica create(int groupId) {
        var digests = new GroupDigests(groupId, settings.initialTable().shardCount());
        ReplicaStorage.Handle stored =
                storage.open(groupId, this, (stores, replies) -> newStateMachine(digests, stores, replies));
        GroupLog log = journalOf(groupId).group(groupId);
        var raft = new RaftGroup(
                raftConfig(groupId, stored.initialVoters(), seeds.getAsLong()),
                log,
                stored.snapshots(),
                log.hardState(),
                clock.nanoTime(),
                stored.trace());
        GroupSlot slot = tables.get(layout.pipelineOf(groupId))
                .add(journalOf(groupId), raft, new Sequence(stored.snapshots().index()));
        long minReadIndex = groups == null ? 0 : log.repairThrough();
        var replica = new Replica(
                new HostedGroup(groupId, stored.state(), slot::appliedIndex, slot.status(), digests, minReadIndex),
                new GroupView(groupId, slot.status(), slot::appliedIndex, stored.state(), stored.counters()),
                raft,
                slot,
                stored,
                stored.newAgents(raft, slot));
        byId.put(groupId, replica);
        return replica;
    }

    private RaftConfig raftConfig(int groupId, List<Integer> initialVoters, long seed) {
        return new RaftConfig(
                groupId, settings.nodeId(), initialVoters, settings.timing(), settings.raftLimits(), seed, incarnation);
    }

    private StateMachine newStateMachine(GroupDigests digests, StoreFactory stores, Replies replies) {
        StateMachine state = digests.groupId() == HostedGroups.METADATA
                ? new MetadataStateMachine(cluster, replies, StateLimits.INITIAL)
                : new DataStateMachine(stores, replies, StateLimits.INITIAL, newOwnedShards(digests));
        if (state instanceof DataStateMachine data) {
            data.setTracer(tracer, digests.groupId());
        }
        state.setSupportedFeatureVersion(settings.identity().featureVersion());
        return state;
    }

    private String collectionName(int id) {
        Replica metadata = byId.get(HostedGroups.METADATA);
        CollectionDescriptor collection =
                metadata == null ? null : metadata.hosted().state().catalog().byIdIncludingDropped(id);
        return collection == null ? "#" + id : collection.name();
    }

    private OwnedShards newOwnedShards(GroupDigests digests) {
        OwnedShards owned = new OwnedShards(
                digests.groupId(), settings.initialTable(), settings.migrationLimits(), settings.migrationGuards());
        owned.setDigests(digests);
        return owned;
    }

    private synchronized void publish(int pipelineId) {
        GroupTable table = tables.get(pipelineId);
        bySlot.set(
                pipelineId,
                IntStream.range(0, table.count())
                        .mapToObj(slot -> get(table.at(slot).groupId()))
                        .toList());
        views = byId.values().stream().map(Replica::view).toList();
    }

    /** Returns whether this node has a replica of a group. */
    public boolean contains(int groupId) {
        return byId.containsKey(groupId);
    }

    /** Returns the replica of a group that this node {@linkplain #contains has}. */
    public Replica get(int groupId) {
        return Objects.requireNonNull(byId.get(groupId), "no local replica of the group");
    }

    /** Returns the replicas of a pipeline, by slot. The list is the same until they change. */
    @HotPath
    public List<Replica> of(int pipelineId) {
        return bySlot.get(pipelineId);
    }

    /** Returns one part of each replica of a pipeline, by slot, for use by one thread. */
    public <V> PerReplica<Replica, V> map(int pipelineId, Function<Replica, V> part) {
        return new PerReplica<>(() -> of(pipelineId), part);
    }

    /** Returns the views of all replicas by ascending group id. */
    public List<GroupView> views() {
        return views;
    }

    /** Returns the state of the metadata group. */
    public ClusterState cluster() {
        return cluster;
    }

    /** Returns the epoch of the latest locally applied shard table. */
    public long tableEpoch() {
        return router.table().epoch();
    }

    /** Returns the journal that holds a group's log. */
    public Journal journalOf(int groupId) {
        return journals.get(layout.pipelineOf(groupId));
    }

    HostedGroups groups() {
        return Objects.requireNonNull(groups, "recover() has not been called");
    }
}
