package io.grape.benchmarks.vectors.driver;

import java.io.IOException;

/** Adapter for one library's on-disk vector index. Not thread-safe. */
interface Index extends AutoCloseable {
    /** Builds and saves the index. */
    void build(int threads) throws IOException, InterruptedException;

    /** Opens a previously built index. */
    void open() throws IOException;

    /** Does what an engine would have done in the background before it gets some queries. It is not measured. */
    default void prepare(float[][] queries, int ef) {}

    /**
     * Searches for the nearest neighbours of a query.
     *
     * @param ef candidate list size
     * @param resultIds receives the row numbers, nearest first
     * @return the number of results
     */
    int search(float[] query, int ef, int[] resultIds) throws IOException;

    @Override
    void close() throws IOException;
}
