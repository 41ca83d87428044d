package io.grape.shards.replicas;

/**
 * A request to move all replicas off a node.
 *
 * @param nodeId node to drain
 * @param targetNodeId node that receives the replicas, or {@link ReplicaMove#NO_NODE} to let the planner choose
 * @param isAutomatic whether the drain started because the node was unreachable; if so, it ends when the node
 *     recovers
 */
public record Drain(int nodeId, int targetNodeId, boolean isAutomatic) {}
