package io.grape.node.digest;

/**
 * How many rows of each shard a group's stores held at one moment. Thread: that of the census, which uses the arrays again.
 *
 * @param walk    number of the walk that counted them, from 1
 * @param live    by shard: rows of points
 * @param deleted by shard: rows whose points were deleted or replaced, and which still take room
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RowCounts(long walk, long[] live, long[] deleted) {
    /** Nothing was counted yet. */
    public static final RowCounts NONE = new RowCounts(0, new long[0], new long[0]);

    /** Returns whether anything was counted. */
    public boolean isKnown() {
        return live.length > 0;
    }

    /** Returns the rows of a shard's points; 0 while nothing was counted. */
    public long live(int shard) {
        return isKnown() ? live[shard] : 0;
    }

    /** Returns the rows of a shard's deleted or replaced points; 0 while nothing was counted. */
    public long deleted(int shard) {
        return isKnown() ? deleted[shard] : 0;
    }
}
