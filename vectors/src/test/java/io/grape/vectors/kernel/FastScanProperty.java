package io.grape.vectors.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Random;

/** Checks that the integer SIMD kernel matches the scalar reference exactly. */
class FastScanProperty {
    @SeededTest(cases = 60)
    void simdMatchesScalarAndRulesOutRowsByTheirSums(@Range(min = 1, max = 1500) int groups, long seed) {
        int dimension = 4 * groups;
        Random random = new Random(seed);
        float[] query = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            query[i] = (float) random.nextGaussian();
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment table = arena.allocate(FastScan.tableBytes(dimension), 64);
            long block = arena.allocate(FastScan.blockBytes(dimension), 64).address();
            float[] scale = new float[2];
            FastScan.writeTable(query, table.address(), scale);
            byte[] code = new byte[FastScan.codeBytes(dimension)];
            // Each dimension contributes a rounding error of at most half a step.
            float maxError = scale[0] * dimension / 2 + 0.01f;
            int expected = 0;
            for (int row = 0; row < FastScan.BLOCK_ROWS; row++) {
                random.nextBytes(code);
                float sum = 0;
                for (int i = 0; i < dimension; i++) {
                    // The first row has the largest possible sum.
                    if (row == 0) {
                        code[i / 8] = (byte) (code[i / 8] & ~(1 << i % 8) | (query[i] > 0 ? 1 : 0) << i % 8);
                    }
                    sum += (2 * (code[i / 8] >> i % 8 & 1) - 1) * query[i];
                }
                int factor = row == 0 ? 1 : random.nextInt(4);
                boolean isFar = row % 2 == 0 ? random.nextBoolean() : random.nextInt(4) > 0;
                FastScan.writeRow(block, row, code, 5 + factor * sum + (isFar ? 3 : -3) * maxError, factor);
                expected |= (isFar && factor > 0 ? 1 : 0) << row;
            }
            int ruledOut = ForcedKernels.identical(
                    () -> Kernels.fastScan(table.address(), block, code.length, 2 * scale[0], scale[1], 5));
            assertThat(ruledOut).isEqualTo(expected);
        }
    }
}
