package io.grape.simulation.move;

/**
 * The first observation of a shard migration step.
 *
 * @param step the step reached
 * @param isApplied true if a replica applied the step, false if it was only appended to the leader's log
 * @param nodeId node on which the step was observed
 * @param shard the migrating shard
 * @param migrationId per-shard id of the migration
 * @param source source group
 * @param destination destination group
 */
public record MigrationStageEvent(
        MigrationStage step, boolean isApplied, int nodeId, int shard, long migrationId, int source, int destination) {}
