package io.grape.vectors.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Random;

/** Checks that the integer SIMD kernel matches the scalar reference exactly. */
class FastScanProperty {
    private static final int BLOCKS = 3;

    @SeededTest(cases = 60)
    void simdMatchesScalarAndApproximatesExactSums(@Range(min = 1, max = 2048) int dimension, long seed) {
        Random random = new Random(seed);
        float[] query = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            query[i] = (float) random.nextGaussian();
        }
        double[] exactSums = new double[BLOCKS * FastScan.BLOCK_ROWS];
        int groups = FastScan.groupCount(dimension);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment table = arena.allocate((long) groups * FastScan.GROUP_BYTES, 64);
            MemorySegment blocks = arena.allocate((long) BLOCKS * groups * FastScan.GROUP_BYTES, 64);
            for (int row = 0; row < exactSums.length; row++) {
                for (int i = 0; i < dimension; i++) {
                    if (random.nextBoolean()) {
                        long block = (long) (row / FastScan.BLOCK_ROWS) * groups * FastScan.GROUP_BYTES;
                        setBit(blocks, block, row % FastScan.BLOCK_ROWS, i);
                        exactSums[row] += query[i];
                    }
                }
            }
            float[] scale = new float[2];
            FastScan.writeTable(query, table, scale);
            short[] actual = ForcedKernels.identical(() -> {
                short[] sums = new short[exactSums.length];
                Kernels.fastScan(table.address(), blocks.address(), groups, BLOCKS, sums);
                return sums;
            });
            for (int row = 0; row < exactSums.length; row++) {
                double sum = scale[0] * (actual[row] & 0xFFFF) + scale[1];
                // Each group contributes a rounding error of at most half a step.
                assertThat(Math.abs(sum - exactSums[row])).isLessThanOrEqualTo(scale[0] * groups / 2.0 + 1e-2);
            }
        }
    }

    /** Sets one bit of a row's code. The block must have been zero-initialized. */
    private static void setBit(MemorySegment blocks, long block, int row, int component) {
        long position =
                block + (long) (component / FastScan.GROUP_DIMENSIONS) * FastScan.GROUP_BYTES + FastScan.byteOfRow(row);
        int bit = component % FastScan.GROUP_DIMENSIONS + FastScan.shiftOfRow(row);
        int bits = blocks.get(ValueLayout.JAVA_BYTE, position) | 1 << bit;
        blocks.set(ValueLayout.JAVA_BYTE, position, (byte) bits);
    }
}
