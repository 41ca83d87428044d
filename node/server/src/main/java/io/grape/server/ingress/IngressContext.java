package io.grape.server.ingress;

import io.grape.cluster.metadata.ClusterState;
import io.grape.store.capacity.NodeResources;
import io.grape.store.config.NodeLimits;
import java.util.concurrent.Executor;

/**
 * Limits and services used to handle requests.
 *
 * @param cluster the state of the metadata group
 * @param limits request limits
 * @param maxInFlightBytes maximum size of commands that are appended but not yet applied
 * @param clientExpiryMs idle time after which a client's deduplication state expires
 * @param admission validates the operations of updates, and scans for their points
 * @param resources the clocks, the free space, and the pressure that slows those scans
 */
public record IngressContext(
        ClusterState cluster,
        NodeLimits limits,
        long maxInFlightBytes,
        int clientExpiryMs,
        Executor admission,
        NodeResources resources) {}
