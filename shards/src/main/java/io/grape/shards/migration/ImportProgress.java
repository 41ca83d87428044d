package io.grape.shards.migration;

/**
 * The state of a copy that the destination writes directly to its collections, where the rows are hidden from reads.
 *
 * @param isPurgePending whether the group has hidden rows to delete
 * @param isIndexing whether the observed replica's indexes are still catching up; not replicated
 * @param receivedCost total {@linkplain MigrationLimits#cost cost} of the rows and deletions received
 */
public record ImportProgress(boolean isPurgePending, boolean isIndexing, long receivedCost) {
    /** The state without such a copy. */
    public static final ImportProgress NONE = new ImportProgress(false, false, 0);

    /** Returns this state with {@link #isIndexing} set. */
    public ImportProgress indexing() {
        return new ImportProgress(isPurgePending, true, receivedCost);
    }
}
