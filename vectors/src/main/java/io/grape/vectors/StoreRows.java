package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.Segment;

/**
 * Gives the graph access to the rows of a store by store-wide row number. May be used by any thread that holds a
 * reader pin.
 */
final class StoreRows implements RowVectors {
    private static final int NO_SHIFT = -1;

    private final RowTable rows;
    private final int capacity;
    private final int shift;
    private final int strideBytes;
    private final Metric metric;

    StoreRows(RowTable rows, PointStoreConfig config) {
        this.rows = rows;
        this.capacity = config.segmentRows();
        this.shift = Integer.bitCount(capacity) == 1 ? Integer.numberOfTrailingZeros(capacity) : NO_SHIFT;
        this.strideBytes = config.layout().strideBytes();
        this.metric = config.params().metric();
    }

    /** Returns the number of rows per segment. */
    @HotPath
    int capacity() {
        return capacity;
    }

    /**
     * Returns the segment index of a row. Uses a shift for power-of-two segment sizes, because a division costs as
     * much as a distance computation.
     */
    @HotPath
    int segment(int row) {
        return shift == NO_SHIFT ? row / capacity : row >>> shift;
    }

    /** Returns the ordinal of a row within its segment. */
    @HotPath
    int ordinal(int row) {
        return shift == NO_SHIFT ? row % capacity : row & (capacity - 1);
    }

    /** Returns the store-wide row number for a segment index and ordinal. */
    @HotPath
    int row(int segment, int ordinal) {
        return segment * capacity + ordinal;
    }

    /** Returns the current segments. The array is never modified. */
    @HotPath
    Segment[] segments() {
        return rows.segmentsAcquire();
    }

    @HotPath
    private Segment segmentFor(int row) {
        return rows.segmentsAcquire()[segment(row)];
    }

    @Override
    public long rowCount() {
        return rows.rowCount();
    }

    /** Returns the size of one more segment plus an equal amount of payload. */
    @Override
    public long nextFileBytes() {
        return rows.newFileBytes(capacity, rows.segmentBytes());
    }

    @HotPath
    @Override
    public long address(int row) {
        return segmentFor(row).vectorAddress(ordinal(row));
    }

    @HotPath
    @Override
    public long prefetch(int row) {
        return segmentFor(row).prefetch(ordinal(row));
    }

    @HotPath
    @Override
    public float scale(int row) {
        if (metric == Metric.COSINE) {
            return segmentFor(row).inverseNorm(ordinal(row));
        }
        return 1;
    }

    @HotPath
    @Override
    public Metric metric() {
        return metric;
    }

    @Override
    public int strideBytes() {
        return strideBytes;
    }

    @Override
    public long sequence() {
        return rows.publishedAcquire();
    }

    @HotPath
    @Override
    public boolean isLiveAt(int row, long sequence) {
        return segmentFor(row).visibleAt(ordinal(row), sequence);
    }

    @Override
    public long deletedAt(int row) {
        long deletedAt = segmentFor(row).deletedAtAcquire(ordinal(row));
        return deletedAt == 0 ? LATEST : deletedAt;
    }

    @HotPath
    @Override
    public long createdAt(int row) {
        return segmentFor(row).createdAt(ordinal(row));
    }

    @Override
    public long fingerprint(int row) {
        Segment segment = segmentFor(row);
        return RowHash.of(segment, ordinal(row)) ^ segment.createdAt(ordinal(row));
    }
}
