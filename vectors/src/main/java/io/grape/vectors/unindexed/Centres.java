package io.grape.vectors.unindexed;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.CentreScores;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Points among the rows, each of which is near the rows of its cluster (Lloyd's k-means over a sample), in the space of the graph's codes.
 *
 * <p>Component by component, all centres of one behind the other. One thread calls {@link #improve} until it is done; any searches with them
 * then.
 */
final class Centres {
    /** Centres, and clusters of rows. */
    static final int COUNT = 1 << 8;

    /** Rows to make them of, at most: of a quarter as many, clusters are so unequal that a search looks at a third more rows. */
    private static final int MOST_SAMPLED = 1 << 14;

    /** One row of so many is in the sample, so that they take about a hundredth of the time that linking does. */
    private static final int SAMPLE_DIVISOR = 8;

    private static final int TURNS = 4;

    private final Rows rows;
    private final int rowCount;
    private final int sampled;
    private final float[] components;
    /** Half the squared length of each. */
    private final float[] halves = new float[COUNT];

    /** Only needed to make them, and gone when they are made. */
    private float[] sums;

    private final int[] counts = new int[COUNT];
    private final float[] vector;
    private final float[] scores = new float[COUNT];
    /** Draws the same sample in each turn. */
    private SplittableRandom sample;

    private int turn;
    private int next;

    /** Where the sample is read. */
    @FunctionalInterface
    interface Rows {
        /** Copies a row, in the space of the codes. */
        void read(int row, float[] into);
    }

    /**
     * Begins with some of the rows for centres.
     *
     * @param rowCount  rows to draw from
     * @param dimension components of each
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

    /** Rows that there were when they were begun. */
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
     * Goes on with some rows of the sample.
     *
     * @return whether the centres are where they should be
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

    /** Moves each centre to the mean of the rows that were nearest to it; one that had none stays. */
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
     * Scores all centres for a vector: half the squared distance, less what is the same for all.
     *
     * @param into takes {@link #COUNT} scores
     */
    @HotPath
    void score(float[] query, float[] into) {
        CentreScores.score(query, components, halves, into);
    }

    /** A component of a centre. */
    @HotPath
    float component(int centre, int i) {
        return components[i * COUNT + centre];
    }

    /** Returns the nearest centre; writes over the scores. */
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
