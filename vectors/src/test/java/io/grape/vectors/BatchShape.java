package io.grape.vectors;

import io.grape.vectors.model.Metric;
import java.util.Random;

/** Distributions on which a graph that is built from partitions tends to lose recall. A row depends only on its number. */
enum BatchShape {
    SMOOTH(Metric.COSINE),
    /** The codes cannot tell the members of a cluster apart. */
    TIGHT_CLUSTERS(Metric.COSINE),
    /** The codes can barely tell them apart. */
    NARROW_CLUSTERS(Metric.EUCLIDEAN),
    /** No leaf mixes clusters, each of which arrives at once. */
    SORTED_CLUSTERS(Metric.EUCLIDEAN),
    /** Half of the rows are copies of five vectors. */
    DUPLICATES(Metric.EUCLIDEAN),
    UNEQUAL_NORMS(Metric.DOT);

    /** Takes two windows, and ends within a word. */
    static final int DIMENSION = 268;

    private static final int RANK = 16;
    private static final float[] BASIS = TestVectors.random(new Random(1), RANK * DIMENSION);

    final Metric metric;

    BatchShape(Metric metric) {
        this.metric = metric;
    }

    /** Returns a row, or a query if the number is negative. */
    float[] row(int number) {
        Random random = new Random(new Random(number).nextLong());
        return switch (this) {
            case SMOOTH -> smooth(random, 1);
            case TIGHT_CLUSTERS -> near(random.nextInt(20), smooth(random, 0.02));
            case NARROW_CLUSTERS -> near(random.nextInt(20), smooth(random, 0.3));
            case SORTED_CLUSTERS -> near(number < 0 ? random.nextInt(20) : number / 600 % 20, smooth(random, 0.6));
            case DUPLICATES -> number > 0 && number % 2 == 0 ? smooth(new Random(number % 10), 1) : smooth(random, 1);
            case UNEQUAL_NORMS -> smooth(random, Math.exp(random.nextGaussian() / 2));
        };
    }

    private static float[] smooth(Random random, double scale) {
        float[] vector = new float[DIMENSION];
        for (int axis = 0; axis < RANK; axis++) {
            float coordinate = (float) (random.nextGaussian() * scale / Math.sqrt(RANK));
            for (int i = 0; i < DIMENSION; i++) {
                vector[i] += coordinate * BASIS[axis * DIMENSION + i];
            }
        }
        return vector;
    }

    private static float[] near(int cluster, float[] offset) {
        float[] vector = TestVectors.random(new Random(100 + cluster), DIMENSION);
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] += offset[i];
        }
        return vector;
    }
}
