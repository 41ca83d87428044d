package io.grape.node;

import io.grape.cluster.health.HealthMonitor;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.cluster.monitor.ClusterMonitor;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Health;
import io.grape.shards.health.ShardHealth;
import io.grape.shards.health.ShardView;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.planner.Plan;
import io.grape.shards.rebalance.ShardRebalancePlan;
import io.grape.shards.replicas.GroupPhase;
import io.grape.shards.replicas.GroupReplicas;
import io.grape.store.digest.GroupDigests;
import io.grape.store.digest.ShardContents;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Combines the shard table, migration state, peer health and load statistics for metrics and status pages.
 * Thread-safe.
 */
record NodeShardView(HostedGroups groups, ClusterState cluster, ClusterMonitor monitor, HealthMonitor healthMonitor)
        implements ShardView {
    @Override
    public ShardTable table() {
        return groups.router().table();
    }

    @Override
    public int leaderOf(int groupId) {
        // The replicated table does not record elections.
        HostedGroup group = groups.get(groupId);
        return group != null && groups.isMember(groupId) ? group.status().leaderNodeId() : ShardGroup.NO_LEADER;
    }

    @Override
    public Health health() {
        return healthMonitor.health();
    }

    @Override
    public @Nullable String missingQuorum(int groupId) {
        return healthMonitor.missingQuorum(groupId);
    }

    @Override
    public ShardHealth health(int shard, Health health) {
        return health.ofShardsIn(table().groupOf(shard)).worse(migrationHealth(shard));
    }

    @Override
    public boolean isVoter(int groupId) {
        HostedGroup group = groups.get(groupId);
        return group != null && group.status().isVoter() && group.status().isParticipating();
    }

    @Override
    public List<Integer> learnersOf(int groupId) {
        GroupReplicas group = cluster.replicas().group(groupId);
        // A replica that is being removed may be a learner too.
        return group == null
                ? List.of()
                : group.learners().stream()
                        .filter(node ->
                                group.isAssignedTo(node) && !group.nonVoters().contains(node))
                        .toList();
    }

    @Override
    public ReplicaRole localRole(int groupId) {
        HostedGroup group = groups.get(groupId);
        if (group == null || (!groups.isMember(groupId) && !group.status().isLeader())) {
            return ReplicaRole.NONE;
        }
        return group.status().isLeader() ? ReplicaRole.LEADER : ReplicaRole.FOLLOWER;
    }

    @Override
    public PlacementSummary placement() {
        ReplicaView view = cluster.replicas();
        Map<String, Integer> phases = new TreeMap<>();
        for (GroupPhase phase : GroupPhase.values()) {
            phases.put(phase.name().toLowerCase(Locale.ROOT), 0);
        }
        view.groups().forEach(group -> phases.merge(group.phase().name().toLowerCase(Locale.ROOT), 1, Integer::sum));
        int moving = (int) view.groups().stream()
                .filter(group -> group.isReported() && !group.isConverged())
                .count();
        return new PlacementSummary(phases, moving, view.drains().size());
    }

    private ShardHealth migrationHealth(int shard) {
        for (MigrationTable.Entry entry : cluster.activeMigrations()) {
            if (entry.shard() == shard) {
                return isSealed(entry) ? ShardHealth.SEALED : ShardHealth.MIGRATING;
            }
        }
        return ShardHealth.OK;
    }

    private boolean isSealed(MigrationTable.Entry entry) {
        return isSealed(entry, entry.migration().source())
                || isSealed(entry, entry.migration().destination());
    }

    private boolean isSealed(MigrationTable.Entry entry, int groupId) {
        HostedGroup group = groups.get(groupId);
        return group != null
                && group.data()
                                .shards()
                                .views(entry.shard())
                                .source()
                                .ownership()
                                .sealedFor()
                        == entry.migration().migrationId();
    }

    @Override
    public List<ShardLoad> busiest(int limit) {
        return monitor.busiestShards().stream().limit(limit).toList();
    }

    @Override
    public ShardLoad load(int shard) {
        return monitor.loads().all()[shard];
    }

    @Override
    public List<ShardLoad> loads() {
        return List.of(monitor.loads().all());
    }

    @Override
    public Deviation deviation() {
        Plan plan = ShardRebalancePlan.of(
                        table(),
                        cluster.replicas().eligibleOwners(table()),
                        cluster.migrations(),
                        monitor.stats(),
                        monitor.rebalance().limits())
                .plan();
        return new Deviation(plan.replicas().before(), plan.load().before(), plan.loadBound());
    }

    @Override
    public Totals totals() {
        return new Totals(
                monitor.migrations().seals().count(),
                monitor.migrations().seals().sumNs(),
                monitor.migrations().seals().maxNs(),
                monitor.migrations().throttle().bytesPerSecond(),
                monitor.migrations().throttle().pressure().halvings());
    }

    @Override
    public long sentBytes() {
        return monitor.migrations().sentBytes().sum();
    }

    @Override
    public @Nullable Contents contents(int shard) {
        int groupId = table().groupOf(shard);
        for (GroupDigests digests : monitor.digests().get()) {
            ShardContents contents = digests.contents();
            if (digests.groupId() == groupId
                    && contents.index() > 0
                    && groups.members(groupId).size() > 1) {
                return new Contents(contents.digest(shard).rows(), contents.bytes(shard), contents.index());
            }
        }
        return null;
    }

    @Override
    public List<Migration> migrations() {
        List<Migration> result = new ArrayList<>();
        for (MigrationTable.Entry entry : cluster.migrations()) {
            MigrationRecord migration = entry.migration();
            String outcome = switch (migration.state()) {
                case STARTED, READY -> "running";
                case COMMITTED -> "committed";
                case ABORTED -> "aborted";
            };
            result.add(new Migration(
                    migration.migrationId(),
                    entry.shard(),
                    migration.source(),
                    migration.destination(),
                    entry.isFinished() ? "finished" : phase(entry),
                    outcome,
                    stagedBytes(entry),
                    monitor.migrations().seals().lastNs(entry.shard())));
        }
        return result;
    }

    private String phase(MigrationTable.Entry entry) {
        String state = entry.migration().state().name().toLowerCase(Locale.ROOT);
        return entry.migration().state() == MigrationRecord.State.STARTED && isSealed(entry) ? "sealed" : state;
    }

    private long stagedBytes(MigrationTable.Entry entry) {
        HostedGroup destination = groups.get(entry.migration().destination());
        return destination != null ? destination.data().shards().stagedBytes(entry.shard()) : 0;
    }
}
