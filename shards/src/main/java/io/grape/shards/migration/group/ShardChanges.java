package io.grape.shards.migration.group;

import java.util.List;

/**
 * The points of an outgoing shard that changed after a log index. A point may be in both parts.
 *
 * @param recent the changes that were on the heap
 * @param spillId identifies the {@linkplain StagingArea#spill spilled} changes, which the reader must filter by index;
 *     or {@link #NO_SPILL}
 */
public record ShardChanges(List<Change> recent, int spillId) {
    /** The spill id of an export that has all its changes on the heap. */
    public static final int NO_SPILL = 0;

    /** An upsert or deletion by the log entry at {@code index}. Look the point up to determine which. */
    public record Change(int collectionId, long idHigh, long idLow, long index) {}
}
