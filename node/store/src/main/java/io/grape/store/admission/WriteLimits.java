package io.grape.store.admission;

import io.grape.store.capacity.NodeResources;
import io.grape.store.config.NodeLimits;

/**
 * The node-local limits against which writes are validated. They may differ between replicas, so apply never uses them.
 *
 * @param node limits on the size of a request
 * @param maxInFlightBytes maximum size of the commands that are in the log but not yet applied
 * @param heapBytes the maximum heap of the node; followers are assumed to have as much
 * @param resources the free space of the node, and the time that entries record
 */
public record WriteLimits(NodeLimits node, long maxInFlightBytes, long heapBytes, NodeResources resources) {}
