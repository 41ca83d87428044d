package io.grape.shards.migration;

/**
 * The destination group's durable state for a shard, as seen by the migration coordinator.
 *
 * @param holding ownership and staging state
 * @param rounds number of copy rounds whose end marker has been applied
 * @param lastRoundRows rows and deletions in the last completed round
 * @param check result of comparing the copy with the sealed source
 */
public record DestinationView(ShardHolding holding, int rounds, long lastRoundRows, Check check) {
    /** Result of comparing the staged copy with the sealed source. */
    public enum Check {
        /** The copy has not been verified yet. */
        PENDING,
        /** The index, row count and digest match the sealed source. */
        EQUAL,
        /** The copy differs from the source and must never be served. */
        DIFFERENT
    }
}
