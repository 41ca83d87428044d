package io.grape.vectors;

/**
 * Scores rows of one snapshot against a query at full precision and keeps the best k.
 *
 * <p>Distances are squared for Euclidean, {@code 2 - 2 cos} for cosine, negated for dot product and plain for
 * Manhattan.
 */
interface RowCollector {
    /** Returns whether a row is live in the snapshot and has a vector. Accepts any row number; ignores the filter. */
    boolean isVisible(int row);

    /** Scores a visible row that matches the filter, keeps it if it is competitive, and returns its distance. */
    float collect(int row);

    /** Collects the visible, matching rows from {@code from} up to {@code to}, which may exceed the row count. */
    void collectRange(int from, int to);

    /** Returns the largest competitive distance. Until k rows are collected, only the score limit bounds it. */
    float worstDistance();
}
