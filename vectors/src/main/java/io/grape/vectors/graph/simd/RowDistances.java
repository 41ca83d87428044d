package io.grape.vectors.graph.simd;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.LaneSum;
import io.grape.vectors.kernel.Species;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD kernels for squared distances between rows. Lanes are summed in a fixed order so that replicas select the same
 * edges.
 */
public final class RowDistances {
    private static final VectorSpecies<Float> SPECIES = Species.of(float.class);
    private static final int STEP = SPECIES.vectorByteSize();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private RowDistances() {}

    /** Returns {@code |a - ratio * b|^2}, using one multiplication per dimension for scaling instead of two. */
    @HotPath
    public static float byRatio(long a, long b, float ratio, int bytes) {
        FloatVector negated = FloatVector.broadcast(SPECIES, -ratio);
        FloatVector even = FloatVector.zero(SPECIES);
        FloatVector odd = FloatVector.zero(SPECIES);
        int at = 0;
        for (; at < bytes - STEP; at += 2 * STEP) {
            FloatVector first = load(b, at).fma(negated, load(a, at));
            FloatVector second = load(b, at + STEP).fma(negated, load(a, at + STEP));
            even = first.fma(first, even);
            odd = second.fma(second, odd);
        }
        if (at < bytes) {
            FloatVector last = load(b, at).fma(negated, load(a, at));
            even = last.fma(last, even);
        }
        return LaneSum.of(even.add(odd));
    }

    /** Returns {@code |aScale * a - bScale * b|^2}. */
    @HotPath
    public static float scaled(long a, float aScale, long b, float bScale, int bytes) {
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int at = 0; at < bytes; at += STEP) {
            FloatVector difference = load(a, at).mul(aScale).sub(load(b, at).mul(bScale));
            sum = difference.fma(difference, sum);
        }
        return LaneSum.of(sum);
    }

    @HotPath
    private static FloatVector load(long row, int at) {
        return FloatVector.fromMemorySegment(SPECIES, AddressSpace.ALL, row + at, ORDER);
    }
}
