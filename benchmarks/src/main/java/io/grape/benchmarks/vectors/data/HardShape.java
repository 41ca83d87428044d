package io.grape.benchmarks.vectors.data;

import io.grape.vectors.model.Metric;
import java.util.Locale;
import java.util.SplittableRandom;

/** Synthetic distributions on which quantized or graph-based search tends to lose recall. Thread-safe. */
public enum HardShape {
    /** Coordinates in two tight groups far from each other. */
    TWO_SITES(3, Metric.EUCLIDEAN),
    /** Templated documents: 20 topics whose members differ only slightly. */
    NEAR_DUPLICATES(128, Metric.COSINE),
    /** The first quarter of the rows comes from one source, and the rest from a distant one. */
    DRIFT(64, Metric.EUCLIDEAN),
    /** Unscaled table columns with magnitudes from 0.01 to 100,000. */
    UNEQUAL_SCALES(16, Metric.EUCLIDEAN),
    /** Three rows in ten are zero, as if their embedding were missing. */
    ZERO_PLACEHOLDERS(64, Metric.EUCLIDEAN);

    /** Number of rows in a full dataset. */
    public static final int ROWS = 20_000;

    private static final int RANK = 12;
    private static final double[][] SITES = {{48.1, 11.6, 0.5}, {-33.9, 151.2, 0}};
    private static final double[][] TOPICS = gaussian(20, 128, new SplittableRandom(1).split());
    private static final double[][] BASIS = gaussian(128, RANK, new SplittableRandom(2).split());

    private final int dimension;
    private final Metric metric;

    HardShape(int dimension, Metric metric) {
        this.dimension = dimension;
        this.metric = metric;
    }

    /** Returns the name used on the command line. */
    public String setName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the number of dimensions. */
    public int dimension() {
        return dimension;
    }

    /** Returns the metric. */
    public Metric metric() {
        return metric;
    }

    /** Returns one of {@code rows} rows, which are numbered in insertion order. */
    public float[] row(int row, int rows) {
        SplittableRandom random = new SplittableRandom(row);
        return this == ZERO_PLACEHOLDERS && random.nextDouble() < 0.3
                ? new float[dimension]
                : sample((double) row / rows, random);
    }

    /** Returns a query from the distribution of the non-zero rows. */
    public float[] query(int index) {
        SplittableRandom random = new SplittableRandom(~index);
        return sample(random.nextDouble(), random);
    }

    private float[] sample(double time, SplittableRandom random) {
        int group = random.nextInt(TOPICS.length);
        double[] latent = gaussian(1, RANK, random)[0];
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            double lowRank = 0;
            for (int j = 0; j < RANK; j++) {
                lowRank += latent[j] * BASIS[i][j] / Math.sqrt(RANK);
            }
            vector[i] = (float)
                    switch (this) {
                        case TWO_SITES -> SITES[group % 2][i] + 0.02 * random.nextGaussian();
                        case NEAR_DUPLICATES -> TOPICS[group][i] + 0.02 * lowRank;
                        case DRIFT -> lowRank + (time < 0.25 ? 0 : 40);
                        case UNEQUAL_SCALES -> random.nextDouble() * Math.pow(10, -2 + 7.0 * i / (dimension - 1));
                        case ZERO_PLACEHOLDERS -> lowRank;
                    };
        }
        return vector;
    }

    private static double[][] gaussian(int rows, int columns, SplittableRandom random) {
        double[][] matrix = new double[rows][columns];
        for (double[] row : matrix) {
            for (int i = 0; i < columns; i++) {
                row[i] = random.nextGaussian();
            }
        }
        return matrix;
    }
}
