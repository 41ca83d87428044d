package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.RowDistances;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Computes the exact squared distance between two scaled rows. The result is symmetric, and exactly 0 for equal rows.
 * Stateless.
 *
 * <p>The scalar and SIMD paths are bit-identical, because replicas switch to SIMD at different times and must still
 * select the same edges.
 */
public final class RowDistance {
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final int STEP = Kernels.vectorBytes();

    private static final float LEAST_SCALE = 1e-12f;
    private static final float LARGEST_SCALE = 1e12f;

    /** Smallest squared norm for which the inverted vector can be squared without overflow. */
    private static final float LEAST_SQUARED_LENGTH = 1e-36f;

    private RowDistance() {}

    /**
     * Returns the scale of an {@linkplain RowVectors#areInverted inverted} row: the reciprocal of its squared norm,
     * or 0 for a near-zero vector.
     */
    @HotPath
    public static float inverting(long row, int bytes) {
        float squared = ordered(row, 1, row, 0, bytes);
        return squared < LEAST_SQUARED_LENGTH ? 0 : 1 / squared;
    }

    /**
     * Returns the squared distance between the rows at two addresses in {@code AddressSpace.ALL}.
     *
     * @param bytes row size, a multiple of 64
     */
    @HotPath
    static float squared(long a, float aScale, long b, float bScale, int bytes) {
        // Order the operands by scale, so that the result is exactly symmetric.
        float least = Math.min(aScale, bScale);
        float most = Math.max(aScale, bScale);
        if (least < LEAST_SCALE || most > LARGEST_SCALE) {
            return scaled(a, aScale, b, bScale, bytes);
        }
        return aScale == least ? ordered(a, aScale, b, bScale, bytes) : ordered(b, bScale, a, aScale, bytes);
    }

    /**
     * Computes {@code aScale^2 |a - (bScale / aScale) b|^2}, which needs one multiplication per dimension instead of
     * two.
     */
    @HotPath
    private static float ordered(long a, float aScale, long b, float bScale, int bytes) {
        float ratio = bScale / aScale;
        float sum = Kernels.usesVectors()
                ? RowDistances.byRatio(a, b, ratio, bytes)
                : byRatio(a, b, ratio, bytes, 0, Float.BYTES);
        return aScale * aScale * sum;
    }

    /**
     * Emulates the SIMD summation order. Recursively adds the lane at byte offset {@code lane} and every lane a
     * multiple of the stride after it.
     */
    @HotPath
    private static float byRatio(long a, long b, float ratio, int bytes, int lane, int apart) {
        if (apart < STEP) {
            return byRatio(a, b, ratio, bytes, lane, 2 * apart) + byRatio(a, b, ratio, bytes, lane + apart, 2 * apart);
        }
        float even = 0;
        float odd = 0;
        for (int at = lane; at < bytes; at += 2 * STEP) {
            float first = Math.fma(load(b, at), -ratio, load(a, at));
            even = Math.fma(first, first, even);
            if (at + STEP < bytes) {
                float second = Math.fma(load(b, at + STEP), -ratio, load(a, at + STEP));
                odd = Math.fma(second, second, odd);
            }
        }
        return even + odd;
    }

    /** Fallback for extreme scales, whose square or ratio would overflow or underflow a float. */
    @HotPath
    private static float scaled(long a, float aScale, long b, float bScale, int bytes) {
        return Kernels.usesVectors()
                ? RowDistances.scaled(a, aScale, b, bScale, bytes)
                : scaled(a, aScale, b, bScale, bytes, 0, Float.BYTES);
    }

    @HotPath
    private static float scaled(long a, float aScale, long b, float bScale, int bytes, int lane, int apart) {
        if (apart < STEP) {
            return scaled(a, aScale, b, bScale, bytes, lane, 2 * apart)
                    + scaled(a, aScale, b, bScale, bytes, lane + apart, 2 * apart);
        }
        float sum = 0;
        for (int at = lane; at < bytes; at += STEP) {
            float difference = load(a, at) * aScale - load(b, at) * bScale;
            sum = Math.fma(difference, difference, sum);
        }
        return sum;
    }

    @HotPath
    private static float load(long row, int at) {
        return AddressSpace.ALL.get(FLOAT, row + at);
    }
}
