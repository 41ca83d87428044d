package io.grape.store.admission;

import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.config.NodeLimits;
import org.agrona.concurrent.EpochClock;

/**
 * The node-local limits against which writes are validated. They may differ between replicas, so apply never uses them.
 *
 * @param node limits on the size of a request
 * @param maxInFlightBytes maximum size of the commands that are in the log but not yet applied
 * @param disk the free space of the node
 * @param heapBytes the maximum heap of the node; followers are assumed to have as much
 * @param wallClock the time that entries record
 */
public record WriteLimits(
        NodeLimits node, long maxInFlightBytes, DiskSpaceMonitor disk, long heapBytes, EpochClock wallClock) {}
