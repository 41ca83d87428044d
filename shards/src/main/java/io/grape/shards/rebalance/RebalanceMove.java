package io.grape.shards.rebalance;

import io.grape.shards.planner.MoveReason;

/**
 * A planned shard migration in a rebalance run.
 *
 * @param shard shard to migrate
 * @param from group that owned the shard at planning time
 * @param to destination group
 * @param reason reason for the move
 * @param bytes shard size, or 0 if not yet measured
 * @param migrationId id that the migration will have; migrations with higher ids are not part of this run
 */
public record RebalanceMove(int shard, int from, int to, MoveReason reason, long bytes, long migrationId) {}
