package io.grape.vectors.graph.simd;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.LaneSum;
import io.grape.vectors.kernel.Species;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD kernels for distances between rows. Lanes are summed in a fixed order so that replicas select the same
 * edges.
 */
public final class RowDistanceKernel {
    private static final VectorSpecies<Float> SPECIES = Species.of(float.class);
    private static final int SIMD_BYTES = SPECIES.vectorByteSize();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private RowDistanceKernel() {}

    /** Returns {@code |a - ratio * b|^2}, using one multiplication per dimension for scaling instead of two. */
    @HotPath
    public static float sumByRatio(long a, long b, float ratio, int bytes) {
        FloatVector negated = FloatVector.broadcast(SPECIES, -ratio);
        FloatVector even = FloatVector.zero(SPECIES);
        FloatVector odd = FloatVector.zero(SPECIES);
        int offset = 0;
        for (; offset < bytes - SIMD_BYTES; offset += 2 * SIMD_BYTES) {
            FloatVector first = load(b, offset).fma(negated, load(a, offset));
            FloatVector second = load(b, offset + SIMD_BYTES).fma(negated, load(a, offset + SIMD_BYTES));
            even = first.fma(first, even);
            odd = second.fma(second, odd);
        }
        if (offset < bytes) {
            FloatVector last = load(b, offset).fma(negated, load(a, offset));
            even = last.fma(last, even);
        }
        return LaneSum.of(even.add(odd));
    }

    /** Returns {@code |aScale * a - bScale * b|^2}. */
    @HotPath
    public static float squaredWithScales(long a, float aScale, long b, float bScale, int bytes) {
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int offset = 0; offset < bytes; offset += SIMD_BYTES) {
            FloatVector difference =
                    load(a, offset).mul(aScale).sub(load(b, offset).mul(bScale));
            sum = difference.fma(difference, sum);
        }
        return LaneSum.of(sum);
    }

    /** Returns the Manhattan distance. */
    @HotPath
    public static float manhattan(long a, long b, int bytes) {
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int offset = 0; offset < bytes; offset += SIMD_BYTES) {
            // With the accumulator as receiver, C2 would need a type profile to avoid allocating it.
            sum = load(a, offset).sub(load(b, offset)).abs().add(sum);
        }
        return LaneSum.of(sum);
    }

    /** Returns the dot product. */
    @HotPath
    public static float dot(long a, long b, int bytes) {
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int offset = 0; offset < bytes; offset += SIMD_BYTES) {
            sum = load(a, offset).fma(load(b, offset), sum);
        }
        return LaneSum.of(sum);
    }

    @HotPath
    private static FloatVector load(long row, int offset) {
        return FloatVector.fromMemorySegment(SPECIES, AddressSpace.ALL, row + offset, ORDER);
    }
}
