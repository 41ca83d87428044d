package io.grape.vectors.kernel;

import java.lang.foreign.MemorySegment;

/**
 * Scores a query against consecutive float32 rows.
 *
 * <p>{@code query} holds {@code strideBytes} bytes from offset 0, and row {@code i} starts at {@code rowsOffset + i *
 * strideBytes}. {@code rowCount} must be a multiple of {@link #ROWS_PER_ITERATION}. Scores are written to
 * {@code out[0..rowCount)}. Both segments must be off-heap, as heap segments are about twice as slow.
 */
public interface DistanceKernel {
    /** Rows are aligned and zero-padded to a multiple of this size. */
    int ROW_ALIGNMENT_BYTES = 64;

    /** Number of rows scored per loop iteration, so that their horizontal sums overlap. */
    int ROWS_PER_ITERATION = 4;

    /** Computes the dot product of the query with each row. */
    void dot(MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out);

    /** Computes the squared Euclidean distance from the query to each row. */
    void squaredDistance(
            MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out);

    /** Returns the dot product with one row. The result is bit-identical to that of the bulk method. */
    float dot(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes);

    /** Returns the squared Euclidean distance to one row. The result is bit-identical to that of the bulk method. */
    float squaredDistance(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes);

    /** Returns the Manhattan distance to one row. */
    float manhattanDistance(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes);

    /** Returns the padded row size for the given dimension. */
    static int strideBytes(int dimension) {
        int bytes = dimension * Float.BYTES;
        return (bytes + ROW_ALIGNMENT_BYTES - 1) & -ROW_ALIGNMENT_BYTES;
    }
}
