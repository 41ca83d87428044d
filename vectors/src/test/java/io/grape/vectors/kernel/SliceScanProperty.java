package io.grape.vectors.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.lang.foreign.Arena;
import java.util.BitSet;
import java.util.Random;
import java.util.function.IntToDoubleFunction;

/** Checks the estimates of a scan against the true products, and that the SIMD and the scalar kernels agree. */
class SliceScanProperty {
    private static final int ROWS = SliceScan.BLOCK_ROWS;
    private static final float LIMIT = 5;

    @SeededTest(cases = 20)
    void rulesOutTheRowsThatAreFarBeyondTheLimit(@Range(min = 5, max = 500) int groups, long seed) {
        Random random = new Random(seed);
        float[] query = query(4 * groups, _ -> random.nextGaussian());
        SliceScan scan = scanOf(query);
        float error = (float) Math.sqrt(scan.variance());
        BitSet far = new BitSet();
        try (Arena arena = Arena.ofConfined()) {
            long block = arena.allocate(SliceScan.blockBytes(query.length), 64).address();
            // The memory of a block is reused.
            for (int pass = 0; pass < 2; pass++) {
                for (int row = 0; row < ROWS; row++) {
                    byte[] signs = new byte[query.length];
                    for (int i = 0; i < signs.length; i++) {
                        signs[i] = (byte) random.nextInt(2);
                    }
                    int factor = random.nextInt(4);
                    float gap = (random.nextBoolean() ? 12 : -6) * error;
                    far.set(row, gap > 0 && factor > 0);
                    SliceScan.writeRow(block, row, signs, LIMIT + factor * (product(query, signs) + gap), factor);
                }
            }

            assertThat(ruledOut(scan, block, 0)).isEqualTo(far);
        }
    }

    @SeededTest(cases = 20)
    void keepsARowWithTheSignsOfAnyQuery(@Range(min = 1, max = 1200) int groups, long seed) {
        Random random = new Random(seed);
        IntToDoubleFunction[] shapes = {
            _ -> random.nextGaussian(),
            _ -> random.nextDouble(),
            _ -> 1,
            _ -> 0,
            i -> i == 3 ? 100 : random.nextGaussian()
        };
        for (IntToDoubleFunction shape : shapes) {
            float[] query = query(4 * groups, shape);
            byte[] signs = new byte[query.length];
            for (int i = 0; i < signs.length; i++) {
                signs[i] = (byte) (query[i] > 0 ? 1 : 0);
            }
            SliceScan scan = scanOf(query);
            try (Arena arena = Arena.ofConfined()) {
                long block =
                        arena.allocate(SliceScan.blockBytes(query.length), 64).address();
                int row = random.nextInt(ROWS);
                SliceScan.writeRow(block, row, signs, LIMIT + product(query, signs), 1);

                assertThat(ruledOut(scan, block, 3 * (float) Math.sqrt(scan.variance())).stream())
                        .isEmpty();
            }
        }
    }

    @SeededTest(cases = 5)
    void roundingLosesLittleOfAGaussianQuery(@Range(min = 64, max = 16_384) int groups, long seed) {
        Random random = new Random(seed);

        assertThat(scanOf(query(4 * groups, _ -> random.nextGaussian())).variance())
                .isBetween(0.03f * 4 * groups, 0.1f * 4 * groups);
    }

    private static BitSet ruledOut(SliceScan scan, long block, float margin) {
        return ForcedKernels.identical(() -> {
            long[] words = new long[SliceScan.WORDS];
            scan.ruleOut(block, margin, LIMIT, words);
            return BitSet.valueOf(words);
        });
    }

    private static float[] query(int dimension, IntToDoubleFunction component) {
        float[] query = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            query[i] = (float) component.applyAsDouble(i);
        }
        return query;
    }

    private static SliceScan scanOf(float[] query) {
        float largest = Float.MIN_NORMAL;
        for (float component : query) {
            largest = Math.max(largest, Math.abs(component));
        }
        int[] levels = new int[query.length];
        for (int i = 0; i < levels.length; i++) {
            levels[i] = Math.round(127 * query[i] / largest);
        }
        SliceScan scan = new SliceScan(query.length);
        scan.prepare(query, levels);
        return scan;
    }

    private static float product(float[] query, byte[] signs) {
        double sum = 0;
        for (int i = 0; i < query.length; i++) {
            sum += (2 * signs[i] - 1) * query[i];
        }
        return (float) sum;
    }
}
