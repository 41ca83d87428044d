package io.grape.vectors.unindexed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class CentresTest {
    private static final int ROWS = 1 << 12;
    private static final int DIMENSION = 16;

    /** Generates rows by cycling through the points and adding Gaussian noise. */
    private static float[] sample(float[] points, float radius, Random random) {
        float[] rows = new float[ROWS * DIMENSION];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = points[i % points.length] + radius * (float) random.nextGaussian();
        }
        return rows;
    }

    private static Centres made(float[] sample) {
        Centres centres = new Centres(
                (row, into) -> System.arraycopy(sample, row * DIMENSION, into, 0, DIMENSION), ROWS, DIMENSION);
        int steps = 1;
        while (!centres.improve(1_000)) {
            steps++;
        }
        assertThat(steps).isGreaterThan(1);
        return centres;
    }

    @Test
    void nearRowsHaveOneCentre() {
        Random random = new Random(5);
        float[] points = new float[8 * DIMENSION];
        for (int i = 0; i < points.length; i++) {
            points[i] = 10 * (float) random.nextGaussian();
        }
        Centres centres = made(sample(points, 0.1f, random));

        float[] vector = new float[DIMENSION];
        float[] scores = new float[Centres.COUNT];
        for (int point = 0; point < 8; point++) {
            System.arraycopy(points, point * DIMENSION, vector, 0, DIMENSION);
            int nearest = centres.nearest(vector, scores);
            float squared = 0;
            for (float component : vector) {
                squared += component * component;
            }
            // The score is half the squared distance minus half the vector's squared norm.
            assertThat(2 * scores[nearest] + squared).isBetween(-0.01f, 1f);
        }
    }

    @Test
    void equalRowsAreNoTrouble() {
        Centres centres = made(new float[ROWS * DIMENSION]);

        float[] scores = new float[Centres.COUNT];
        assertThat(centres.nearest(new float[DIMENSION], scores)).isZero();
        assertThat(scores).containsOnly(0);
    }
}
