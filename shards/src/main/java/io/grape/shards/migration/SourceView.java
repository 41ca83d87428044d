package io.grape.shards.migration;

/**
 * The source group's durable state for a shard, as seen by the migration coordinator.
 *
 * @param ownership ownership, export and seal state
 * @param sealedDigest digest of the shard's rows at the seal; valid only while sealed
 * @param isPurgePending whether the shard has been released but its rows are not yet deleted
 */
public record SourceView(ShardOwnershipState ownership, ContentDigest sealedDigest, boolean isPurgePending) {}
