package io.grape.server.metrics;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.monitor.ClusterClock;
import io.grape.cluster.monitor.SlowNodeDetector;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * How the nodes of the cluster differ in speed and in time.
 *
 * @param slowNodes knows the slow nodes
 * @param clock knows the clocks of the peers
 * @param members supplies the nodes of the cluster; must be thread-safe
 */
public record PeerMetrics(SlowNodeDetector slowNodes, ClusterClock clock, Supplier<List<MemberConfig>> members) {
    /** Registers the metrics. */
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
    }
}
