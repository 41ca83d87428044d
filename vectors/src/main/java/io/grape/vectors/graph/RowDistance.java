package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.RowDistances;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Exact squared distance of two scaled rows; equal rows have exactly 0, and it does not matter which comes first. Stateless.
 *
 * <p>With vectors and without the sum is the same to the last bit: replicas come to use them at different rows, and choose the same edges.
 */
public final class RowDistance {
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);

    /** Of a vector of this machine. */
    private static final int STEP = Kernels.vectorBytes();

    private static final float LEAST_SCALE = 1e-12f;
    private static final float LARGEST_SCALE = 1e12f;

    /** Of a row whose mirror image can still be squared. */
    private static final float LEAST_SQUARED_LENGTH = 1e-36f;

    private RowDistance() {}

    /** Returns the scale of a row where {@link RowVectors#areInverted}; 0 if it has next to no length, and so no product with anything. */
    @HotPath
    public static float inverting(long row, int bytes) {
        float squared = ordered(row, 1, row, 0, bytes);
        return squared < LEAST_SQUARED_LENGTH ? 0 : 1 / squared;
    }

    /**
     * Of rows that begin at addresses of {@code AddressSpace.ALL}.
     *
     * @param bytes of a row, a multiple of 64
     */
    @HotPath
    static float squared(long a, float aScale, long b, float bScale, int bytes) {
        // Always from the smaller scale, so that equal rows are as far from any other, bit by bit.
        float least = Math.min(aScale, bScale);
        float most = Math.max(aScale, bScale);
        if (least < LEAST_SCALE || most > LARGEST_SCALE) {
            return scaled(a, aScale, b, bScale, bytes);
        }
        return aScale == least ? ordered(a, aScale, b, bScale, bytes) : ordered(b, bScale, a, aScale, bytes);
    }

    /** {@code aScale^2 |a - (bScale / aScale) b|^2}: one multiplication for a component instead of two. */
    @HotPath
    private static float ordered(long a, float aScale, long b, float bScale, int bytes) {
        float ratio = bScale / aScale;
        float sum = Kernels.usesVectors()
                ? RowDistances.byRatio(a, b, ratio, bytes)
                : byRatio(a, b, ratio, bytes, 0, Float.BYTES);
        return aScale * aScale * sum;
    }

    /** The lane that begins at a byte, and those so many bytes apart from it, folded as those of a vector are: halves are added to halves. */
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

    /** Of rows whose squares, or whose ratio, a float does not hold. */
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
