package io.grape.server.metrics;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Who the node is and whether it is ready.
 *
 * @param nodeId  this node
 * @param version of Grape
 * @param isReady whether it may be sent requests
 */
public record NodeMetrics(int nodeId, String version, BooleanSupplier isReady) {
    /** Adds these metrics to a registry. */
    public void register(Registrar registrar) {
        registrar.info(
                "grape_node_info",
                "1, with the node's number and the version of Grape.",
                List.of("node", "version"),
                Integer.toString(nodeId),
                version);
        registrar.gauge(
                "grape_ready",
                "1 if the node may be sent requests, as /readyz says, else 0.",
                () -> isReady.getAsBoolean() ? 1 : 0);
    }
}
