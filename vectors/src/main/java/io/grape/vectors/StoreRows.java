package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.RowDistance;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.RowTable;
import io.grape.vectors.segment.Segment;

/** The rows of a store by number, across segments, as the graph wants them. Any thread that is pinned. */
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
        this.metric = config.shape().metric();
    }

    /** Rows a segment holds. */
    @HotPath
    int capacity() {
        return capacity;
    }

    /** Segment of a row; a shift where segments are as long as usual, because a division costs as much as a distance. */
    @HotPath
    int segment(int row) {
        return shift == NO_SHIFT ? row / capacity : row >>> shift;
    }

    /** Place of a row within its segment. */
    @HotPath
    int ordinal(int row) {
        return shift == NO_SHIFT ? row % capacity : row & (capacity - 1);
    }

    /** Number of a row by its place. */
    @HotPath
    int row(int segment, int ordinal) {
        return segment * capacity + ordinal;
    }

    /** Segments as of now; the array is never changed. */
    @HotPath
    Segment[] segments() {
        return rows.segmentsAcquire();
    }

    @HotPath
    private Segment of(int row) {
        return rows.segmentsAcquire()[segment(row)];
    }

    @Override
    public long rowCount() {
        return rows.rowCount();
    }

    /** A segment, and as much payload. */
    @Override
    public long nextFileBytes() {
        return rows.newFileBytes(capacity, rows.segmentBytes());
    }

    @HotPath
    @Override
    public long address(int row) {
        return of(row).vectorAddress(ordinal(row));
    }

    @HotPath
    @Override
    public long touch(int row) {
        return of(row).touch(ordinal(row));
    }

    @HotPath
    @Override
    public float scale(int row) {
        if (metric == Metric.COSINE) {
            return of(row).inverseNorm(ordinal(row));
        }
        return areInverted() ? RowDistance.inverting(address(row), strideBytes) : 1;
    }

    @HotPath
    @Override
    public boolean areInverted() {
        return metric == Metric.DOT;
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
        return of(row).visibleAt(ordinal(row), sequence);
    }

    @Override
    public long endedAt(int row) {
        long deletedAt = of(row).deletedAtAcquire(ordinal(row));
        return deletedAt == 0 ? NOW : deletedAt;
    }

    @HotPath
    @Override
    public long createdAt(int row) {
        return of(row).createdAt(ordinal(row));
    }

    @Override
    public long fingerprint(int row) {
        Segment segment = of(row);
        return RowHash.of(segment, ordinal(row)) ^ segment.createdAt(ordinal(row));
    }
}
