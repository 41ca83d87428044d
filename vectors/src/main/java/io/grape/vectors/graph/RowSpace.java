package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Metric;
import java.lang.foreign.MemorySegment;

/**
 * The metric space in which the graph is built. Each row is the point {@code scale * vector}.
 *
 * <p>Distances are squared Euclidean, except under the Manhattan metric. Cosine rows have unit length. Dot product
 * rows are inverted in the unit sphere, which brings large-norm vectors, the likely results, close together (Zhou, Tan,
 * Xu and Li, "Moebius transformation for fast inner product search on graph", NeurIPS 2019).
 *
 * <p>Not thread-safe. The caller must hold a reader pin.
 */
final class RowSpace {
    private static final int DECODER_CACHE_BYTES = 1 << 18;

    /** Maximum rounding error in the squared norm of a float16 unit vector. */
    private static final float UNIT_TOLERANCE = 0.002f;

    /** Smallest squared norm for which the inverted vector can be squared without overflow. */
    private static final float MIN_SQUARED_NORM = 1e-36f;

    private final RowVectors rows;
    private final Metric metric;
    private final boolean scaled;
    private final int floatBytes;
    private final RowDecoder left;
    private final RowDecoder right;

    RowSpace(RowVectors rows) {
        this.rows = rows;
        this.metric = rows.metric();
        this.scaled = metric == Metric.DOT || (metric == Metric.COSINE && rows.elementBytes() == Byte.BYTES);
        this.floatBytes = rows.strideBytes() / rows.elementBytes() * Float.BYTES;
        this.left = new RowDecoder(rows, 0);
        this.right = new RowDecoder(rows, DECODER_CACHE_BYTES);
    }

    /** Returns the size of a padded vector as float32. */
    int floatBytes() {
        return floatBytes;
    }

    @HotPath
    float scale(int row) {
        if (!scaled) {
            return 1;
        }
        long vector = right.decode(rows.address(row));
        float squaredNorm = Kernels.dot(vector, vector, floatBytes);
        float inverseSquaredNorm = squaredNorm < MIN_SQUARED_NORM ? 0 : 1 / squaredNorm;
        return metric == Metric.DOT ? inverseSquaredNorm : (float) Math.sqrt(inverseSquaredNorm);
    }

    @HotPath
    float distance(int a, int b) {
        return distance(rows.address(a), scale(a), rows.address(b), scale(b));
    }

    /** Returns the distance between two rows whose addresses and scales are already known. */
    @HotPath
    float distance(long a, float aScale, long b, float bScale) {
        return distanceFrom(left.decode(a), aScale, b, bScale);
    }

    /** Returns the distance from a padded float32 vector to a row. */
    @HotPath
    float distanceFrom(long vector, float vectorScale, long row, float rowScale) {
        long other = right.decode(row);
        if (metric == Metric.MANHATTAN) {
            return Kernels.manhattanDistance(vector, other, floatBytes);
        }
        float distance = Kernels.squaredDistance(vector, vectorScale, other, rowScale, floatBytes);
        // A zero vector is at distance 1 from all unit vectors, but its cosine of 0 corresponds to distance 2.
        return metric == Metric.COSINE && Math.abs(distance - 1) < UNIT_TOLERANCE && (isZero(vector) || isZero(other))
                ? 2
                : distance;
    }

    /** Returns the dot product of a padded float32 vector and an unscaled row. */
    @HotPath
    float dot(long vector, long row) {
        return Kernels.dot(vector, right.decode(row), floatBytes);
    }

    /** Returns what {@link #distanceFrom} adds to the row's squared Euclidean distances. */
    @HotPath
    float distanceOffset(int row) {
        return metric == Metric.COSINE && isZero(right.decode(rows.address(row))) ? 1 : 0;
    }

    @HotPath
    private boolean isZero(long vector) {
        return Kernels.dot(vector, vector, floatBytes) == 0;
    }

    /** Copies a row's point into an array that is no longer than the padded vector. */
    @HotPath
    void copy(int row, float[] dest) {
        copy(row, scale(row), dest);
    }

    /** Like {@link #copy(int, float[])}, but does not invert a dot product row. */
    void copyScored(int row, float[] dest) {
        copy(row, metric == Metric.DOT ? 1 : scale(row), dest);
    }

    @HotPath
    private void copy(int row, float scale, float[] dest) {
        MemorySegment.copy(AddressSpace.ALL, NodeFiles.FLOAT, right.decode(rows.address(row)), dest, 0, dest.length);
        for (int i = 0; i < dest.length; i++) {
            dest[i] *= scale;
        }
    }
}
