package io.grape.server.ingress;

import io.grape.cluster.metadata.ClusterState;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.config.NodeLimits;
import java.util.concurrent.Executor;
import org.agrona.concurrent.EpochClock;

/**
 * Limits and services used to handle requests.
 *
 * @param cluster the state of the metadata group
 * @param limits request limits
 * @param maxInFlightBytes maximum size of commands that are appended but not yet applied
 * @param clientExpiryMs idle time after which a client's deduplication state expires
 * @param admission validates the operations of updates, and scans for their points
 * @param pressure slows those scans
 * @param disk the free space of the node
 * @param wallClock the time that entries record
 */
public record IngressContext(
        ClusterState cluster,
        NodeLimits limits,
        long maxInFlightBytes,
        int clientExpiryMs,

        Executor admission,
        ClientPressure pressure,
        DiskSpaceMonitor disk,
        EpochClock wallClock) {}
