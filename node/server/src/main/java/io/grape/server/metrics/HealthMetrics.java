package io.grape.server.metrics;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.ClusterClock;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.shards.health.ClusterHealth;
import io.grape.shards.health.Health;
import io.grape.shards.health.Problem.Effect;
import io.grape.shards.health.Problem.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The health of the cluster as this node knows it.
 * @param health supplies the current health; must be thread-safe
 * @param slowNodes knows the slow nodes
 * @param clock knows the clocks of the peers
 * @param members supplies the nodes of the cluster; must be thread-safe
 */
public record HealthMetrics(
        Supplier<Health> health, SlowNodeDetector slowNodes, ClusterClock clock, Supplier<List<MemberConfig>> members) {
    /** Registers the health metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.labelledGauge(
                "grape_node_slow",
                "1 for a node, which may be this one, that avoids leading because it is much slower than its peers.",
                "peer",
                sink -> {
                    Set<Integer> slow = slowNodes.slowNodes();
                    for (MemberConfig member : members.get()) {
                        sink.put(Integer.toString(member.nodeId()), slow.contains(member.nodeId()) ? 1 : 0);
                    }
                });
        registrar.labelledGauge(
                "grape_clock_offset_seconds",
                "A peer's wall clock minus this node's. A node without peers lists itself, with the time that it expected.",
                "peer",
                sink -> clock.offsetsMs()
                        .forEach((nodeId, offsetMs) -> sink.put(nodeId.toString(), offsetMs / 1000.0)));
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
