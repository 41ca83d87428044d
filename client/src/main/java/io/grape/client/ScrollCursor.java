package io.grape.client;

import java.util.List;

/**
 * An immutable continuation token for {@link CollectionClient#scrollPage}.
 *
 * <p>A cursor is not tied to a client or a replica, so it can be saved and resumed in another process for as long as
 * its snapshot is available. A scroll consists of passes, each over one snapshot of one Raft group. Applications need
 * not interpret the fields.
 *
 * @param snapshotSequence sequence number of the current pass's snapshot; -1 before its first page
 * @param position log position that a replica must have applied to serve the snapshot; its group id is -1 before the
 *     first page of a pass
 * @param afterIdHigh high 64 bits of the last id returned
 * @param afterIdLow low 64 bits of the last id returned
 * @param completedShards the shards that have been fully read, in the format of {@link java.util.BitSet#toLongArray()}
 * @param currentShards the shards covered by the current pass, in the same format
 */
public record ScrollCursor(
        long snapshotSequence,
        Position position,
        long afterIdHigh,
        long afterIdLow,
        List<Long> completedShards,
        List<Long> currentShards) {
    private static final long NO_SNAPSHOT = -1;

    /** The cursor that starts a new scroll. */
    public static final ScrollCursor START = startOfPass(List.of());

    /** Creates a cursor with unmodifiable copies of the lists. */
    public ScrollCursor {
        completedShards = List.copyOf(completedShards);
        currentShards = List.copyOf(currentShards);
    }

    /** Returns a cursor that starts a new pass and skips the given shards. */
    static ScrollCursor startOfPass(List<Long> completedShards) {
        return new ScrollCursor(NO_SNAPSHOT, new Position(-1, 0), 0, 0, completedShards, List.of());
    }

    /** Returns whether the next page is the first of a pass. */
    public boolean isStart() {
        return snapshotSequence == NO_SNAPSHOT;
    }
}
