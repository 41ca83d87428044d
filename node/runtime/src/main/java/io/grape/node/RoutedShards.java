package io.grape.node;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.ReplicaView;
import io.grape.cluster.monitor.Upkeep;
import io.grape.server.metrics.ShardView;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.ShardHealth;
import io.grape.shards.load.ShardLoad;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.planner.Plan;
import io.grape.shards.rebalance.GroupPlan;
import io.grape.shards.replicas.GroupPhase;
import io.grape.store.digest.GroupDigests;
import io.grape.store.digest.ShardContents;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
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
record RoutedShards(HostedGroups groups, ClusterState cluster, Upkeep upkeep) implements ShardView {
    @Override
    public ShardTable table() {
        return groups.router().table();
    }

    @Override
    public ShardHealth health(int shard) {
        ShardTable table = table();
        int groupId = table.groupOf(shard);
        ShardHealth worst = ofGroup(table, groupId).worse(ofMigration(shard));
        return upkeep.isDamaged(groupId, shard) ? ShardHealth.CORRUPT : worst;
    }

    @Override
    public Part part(int groupId) {
        HostedGroup group = groups.get(groupId);
        if (group == null || (!groups.serves(groupId) && !group.status().isLeader())) {
            return Part.NONE;
        }
        return group.status().isLeader() ? Part.LEADER : Part.FOLLOWER;
    }

    @Override
    public Places places() {
        ReplicaView view = cluster.replicas();
        Map<String, Integer> phases = new TreeMap<>();
        for (GroupPhase phase : GroupPhase.values()) {
            phases.put(phase.name().toLowerCase(Locale.ROOT), 0);
        }
        view.groups().forEach(group -> phases.merge(group.phase().name().toLowerCase(Locale.ROOT), 1, Integer::sum));
        int moving = (int) view.groups().stream()
                .filter(group -> group.isReported() && !group.isSettled())
                .count();
        return new Places(phases, moving, view.drains().size());
    }

    private ShardHealth ofGroup(ShardTable table, int groupId) {
        HostedGroup owner = groups.get(groupId);
        boolean isLed = owner == null || owner.status().leaderNodeId() >= 0;
        ShardHealth health = isLed ? ShardHealth.OK : ShardHealth.UNAVAILABLE;
        if (upkeep.peers().suspected().isEmpty()) {
            return health;
        }
        for (ShardGroup group : table.groups()) {
            if (group.groupId() == groupId && !upkeep.hasMajority(group)) {
                return ShardHealth.UNAVAILABLE;
            }
            if (group.groupId() == groupId
                    && group.members().stream().anyMatch(upkeep.peers().suspected()::contains)) {
                health = health.worse(ShardHealth.DEGRADED);
            }
        }
        return health;
    }

    private ShardHealth ofMigration(int shard) {
        for (MigrationTable.Entry entry : cluster.liveMigrations()) {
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
                && group.state().commands() instanceof OwnedShards shards
                && shards.views(entry.shard()).source().holding().sealedFor()
                        == entry.migration().migrationId();
    }

    @Override
    public List<ShardLoad> busiest(int most) {
        return upkeep.busiest().stream().limit(most).toList();
    }

    @Override
    public ShardLoad load(int shard) {
        return upkeep.loads().all()[shard];
    }

    @Override
    public int underReplicated() {
        return upkeep.degraded();
    }

    @Override
    public Deviation deviation() {
        Plan plan = GroupPlan.of(
                        table(),
                        cluster.replicas().owners(table()),
                        cluster.migrations(),
                        upkeep.stats(),
                        upkeep.rebalance().limits())
                .plan();
        return new Deviation(plan.replicas().before(), plan.load().before(), plan.loadBound());
    }

    @Override
    public Totals totals() {
        return new Totals(
                upkeep.handoffs().seals().count(),
                upkeep.handoffs().seals().sumNs(),
                upkeep.handoffs().seals().maxNs(),
                upkeep.handoffs().throttle().bytesPerS(),
                upkeep.handoffs().throttle().halvings(),
                upkeep.digestsCompared(),
                upkeep.digestMismatches());
    }

    @Override
    public long sentBytes() {
        return upkeep.handoffs().sentBytes().sum();
    }

    @Override
    public @Nullable Contents contents(int shard) {
        int groupId = table().groupOf(shard);
        for (GroupDigests digests : upkeep.digests()) {
            ShardContents contents = digests.contents();
            if (digests.groupId() == groupId && contents.index() > 0) {
                return new Contents(contents.digest(shard).rows(), contents.bytes(shard), contents.index());
            }
        }
        return null;
    }

    @Override
    public List<Migration> migrations() {
        List<Migration> known = new ArrayList<>();
        for (MigrationTable.Entry entry : cluster.migrations()) {
            MigrationRecord migration = entry.migration();
            String outcome = switch (migration.state()) {
                case STARTED, READY -> "running";
                case COMMITTED -> "committed";
                case ABORTED -> "aborted";
            };
            known.add(new Migration(
                    migration.migrationId(),
                    entry.shard(),
                    migration.source(),
                    migration.destination(),
                    entry.isFinished() ? "finished" : phase(entry),
                    outcome,
                    stagedBytes(entry),
                    upkeep.handoffs().seals().lastNs(entry.shard())));
        }
        return known;
    }

    private String phase(MigrationTable.Entry entry) {
        String state = entry.migration().state().name().toLowerCase(Locale.ROOT);
        return entry.migration().state() == MigrationRecord.State.STARTED && isSealed(entry) ? "sealed" : state;
    }

    private long stagedBytes(MigrationTable.Entry entry) {
        HostedGroup destination = groups.get(entry.migration().destination());
        return destination != null && destination.state().commands() instanceof OwnedShards owned
                ? owned.stagedBytes(entry.shard())
                : 0;
    }
}
