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

    /** Starts reading a row's vector from disk. Returns false if the vectors appear to be in memory. */
    boolean requestVector(int row);

    /** Like {@link #requestVector}, for the payload that a filter will test. */
    boolean requestPayload(int row);

    /** Scores a visible row that matches the filter, keeps it if it is competitive, and returns its distance. */
    float collect(int row);

    /** Returns the distance of a graph node, visible or not, without collecting it. */
    float distanceTo(int row);

    /** Discards the collected rows, so that they can be collected again, but keeps {@link #worstDistance}. */
    void restart();

    /** Returns whether competitive rows were found to have equal scores since the last call. */
    boolean pollTie();

    /** Collects the visible, matching rows from {@code from} up to {@code to}, which may exceed the row count. */
    void collectRange(int from, int to);

    /** Returns the largest competitive distance. Until k rows are collected, only the score limit bounds it. */
    float worstDistance();
}
