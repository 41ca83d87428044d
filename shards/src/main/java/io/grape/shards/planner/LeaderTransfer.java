package io.grape.shards.planner;

/**
 * A planned leadership transfer, which moves no data.
 *
 * @param unit shard or group
 * @param from node id of the current leader
 * @param to node id of the new leader
 */
public record LeaderTransfer(int unit, int from, int to) {}
