package io.grape.vectors.unindexed;

import io.grape.platform.HotPath;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Cluster centroids, trained incrementally with Lloyd's k-means on a sample of rotated, centered rows. Coordinates
 * are stored in dimension-major order.
 *
 * <p>One thread calls {@link #train} until it returns true. After that, any thread may use the centroids for
 * scoring.
 */
final class Centroids {
    /** Number of clusters. */
    static final int COUNT = 1 << 8;

    /** Upper limit on the sample. Much smaller samples give unbalanced clusters, so searches scan more rows. */
    private static final int MAX_SAMPLE_SIZE = 1 << 14;

    /** One in this many rows is sampled, which keeps training at about 1% of the indexing time. */
    private static final int SAMPLE_DIVISOR = 8;

    private static final int ITERATIONS = 4;

    private final RowReader rows;
    private final int rowCount;
    private final int sampleSize;
    private final float[][] coordinates;

    /** Per-cluster coordinate sums, released when training ends. */
    private float[] sums;

    private final int[] counts = new int[COUNT];
    private final float[] vector;
    private final float[] scores = new float[COUNT];
    /** Reseeded so that every iteration draws the same sample. */
    private SplittableRandom sampleRandom;

    private int iteration;
    private int sampleIndex;

    /** Source of training rows. */
    @FunctionalInterface
    interface RowReader {
        /** Copies a row's rotated, centered vector. */
        void read(int row, float[] dest);
    }

    /**
     * Initializes the centroids from random rows.
     *
     * @param rowCount number of rows to sample from
     * @param dimension number of vector dimensions, which must be even
     */
    Centroids(RowReader rows, int rowCount, int dimension) {
        this.rows = rows;
        this.rowCount = rowCount;
        this.sampleSize = Math.clamp(rowCount / SAMPLE_DIVISOR, 4 * COUNT, MAX_SAMPLE_SIZE);
        this.coordinates = new float[dimension][COUNT];
        this.sums = new float[dimension * COUNT];
        this.vector = new float[dimension];
        this.sampleRandom = new SplittableRandom(rowCount);
        SplittableRandom initRandom = new SplittableRandom(~rowCount);
        for (int centroid = 0; centroid < COUNT; centroid++) {
            rows.read(initRandom.nextInt(rowCount), vector);
            for (int i = 0; i < dimension; i++) {
                coordinates[i][centroid] = vector[i];
            }
        }
    }

    /** Returns the number of rows at the start of training. */
    int rowCount() {
        return rowCount;
    }

    /**
     * Processes up to {@code count} sampled rows.
     *
     * @return whether training is complete
     */
    boolean train(int count) {
        for (int remaining = count; remaining > 0 && iteration < ITERATIONS; remaining--) {
            rows.read(sampleRandom.nextInt(rowCount), vector);
            int centroid = nearest(vector, scores);
            counts[centroid]++;
            for (int i = 0; i < vector.length; i++) {
                sums[i * COUNT + centroid] += vector[i];
            }
            if (++sampleIndex == sampleSize) {
                updateCentroids();
            }
        }
        if (iteration < ITERATIONS) {
            return false;
        }
        sums = new float[0];
        return true;
    }

    /** Moves each centroid to the mean of its assigned rows. Centroids of empty clusters are unchanged. */
    private void updateCentroids() {
        for (int i = 0; i < sums.length; i++) {
            int count = counts[i % COUNT];
            if (count > 0) {
                coordinates[i / COUNT][i % COUNT] = sums[i] / count;
            }
        }
        Arrays.fill(sums, 0);
        Arrays.fill(counts, 0);
        sampleRandom = new SplittableRandom(rowCount);
        sampleIndex = 0;
        iteration++;
    }

    /**
     * Computes the squared distance from the query to each centroid. Sums differences, because dot products lose all
     * precision in a tight cluster far from the origin.
     *
     * @param dest receives {@link #COUNT} scores
     */
    @HotPath
    void score(float[] query, float[] dest) {
        Arrays.fill(dest, 0);
        for (int i = 0; i < query.length; i += 2) {
            addSquares(coordinates[i], query[i], coordinates[i + 1], query[i + 1], dest);
        }
    }

    /** Adds two dimensions to every distance, in a loop that C2 vectorizes. */
    @HotPath
    private static void addSquares(float[] xs, float x, float[] ys, float y, float[] dest) {
        for (int centroid = 0; centroid < COUNT; centroid++) {
            float dx = xs[centroid] - x;
            float dy = ys[centroid] - y;
            dest[centroid] += dx * dx + dy * dy;
        }
    }

    /** Returns coordinate {@code i} of a centroid. */
    @HotPath
    float coordinate(int centroid, int i) {
        return coordinates[i][centroid];
    }

    /** Returns the nearest centroid, overwriting the given array with the scores. */
    @HotPath
    int nearest(float[] query, float[] dest) {
        score(query, dest);
        int nearest = 0;
        for (int centroid = 1; centroid < COUNT; centroid++) {
            nearest = dest[centroid] < dest[nearest] ? centroid : nearest;
        }
        return nearest;
    }
}
