package io.grape.benchmarks.stores;

import java.io.IOException;
import java.util.List;

/**
 * A vector store under test, running as one or more local processes. Only {@link #connect} may be called
 * concurrently.
 */
interface VectorStore extends AutoCloseable {
    /** Returns the name shown in the report. */
    String name();

    /** Describes the settings that affect the results. */
    String settings();

    /** Opens a new session. */
    Session connect() throws IOException;

    /**
     * Blocks until every point is indexed. Called once after the initial load.
     *
     * @return the {@link System#nanoTime} at which indexing finished
     */
    long finishIndexing() throws IOException;

    /**
     * Returns the {@code ef} values to try, in ascending order. The first that reaches the target recall is measured.
     */
    List<Integer> efValues();

    /** Returns the resident memory of the store's processes, counting shared pages once. */
    double residentBytes() throws IOException;

    @Override
    void close() throws IOException;

    /** A blocking connection to a store. Not thread-safe. */
    interface Session extends AutoCloseable {
        /** Upserts points with consecutive ids and returns once they are durable. */
        void upsert(long firstId, float[][] vectors) throws IOException;

        /**
         * Searches for the nearest points.
         *
         * @param ef candidate list size, one of {@link VectorStore#efValues}
         * @param resultIds receives the ids, nearest first
         * @return the number of results
         */
        int search(float[] query, int ef, int[] resultIds) throws IOException;

        @Override
        void close() throws IOException;
    }
}
