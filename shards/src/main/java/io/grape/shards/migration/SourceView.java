package io.grape.shards.migration;

/**
 * The source group's durable state for a shard, as seen by the migration coordinator.
 *
 * @param holding ownership, export and seal state
 * @param isOverfull whether the change set exceeded its limit, in which case the export cannot complete
 * @param sealed digest of the shard's rows at the seal; valid only while sealed
 * @param awaitsPurge whether the shard has been released but its rows are not yet deleted
 */
public record SourceView(ShardHolding holding, boolean isOverfull, ContentDigest sealed, boolean awaitsPurge) {}
