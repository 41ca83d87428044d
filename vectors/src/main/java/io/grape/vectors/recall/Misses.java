package io.grape.vectors.recall;

import java.util.Arrays;

/** The shares of the true results that some audited queries missed, at each level of effort. Not thread-safe. */
final class Misses {
    /**
     * Counts as the squared miss of one more query. A few perfect queries would otherwise have no standard error, and prove any
     * target.
     */
    private static final double PRIOR_SQUARES = 0.25;

    private final double[] sums = new double[Calibration.LEVELS];
    private final double[] squares = new double[Calibration.LEVELS];
    private double count;

    /** Adds a query, after multiplying the weight of the earlier ones by {@code decay}. */
    void add(double[] misses, double decay) {
        for (int level = 0; level < sums.length; level++) {
            sums[level] = decay * sums[level] + misses[level];
            squares[level] = decay * squares[level] + misses[level] * misses[level];
        }
        count = decay * count + 1;
    }

    void clear() {
        Arrays.fill(sums, 0);
        Arrays.fill(squares, 0);
        count = 0;
    }

    void replaceWith(Misses other) {
        System.arraycopy(other.sums, 0, sums, 0, sums.length);
        System.arraycopy(other.squares, 0, squares, 0, squares.length);
        count = other.count;
    }

    /** Returns the total weight of the queries. */
    double count() {
        return count;
    }

    double mean(int level) {
        return sums[level] / count;
    }

    /** Returns twice the standard error of the mean, which gives a confidence of about 95 %. */
    double margin(int level) {
        return 2 * Math.sqrt(squares[level] - sums[level] * mean(level) + PRIOR_SQUARES) / count;
    }

    /** Returns the lowest level, from a given one, that misses at most a share more than the highest level does. */
    int lowestWithin(double share, int first) {
        int level = first;
        while (mean(level) > mean(sums.length - 1) + share) {
            level++;
        }
        return level;
    }

    /** Returns the lowest level that misses at most a share even with its margin, or the number of levels if none does. */
    int lowestProved(double allowed) {
        int level = 0;
        while (level < sums.length && mean(level) + margin(level) > allowed) {
            level++;
        }
        return level;
    }
}
