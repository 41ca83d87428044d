package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Vector API distance kernels at the platform's preferred width (128, 256 or 512 bits).
 *
 * <p>Each iteration scores four rows with independent accumulators, which hides FMA latency and shares the query
 * load. One row comes from each quarter of the input, because the hardware prefetcher handles four long streams
 * better than four adjacent rows. Lanes are summed in a fixed order, so scores do not depend on JIT compilation. Each
 * metric has its own loop to keep call sites monomorphic.
 */
final class PanamaKernel implements DistanceKernel {
    private static final VectorSpecies<Float> SPECIES = LaneSum.SPECIES;
    private static final int SIMD_BYTES = SPECIES.vectorByteSize();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    /** Returns the SIMD width in bits. */
    static int bits() {
        return SPECIES.vectorBitSize();
    }

    @HotPath
    @Override
    public void dot(
            MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out) {
        int quarter = rowCount / ROWS_PER_ITERATION;
        long quarterBytes = (long) quarter * strideBytes;
        for (int row = 0; row < quarter; row++) {
            long row0 = rowsOffset + (long) row * strideBytes;
            long row1 = row0 + quarterBytes;
            long row2 = row1 + quarterBytes;
            long row3 = row2 + quarterBytes;
            FloatVector sum0 = FloatVector.zero(SPECIES);
            FloatVector sum1 = FloatVector.zero(SPECIES);
            FloatVector sum2 = FloatVector.zero(SPECIES);
            FloatVector sum3 = FloatVector.zero(SPECIES);
            for (int i = 0; i < strideBytes; i += SIMD_BYTES) {
                FloatVector q = FloatVector.fromMemorySegment(SPECIES, query, i, ORDER);
                sum0 = FloatVector.fromMemorySegment(SPECIES, rows, row0 + i, ORDER)
                        .fma(q, sum0);
                sum1 = FloatVector.fromMemorySegment(SPECIES, rows, row1 + i, ORDER)
                        .fma(q, sum1);
                sum2 = FloatVector.fromMemorySegment(SPECIES, rows, row2 + i, ORDER)
                        .fma(q, sum2);
                sum3 = FloatVector.fromMemorySegment(SPECIES, rows, row3 + i, ORDER)
                        .fma(q, sum3);
            }
            out[row] = LaneSum.of(sum0);
            out[row + quarter] = LaneSum.of(sum1);
            out[row + 2 * quarter] = LaneSum.of(sum2);
            out[row + 3 * quarter] = LaneSum.of(sum3);
        }
    }

    @HotPath
    @Override
    public void squaredDistance(
            MemorySegment query, MemorySegment rows, long rowsOffset, int strideBytes, int rowCount, float[] out) {
        int quarter = rowCount / ROWS_PER_ITERATION;
        long quarterBytes = (long) quarter * strideBytes;
        for (int row = 0; row < quarter; row++) {
            long row0 = rowsOffset + (long) row * strideBytes;
            long row1 = row0 + quarterBytes;
            long row2 = row1 + quarterBytes;
            long row3 = row2 + quarterBytes;
            FloatVector sum0 = FloatVector.zero(SPECIES);
            FloatVector sum1 = FloatVector.zero(SPECIES);
            FloatVector sum2 = FloatVector.zero(SPECIES);
            FloatVector sum3 = FloatVector.zero(SPECIES);
            for (int i = 0; i < strideBytes; i += SIMD_BYTES) {
                FloatVector q = FloatVector.fromMemorySegment(SPECIES, query, i, ORDER);
                FloatVector d0 = FloatVector.fromMemorySegment(SPECIES, rows, row0 + i, ORDER)
                        .sub(q);
                FloatVector d1 = FloatVector.fromMemorySegment(SPECIES, rows, row1 + i, ORDER)
                        .sub(q);
                FloatVector d2 = FloatVector.fromMemorySegment(SPECIES, rows, row2 + i, ORDER)
                        .sub(q);
                FloatVector d3 = FloatVector.fromMemorySegment(SPECIES, rows, row3 + i, ORDER)
                        .sub(q);
                sum0 = d0.fma(d0, sum0);
                sum1 = d1.fma(d1, sum1);
                sum2 = d2.fma(d2, sum2);
                sum3 = d3.fma(d3, sum3);
            }
            out[row] = LaneSum.of(sum0);
            out[row + quarter] = LaneSum.of(sum1);
            out[row + 2 * quarter] = LaneSum.of(sum2);
            out[row + 3 * quarter] = LaneSum.of(sum3);
        }
    }

    @HotPath
    @Override
    public float dot(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes) {
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int i = 0; i < strideBytes; i += SIMD_BYTES) {
            FloatVector q = FloatVector.fromMemorySegment(SPECIES, query, i, ORDER);
            sum = FloatVector.fromMemorySegment(SPECIES, rows, rowOffset + i, ORDER)
                    .fma(q, sum);
        }
        return LaneSum.of(sum);
    }

    @HotPath
    @Override
    public float squaredDistance(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes) {
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int i = 0; i < strideBytes; i += SIMD_BYTES) {
            FloatVector q = FloatVector.fromMemorySegment(SPECIES, query, i, ORDER);
            FloatVector difference = FloatVector.fromMemorySegment(SPECIES, rows, rowOffset + i, ORDER)
                    .sub(q);
            sum = difference.fma(difference, sum);
        }
        return LaneSum.of(sum);
    }

    @HotPath
    @Override
    public float manhattanDistance(MemorySegment query, MemorySegment rows, long rowOffset, int strideBytes) {
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int i = 0; i < strideBytes; i += SIMD_BYTES) {
            FloatVector q = FloatVector.fromMemorySegment(SPECIES, query, i, ORDER);
            sum = FloatVector.fromMemorySegment(SPECIES, rows, rowOffset + i, ORDER)
                    .sub(q)
                    .abs()
                    .add(sum);
        }
        return LaneSum.of(sum);
    }
}
