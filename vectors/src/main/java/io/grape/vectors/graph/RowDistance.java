package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.RowDistanceKernel;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Computes exact distances between float32 vectors. A distance is symmetric, and exactly 0 for equal rows.
 * Stateless.
 *
 * <p>The scalar and SIMD paths are bit-identical, because replicas switch to SIMD at different times and must still
 * select the same edges.
 */
final class RowDistance {
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final int SIMD_BYTES = Kernels.vectorBytes();

    private static final float MIN_SCALE = 1e-12f;
    private static final float MAX_SCALE = 1e12f;

    /** Smallest squared norm for which the inverted vector can be squared without overflow. */
    private static final float MIN_SQUARED_NORM = 1e-36f;

    private RowDistance() {}

    /**
     * Returns the scale of an {@linkplain RowSpace inverted} row: the reciprocal of its squared norm,
     * or 0 for a near-zero vector.
     */
    @HotPath
    static float inversionScale(long row, int bytes) {
        float squared = squaredByRatio(row, 1, row, 0, bytes);
        return squared < MIN_SQUARED_NORM ? 0 : 1 / squared;
    }

    /**
     * Returns the squared distance between the rows at two addresses in {@code AddressSpace.ALL}.
     *
     * @param bytes row size, a multiple of 64
     */
    @HotPath
    static float squared(long a, float aScale, long b, float bScale, int bytes) {
        // Order the operands by scale, so that the result is exactly symmetric.
        float minScale = Math.min(aScale, bScale);
        float maxScale = Math.max(aScale, bScale);
        if (minScale < MIN_SCALE || maxScale > MAX_SCALE) {
            return squaredWithScales(a, aScale, b, bScale, bytes);
        }
        return aScale == minScale
                ? squaredByRatio(a, aScale, b, bScale, bytes)
                : squaredByRatio(b, bScale, a, aScale, bytes);
    }

    /**
     * Computes {@code aScale^2 |a - (bScale / aScale) b|^2}, which needs one multiplication per dimension instead of
     * two.
     */
    @HotPath
    private static float squaredByRatio(long a, float aScale, long b, float bScale, int bytes) {
        float ratio = bScale / aScale;
        float sum = Kernels.isSimdEnabled()
                ? RowDistanceKernel.sumByRatio(a, b, ratio, bytes)
                : sumByRatio(a, b, ratio, bytes, 0, Float.BYTES);
        return aScale * aScale * sum;
    }

    /**
     * Emulates the SIMD summation order. Recursively adds the lane at byte offset {@code lane} and every lane a
     * multiple of the stride after it.
     */
    @HotPath
    private static float sumByRatio(long a, long b, float ratio, int bytes, int lane, int laneStride) {
        if (laneStride < SIMD_BYTES) {
            return sumByRatio(a, b, ratio, bytes, lane, 2 * laneStride)
                    + sumByRatio(a, b, ratio, bytes, lane + laneStride, 2 * laneStride);
        }
        float even = 0;
        float odd = 0;
        for (int offset = lane; offset < bytes; offset += 2 * SIMD_BYTES) {
            float first = Math.fma(load(b, offset), -ratio, load(a, offset));
            even = Math.fma(first, first, even);
            if (offset + SIMD_BYTES < bytes) {
                float second = Math.fma(load(b, offset + SIMD_BYTES), -ratio, load(a, offset + SIMD_BYTES));
                odd = Math.fma(second, second, odd);
            }
        }
        return even + odd;
    }

    /** Fallback for extreme scales, whose square or ratio would overflow or underflow a float. */
    @HotPath
    private static float squaredWithScales(long a, float aScale, long b, float bScale, int bytes) {
        return Kernels.isSimdEnabled()
                ? RowDistanceKernel.squaredWithScales(a, aScale, b, bScale, bytes)
                : squaredWithScales(a, aScale, b, bScale, bytes, 0, Float.BYTES);
    }

    @HotPath
    private static float squaredWithScales(
            long a, float aScale, long b, float bScale, int bytes, int lane, int laneStride) {
        if (laneStride < SIMD_BYTES) {
            return squaredWithScales(a, aScale, b, bScale, bytes, lane, 2 * laneStride)
                    + squaredWithScales(a, aScale, b, bScale, bytes, lane + laneStride, 2 * laneStride);
        }
        float sum = 0;
        for (int offset = lane; offset < bytes; offset += SIMD_BYTES) {
            float difference = load(a, offset) * aScale - load(b, offset) * bScale;
            sum = Math.fma(difference, difference, sum);
        }
        return sum;
    }

    @HotPath
    static float manhattan(long a, long b, int bytes) {
        return Kernels.isSimdEnabled()
                ? RowDistanceKernel.manhattan(a, b, bytes)
                : manhattan(a, b, bytes, 0, Float.BYTES);
    }

    @HotPath
    private static float manhattan(long a, long b, int bytes, int lane, int laneStride) {
        if (laneStride < SIMD_BYTES) {
            return manhattan(a, b, bytes, lane, 2 * laneStride)
                    + manhattan(a, b, bytes, lane + laneStride, 2 * laneStride);
        }
        float sum = 0;
        for (int offset = lane; offset < bytes; offset += SIMD_BYTES) {
            sum += Math.abs(load(a, offset) - load(b, offset));
        }
        return sum;
    }

    @HotPath
    static float dot(long a, long b, int bytes) {
        return Kernels.isSimdEnabled() ? RowDistanceKernel.dot(a, b, bytes) : dot(a, b, bytes, 0, Float.BYTES);
    }

    @HotPath
    private static float dot(long a, long b, int bytes, int lane, int laneStride) {
        if (laneStride < SIMD_BYTES) {
            return dot(a, b, bytes, lane, 2 * laneStride) + dot(a, b, bytes, lane + laneStride, 2 * laneStride);
        }
        float sum = 0;
        for (int offset = lane; offset < bytes; offset += SIMD_BYTES) {
            sum = Math.fma(load(a, offset), load(b, offset), sum);
        }
        return sum;
    }

    @HotPath
    private static float load(long row, int offset) {
        return AddressSpace.ALL.get(FLOAT, row + offset);
    }
}
