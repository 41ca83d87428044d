package io.grape.store.request;

/**
 * The result of an {@code Update}. A point counts once for each operation that applied to it.
 *
 * @param changed points written or deleted, including the inserted and replaced ones
 * @param inserted upserted points that did not exist
 * @param replaced upserted points that existed
 */
public record UpdateCounts(int changed, int inserted, int replaced) {
    /** Restores the counts from a {@code DeduplicationWindow}. */
    public static UpdateCounts of(int changed, long detail) {
        return new UpdateCounts(changed, (int) (detail >>> Integer.SIZE), (int) detail);
    }

    /** Returns the inserted and replaced counts as one value for a {@code DeduplicationWindow}. */
    public long detail() {
        return ((long) inserted << Integer.SIZE) | replaced;
    }
}
