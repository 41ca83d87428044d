package io.grape.simulation.move;

/**
 * The first observation of a replica move stage.
 *
 * @param stage the stage reached
 * @param isApplied true if a replica applied the stage, false if it was only appended or has no log entry
 * @param nodeId node on which the stage was observed
 * @param groupId affected group; 0 for a node drain
 * @param from source node, or -1
 * @param to target node, or -1
 */
public record ReplicaEvent(ReplicaStage stage, boolean isApplied, int nodeId, int groupId, int from, int to) {}
