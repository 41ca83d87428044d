package io.grape.vectors.unindexed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LowerBoundFilterTest {
    private static final int ROWS = 256;

    @Test
    void selectionMatchesScalarFormulaAndRetainsNan() {
        Random random = new Random(5);
        for (int iteration = 0; iteration < 200; iteration++) {
            float[] offsets = gaussian(random, ROWS);
            float[] factors = gaussian(random, ROWS);
            short[] sums = new short[ROWS];
            for (int i = 0; i < ROWS; i++) {
                sums[i] = (short) random.nextInt();
            }
            offsets[random.nextInt(ROWS)] = Float.NaN;
            int count = 32 * (1 + random.nextInt(ROWS / 32));
            float threshold = iteration % 10 == 0 ? Float.POSITIVE_INFINITY : (float) random.nextGaussian();
            int[] expected = new int[ROWS];
            int expectedCount = 0;
            for (int i = 0; i < count; i++) {
                float product = 0.001f * (sums[i] & 0xFFFF) - 30;
                expected[expectedCount] = i;
                expectedCount += offsets[i] - factors[i] * product > threshold ? 0 : 1;
            }
            int[] selected = new int[ROWS];
            assertThat(LowerBoundFilter.select(sums, offsets, factors, count, 0.001f, -30, threshold, selected))
                    .isEqualTo(expectedCount);
            assertThat(Arrays.copyOf(selected, expectedCount)).isEqualTo(Arrays.copyOf(expected, expectedCount));
        }
    }

    private static float[] gaussian(Random random, int count) {
        float[] values = new float[count];
        for (int i = 0; i < count; i++) {
            values[i] = (float) random.nextGaussian();
        }
        return values;
    }
}
