package io.grape.vectors.unindexed;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.CentreScores;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Cluster centroids, trained incrementally with Lloyd's k-means on a sample of rotated, centered rows. Coordinates
 * are stored in dimension-major order.
 *
 * <p>One thread calls {@link #improve} until it returns true. After that, any thread may use the centroids for
 * scoring.
 */
final class Centres {
    /** Number of clusters. */
    static final int COUNT = 1 << 8;

    /** Upper limit on the sample. Much smaller samples give unbalanced clusters, so searches scan more rows. */
    private static final int MOST_SAMPLED = 1 << 14;

    /** One in this many rows is sampled, which keeps training at about 1% of the indexing time. */
    private static final int SAMPLE_DIVISOR = 8;

    private static final int TURNS = 4;

    private final Rows rows;
    private final int rowCount;
    private final int sampled;
    private final float[] components;
    private final float[] halves = new float[COUNT];

    /** Per-cluster coordinate sums, released when training ends. */
    private float[] sums;

    private final int[] counts = new int[COUNT];
    private final float[] vector;
    private final float[] scores = new float[COUNT];
    /** Reseeded so that every iteration draws the same sample. */
    private SplittableRandom sample;

    private int turn;
    private int next;

    /** Source of training rows. */
    @FunctionalInterface
    interface Rows {
        /** Copies a row's rotated, centered vector. */
        void read(int row, float[] into);
    }

    /**
     * Initializes the centroids from random rows.
     *
     * @param rowCount number of rows to sample from
     * @param dimension number of vector dimensions
     */
    Centres(Rows rows, int rowCount, int dimension) {
        this.rows = rows;
        this.rowCount = rowCount;
        this.sampled = Math.clamp(rowCount / SAMPLE_DIVISOR, 4 * COUNT, MOST_SAMPLED);
        this.components = new float[dimension * COUNT];
        this.sums = new float[components.length];
        this.vector = new float[dimension];
        this.sample = new SplittableRandom(rowCount);
        SplittableRandom first = new SplittableRandom(~rowCount);
        for (int centre = 0; centre < COUNT; centre++) {
            rows.read(first.nextInt(rowCount), vector);
            for (int i = 0; i < dimension; i++) {
                components[i * COUNT + centre] = vector[i];
            }
        }
        measure();
    }

    /** Returns the number of rows at the start of training. */
    int rowCount() {
        return rowCount;
    }

    private void measure() {
        Arrays.fill(halves, 0);
        for (int i = 0; i < components.length; i++) {
            halves[i % COUNT] += components[i] * components[i] / 2;
        }
    }

    /**
     * Processes up to {@code count} sampled rows.
     *
     * @return whether training is complete
     */
    boolean improve(int count) {
        for (int left = count; left > 0 && turn < TURNS; left--) {
            rows.read(sample.nextInt(rowCount), vector);
            int centre = nearest(vector, scores);
            counts[centre]++;
            for (int i = 0; i < vector.length; i++) {
                sums[i * COUNT + centre] += vector[i];
            }
            if (++next == sampled) {
                move();
            }
        }
        if (turn < TURNS) {
            return false;
        }
        sums = new float[0];
        return true;
    }

    /** Moves each centroid to the mean of its assigned rows. Centroids of empty clusters are unchanged. */
    private void move() {
        for (int i = 0; i < components.length; i++) {
            int count = counts[i % COUNT];
            components[i] = count == 0 ? components[i] : sums[i] / count;
        }
        Arrays.fill(sums, 0);
        Arrays.fill(counts, 0);
        measure();
        sample = new SplittableRandom(rowCount);
        next = 0;
        turn++;
    }

    /**
     * Computes {@code |c|^2 / 2 - <q, c>} for each centroid c, which ranks centroids by distance from the query q.
     *
     * @param into receives {@link #COUNT} scores
     */
    @HotPath
    void score(float[] query, float[] into) {
        CentreScores.score(query, components, halves, into);
    }

    /** Returns coordinate {@code i} of a centroid. */
    @HotPath
    float component(int centre, int i) {
        return components[i * COUNT + centre];
    }

    /** Returns the nearest centroid, overwriting the given array with the scores. */
    @HotPath
    int nearest(float[] query, float[] into) {
        score(query, into);
        int nearest = 0;
        for (int centre = 1; centre < COUNT; centre++) {
            nearest = into[centre] < into[nearest] ? centre : nearest;
        }
        return nearest;
    }
}
