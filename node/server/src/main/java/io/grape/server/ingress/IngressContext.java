package io.grape.server.ingress;

import io.grape.cluster.monitor.ClusterMonitor;
import io.grape.shards.ShardRouter;
import io.grape.store.config.NodeLimits;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Limits and services used to handle requests.
 *
 * @param limits request limits
 * @param maxInFlightBytes maximum size of commands that are appended but not yet applied
 * @param clientExpiryMs idle time after which a client's deduplication state expires
 * @param changeReaders returns the change feed reader for a group id
 * @param monitorFactory provides the node's monitors, given the metadata group's router
 */
public record IngressContext(
        NodeLimits limits,
        long maxInFlightBytes,
        int clientExpiryMs,
        IntFunction<ChangeReader> changeReaders,
        Function<ShardRouter, ClusterMonitor> monitorFactory) {
    /** Creates a context without change feeds or monitoring. */
    public IngressContext(NodeLimits limits, long maxInFlightBytes, int clientExpiryMs) {
        this(limits, maxInFlightBytes, clientExpiryMs, groupId -> ChangeReader.NONE, ClusterMonitor::none);
    }
}
