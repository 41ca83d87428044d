package io.grape.server.ingress;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.monitor.ClusterMonitor;
import io.grape.shards.ShardRouter;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.config.NodeLimits;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Limits and services used to handle requests.
 *
 * @param cluster the state of the metadata group
 * @param limits request limits
 * @param maxInFlightBytes maximum size of commands that are appended but not yet applied
 * @param clientExpiryMs idle time after which a client's deduplication state expires
 * @param monitorFactory provides the node's monitors, given the metadata group's router
 * @param admission validates the operations of updates
 * @param disk the free space of the node
 */
public record IngressContext(
        ClusterState cluster,
        NodeLimits limits,
        long maxInFlightBytes,
        int clientExpiryMs,

        Function<ShardRouter, ClusterMonitor> monitorFactory,
        Executor admission,
        DiskSpaceMonitor disk) {
    /** Creates a context without monitoring, which validates updates on the calling thread. */
    public IngressContext(ClusterState cluster, NodeLimits limits, long maxInFlightBytes, int clientExpiryMs) {
        this(
                cluster,
                limits,
                maxInFlightBytes,
                clientExpiryMs,
                ClusterMonitor::none,
                Runnable::run,
                DiskSpaceMonitor.UNLIMITED);
    }
}
