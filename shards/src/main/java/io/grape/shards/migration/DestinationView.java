package io.grape.shards.migration;

import java.util.List;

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
    /** Result of comparing the staged copy with the sealed source. */
    public enum Verification {
        /** The copy has not been verified yet. */
        PENDING,
        /** The index, row count and digest match the sealed source. */
        EQUAL,
        /** The copy differs from the source and must never be served. */
        DIFFERENT;

        /** The constants in the order of their codes in serialized state. */
        public static final List<Verification> BY_CODE = List.of(PENDING, EQUAL, DIFFERENT);
    }
}
