package io.grape.server.metrics;

import io.grape.shards.health.ClusterHealth;
import io.grape.shards.health.Health;
import io.grape.shards.health.Problem.Effect;
import io.grape.shards.health.Problem.Kind;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The health of the cluster as this node knows it.
 *
 * @param health supplies the current health; must be thread-safe
 */
public record HealthMetrics(Supplier<Health> health) {
    /** Registers the health metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.labelledGauge(
                "grape_health",
                "1 for the cluster's current health (green, yellow or red), otherwise 0.",
                "status",
                sink -> {
                    ClusterHealth current = health.get().status();
                    for (ClusterHealth status : ClusterHealth.values()) {
                        sink.put(status.label(), status == current ? 1 : 0);
                    }
                });
        registrar.labelledGauge(
                "grape_health_reasons", "Groups in the cluster that are not green, by reason.", "reason", sink -> {
                    Health current = health.get();
                    for (Kind kind : Kind.values()) {
                        if (!kind.has(Effect.ADVICE)) {
                            sink.put(kind.name().toLowerCase(Locale.ROOT), (double) current.groupsWith(kind));
                        }
                    }
                });
        registrar.longGauge(
                "grape_partitioning_advised",
                "1 if the cluster keeps full copies and is outgrowing them, otherwise 0.",
                () -> health.get().advice().isEmpty() ? 0 : 1);
        registrar.longGauge(
                "grape_under_replicated_groups",
                "Groups with a replica that is missing, unreachable or not replicating.",
                () -> health.get().groupsWith(Kind.UNDER_REPLICATED, Kind.UNREACHABLE, Kind.REPLICATION_STALLED));
    }
}
