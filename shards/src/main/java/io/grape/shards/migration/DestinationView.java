package io.grape.shards.migration;

/**
 * The destination group's durable state for a shard, as seen by the migration coordinator.
 *
 * @param ownership ownership and staging state
 * @param rounds completed copy rounds, except those with less than three quarters of the previous round's rows
 * @param lastRoundRows rows and deletions in the last completed round
 * @param verification result of comparing the copy with the sealed source
 * @param progress state of the imported rows
 */
public record DestinationView(
        ShardOwnershipState ownership,
        int rounds,
        long lastRoundRows,
        Verification verification,
        ImportProgress progress) {
    /** Creates the view of a destination that has no rows in place. */
    public DestinationView(ShardOwnershipState ownership, int rounds, long lastRoundRows, Verification verification) {
        this(ownership, rounds, lastRoundRows, verification, ImportProgress.NONE);
    }

    /** Result of comparing the staged copy with the sealed source. */
    public enum Verification {
        /** The copy has not been verified yet. */
        PENDING,
        /** The index, row count and digest match the sealed source. */
        EQUAL,
        /** The copy differs from the source and must never be served. */
        DIFFERENT
    }
}
