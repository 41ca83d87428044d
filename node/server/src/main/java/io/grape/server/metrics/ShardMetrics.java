package io.grape.server.metrics;

import io.grape.server.metrics.ShardView.Migration;
import io.grape.server.metrics.ShardView.Part;
import io.grape.shards.ShardTable;
import io.grape.shards.health.ShardHealth;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemNanoClock;

/** Shard, migration and placement metrics. Shard ids are never labels; per-shard load is at {@code /metrics/shards}. */
public final class ShardMetrics {
    private static final double NS_PER_S = 1e9;
    /** The deviation is cached because computing it requires a full rebalance plan. */
    private static final long DEVIATION_AGE_NS = TimeUnit.SECONDS.toNanos(5);

    private final ShardView shards;

    /** @param shards the local view of the shards */
    public ShardMetrics(ShardView shards) {
        this.shards = shards;
    }

    /** Registers the shard metrics. */
    public void register(Registrar registrar) {
        registrar.level(
                "grape_table_epoch",
                "Epoch of the local shard table.",
                () -> shards.table().epoch());
        registrar.gauges("grape_shards", "Shards by health state.", "state", sink -> {
            Map<ShardHealth, Integer> counts = new EnumMap<>(ShardHealth.class);
            ShardTable table = shards.table();
            for (int shard = 0; shard < table.shardCount(); shard++) {
                counts.merge(shards.health(shard), 1, Integer::sum);
            }
            for (ShardHealth health : ShardHealth.values()) {
                sink.put(health.name().toLowerCase(Locale.ROOT), (double) counts.getOrDefault(health, 0));
            }
        });
        registrar.gauges(
                "grape_shards_by_role",
                "Shards by this node's role in the owning group: leader, follower or none.",
                "role",
                sink -> {
                    Map<Part, Integer> counts = new EnumMap<>(Part.class);
                    ShardTable table = shards.table();
                    for (int shard = 0; shard < table.shardCount(); shard++) {
                        counts.merge(shards.part(table.groupOf(shard)), 1, Integer::sum);
                    }
                    for (Part part : Part.values()) {
                        sink.put(part.name().toLowerCase(Locale.ROOT), (double) counts.getOrDefault(part, 0));
                    }
                });
        registrar.gauges(
                "grape_migrations",
                "Locally known shard migrations, by phase if running and by outcome if finished.",
                "phase",
                sink -> {
                    Map<String, Integer> counts = new TreeMap<>();
                    for (Migration migration : shards.migrations()) {
                        boolean runs = migration.outcome().equals("running");
                        counts.merge(runs ? migration.phase() : migration.outcome(), 1, Integer::sum);
                    }
                    counts.forEach((phase, count) -> sink.put(phase, (double) count));
                });
        registrar.level(
                "grape_migration_bytes",
                "Bytes copied by locally known shard migrations.",
                () -> shards.migrations().stream().mapToLong(Migration::bytes).sum());
        registerHandoffs(registrar);
        registerBalance(registrar);
        registerPlaces(registrar);
    }

    private void registerPlaces(Registrar registrar) {
        registrar.gauges(
                "grape_group_phases",
                "Data groups by lifecycle phase: forming, serving, retiring, parked or lost.",
                "phase",
                sink -> shards.places().phases().forEach((phase, count) -> sink.put(phase, (double) count)));
        registrar.level(
                "grape_groups_moving",
                "Data groups whose replicas have not reached their target placement.",
                () -> shards.places().moving());
        registrar.level(
                "grape_nodes_draining",
                "Nodes that are being drained.",
                () -> shards.places().draining());
    }

    private void registerHandoffs(Registrar registrar) {
        registrar.counter(
                "grape_migration_sent_bytes_total",
                "Row bytes sent by this node in shard migrations.",
                shards::sentBytes);
        registrar.gauge(
                "grape_migration_max_sealed_seconds",
                "Longest observed time for which a migration blocked writes to a shard.",
                () -> (double) shards.totals().maxSealedNs() / NS_PER_S);
        registrar.counter(
                "grape_migration_seals_total",
                "Completed write freezes (seals), whether the migration committed or aborted.",
                () -> shards.totals().seals());
        registrar.gauge(
                "grape_migration_sealed_seconds_sum",
                "Total time for which migrations blocked writes, summed across shards.",
                () -> (double) shards.totals().sealedNs() / NS_PER_S);
        registrar.gauge(
                "grape_migration_rate_bytes",
                "Migration rate limit in bytes per second in each direction; reduced when client latency rises.",
                () -> shards.totals().throttle());
        registrar.counter(
                "grape_migration_rate_halvings_total",
                "Times the migration rate limit was halved because p99 latency exceeded 1.5 times its baseline.",
                () -> shards.totals().halvings());
    }

    private void registerBalance(Registrar registrar) {
        Recent<ShardView.Deviation> deviation =
                new Recent<>(shards::deviation, DEVIATION_AGE_NS, SystemNanoClock.INSTANCE);
        registrar.level(
                "grape_under_replicated_groups",
                "Groups with an unreachable member, among the peers that this node monitors.",
                shards::underReplicated);
        registrar.gauges(
                "grape_distribution_deviation",
                "Relative deviation of groups from their target share of shards (count), and of the" + " busiest group from its share of load (load); 0.1 means 10%.",
                "dimension",
                sink -> {
                    sink.put("count", deviation.get().count());
                    sink.put("load", deviation.get().load());
                });
        registrar.gauge(
                "grape_distribution_load_bound",
                "Lower bound on the load deviation of any shard placement.",
                () -> deviation.get().loadBound());
        registrar.counter(
                "grape_digests_compared_total",
                "Local shard digests compared with the leader's at the same log index.",
                () -> shards.totals().digestsCompared());
        registrar.counter(
                "grape_digest_mismatches_total",
                "Shard digests that differed from the leader's, which indicates corruption on either replica.",
                () -> shards.totals().digestMismatches());
    }
}
