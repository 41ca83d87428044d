package io.grape.vectors.unindexed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class CentroidsTest {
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

    private static Centroids train(float[] sample) {
        Centroids centroids = new Centroids(
                (row, dest) -> System.arraycopy(sample, row * DIMENSION, dest, 0, DIMENSION), ROWS, DIMENSION);
        int steps = 1;
        while (!centroids.train(1_000)) {
            steps++;
        }
        assertThat(steps).isGreaterThan(1);
        return centroids;
    }

    @Test
    void everyClusterGetsNearbyCentroid() {
        Random random = new Random(5);
        float[] points = new float[8 * DIMENSION];
        for (int i = 0; i < points.length; i++) {
            points[i] = 10 * (float) random.nextGaussian();
        }
        Centroids centroids = train(sample(points, 0.1f, random));

        float[] vector = new float[DIMENSION];
        float[] scores = new float[Centroids.COUNT];
        for (int point = 0; point < 8; point++) {
            System.arraycopy(points, point * DIMENSION, vector, 0, DIMENSION);
            int nearest = centroids.nearest(vector, scores);
            assertThat(scores[nearest]).isBetween(0f, 1f);
        }
    }

    @Test
    void handlesIdenticalRows() {
        Centroids centroids = train(new float[ROWS * DIMENSION]);

        float[] scores = new float[Centroids.COUNT];
        assertThat(centroids.nearest(new float[DIMENSION], scores)).isZero();
        assertThat(scores).containsOnly(0);
    }
}
