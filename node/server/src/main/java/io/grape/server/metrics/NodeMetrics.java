package io.grape.server.metrics;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Node identity, readiness and memory metrics.
 *
 * @param nodeId local node id
 * @param version Grape version
 * @param isReady whether the node is ready to serve requests
 */
public record NodeMetrics(int nodeId, String version, BooleanSupplier isReady) {
    /** Registers the node metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.info(
                "grape_node_info",
                "Always 1; the labels give the node id and Grape version.",
                List.of("node", "version"),
                Integer.toString(nodeId),
                version);
        registrar.gauge(
                "grape_ready",
                "1 if /readyz reports the node as ready, otherwise 0.",
                () -> isReady.getAsBoolean() ? 1 : 0);
        registrar.gauge(
                "grape_memory_available_bytes",
                "Free memory and reclaimable file cache, within any cgroup limit. NaN except on Linux.",
                () -> AvailableMemory.bytes(Path.of("/")));
    }
}
