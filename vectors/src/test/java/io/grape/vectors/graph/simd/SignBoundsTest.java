package io.grape.vectors.graph.simd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SignBoundsTest {
    private static final int ROWS = 256;

    @Test
    void picksWhatTheFormulaPicksRowByRowAndWhatCannotBeCompared() {
        Random random = new Random(5);
        for (int turn = 0; turn < 200; turn++) {
            float[] offsets = numbers(random, ROWS);
            float[] factors = numbers(random, ROWS);
            short[] sums = new short[ROWS];
            for (int i = 0; i < ROWS; i++) {
                sums[i] = (short) random.nextInt();
            }
            offsets[random.nextInt(ROWS)] = Float.NaN;
            int count = 32 * (1 + random.nextInt(ROWS / 32));
            float threshold = turn % 10 == 0 ? Float.POSITIVE_INFINITY : (float) random.nextGaussian();
            int[] expected = new int[ROWS];
            int near = 0;
            for (int i = 0; i < count; i++) {
                float product = 0.001f * (sums[i] & 0xFFFF) - 30;
                expected[near] = i;
                near += offsets[i] - factors[i] * product > threshold ? 0 : 1;
            }
            int[] picked = new int[ROWS];
            assertThat(SignBounds.pick(sums, offsets, factors, count, 0.001f, -30, threshold, picked))
                    .isEqualTo(near);
            assertThat(Arrays.copyOf(picked, near)).isEqualTo(Arrays.copyOf(expected, near));
        }
    }

    private static float[] numbers(Random random, int count) {
        float[] numbers = new float[count];
        for (int i = 0; i < count; i++) {
            numbers[i] = (float) random.nextGaussian();
        }
        return numbers;
    }
}
