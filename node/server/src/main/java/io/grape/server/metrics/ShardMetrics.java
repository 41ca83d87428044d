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

/** The shard table and hand-offs, as this node knows them. No shard is a label: see {@code /metrics/shards}. */
public final class ShardMetrics {
    private static final double NS_PER_S = 1e9;
    /** To know it, a whole plan is made. */
    private static final long DEVIATION_AGE_NS = TimeUnit.SECONDS.toNanos(5);

    private final ShardView shards;

    /**
     * @param shards as known here
     */
    public ShardMetrics(ShardView shards) {
        this.shards = shards;
    }

    /** Adds the metrics of shards to a registry. */
    public void register(Registrar registrar) {
        registrar.level(
                "grape_table_epoch",
                "Epoch of the newest shard table known here.",
                () -> shards.table().epoch());
        registrar.gauges("grape_shards", "Shards of the table by health.", "state", sink -> {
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
                "Shards of the table by what this node is in the group that owns them: leader, follower or none.",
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
                "Hand-offs that this node knows of, by phase; closed ones by outcome.",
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
                "Bytes copied by the hand-offs that this node knows of.",
                () -> shards.migrations().stream().mapToLong(Migration::bytes).sum());
        registerHandoffs(registrar);
        registerBalance(registrar);
        registerPlaces(registrar);
    }

    private void registerPlaces(Registrar registrar) {
        registrar.gauges(
                "grape_group_phases",
                "Data groups by how far they are: forming, serving, retiring, parked or lost.",
                "phase",
                sink -> shards.places().phases().forEach((phase, count) -> sink.put(phase, (double) count)));
        registrar.level(
                "grape_groups_moving",
                "Data groups whose replicas do not stand where they should yet.",
                () -> shards.places().moving());
        registrar.level(
                "grape_nodes_draining",
                "Nodes whose replicas go elsewhere.",
                () -> shards.places().draining());
    }

    private void registerHandoffs(Registrar registrar) {
        registrar.counter(
                "grape_migration_sent_bytes_total",
                "Bytes of rows that this node has sent to the new owners of shards.",
                shards::sentBytes);
        registrar.gauge(
                "grape_migration_max_sealed_seconds",
                "Longest time that writes to a shard waited for a hand-off, as this node saw it.",
                () -> (double) shards.totals().maxSealedNs() / NS_PER_S);
        registrar.counter(
                "grape_migration_seals_total",
                "Shards that were sealed and went on, at their new owner or at the old one.",
                () -> shards.totals().seals());
        registrar.gauge(
                "grape_migration_sealed_seconds_sum",
                "Time that writes to all of them waited, in sum.",
                () -> (double) shards.totals().sealedNs() / NS_PER_S);
        registrar.gauge(
                "grape_migration_rate_bytes",
                "Bytes of shards a second that this node may send, and take: less while clients wait longer than usual.",
                () -> shards.totals().throttle());
        registrar.counter(
                "grape_migration_rate_halvings_total",
                "How often that rate was halved because the p99 of requests was above 1.5 times its baseline.",
                () -> shards.totals().halvings());
    }

    private void registerBalance(Registrar registrar) {
        Recent<ShardView.Deviation> deviation =
                new Recent<>(shards::deviation, DEVIATION_AGE_NS, SystemNanoClock.INSTANCE);
        registrar.level(
                "grape_under_replicated_groups",
                "Groups with a member that is not heard, as far as this node should hear it.",
                shards::underReplicated);
        registrar.gauges(
                "grape_distribution_deviation",
                "How far groups are from their shares of shards (count), and the busiest above its share (load); 0.1 is 10 %.",
                "dimension",
                sink -> {
                    sink.put("count", deviation.get().count());
                    sink.put("load", deviation.get().load());
                });
        registrar.gauge(
                "grape_distribution_load_bound",
                "The load deviation that no placement of shards goes below.",
                () -> deviation.get().loadBound());
        registrar.counter(
                "grape_digests_compared_total",
                "Shards of replicas on this node that were compared with the leader's at the same entry.",
                () -> shards.totals().digestsCompared());
        registrar.counter(
                "grape_digest_mismatches_total",
                "Of them, those whose rows were not the leader's: data is damaged, here or there.",
                () -> shards.totals().digestMismatches());
    }
}
