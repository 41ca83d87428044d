package io.grape.shards.planner;

/**
 * A planned replica move.
 *
 * @param unit shard or group
 * @param from source node id, or {@link io.grape.shards.table.Placement#VACANT} when a replica is added
 * @param to destination node id
 * @param bytes amount of data to transfer
 * @param reason reason for the move
 */
public record Move(int unit, int from, int to, long bytes, MoveReason reason) {}
