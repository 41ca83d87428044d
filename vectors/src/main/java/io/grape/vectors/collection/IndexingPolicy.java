package io.grape.vectors.collection;

/**
 * Decides whether indexing runs now or yields the CPU to other work. Called by the indexing threads on every duty
 * cycle, so implementations must not block.
 */
@FunctionalInterface
public interface IndexingPolicy {
    /**
     * Returns whether a collection's rows may be indexed now.
     *
     * @param unindexedBytes size of the vectors waiting to be indexed
     * @param maxUnindexedBytes backlog size above which writes are delayed
     */
    boolean mayIndex(long unindexedBytes, long maxUnindexedBytes);

    /**
     * Returns whether a backlog that has been quantized should grow further before it is indexed.
     *
     * @param quantizedBytes how much of it a search would read
     */
    default boolean expectsMoreRows(long quantizedBytes, long maxUnindexedBytes) {
        return false;
    }

    /** Returns whether work that no search depends on should pause, because clients are delayed. */
    default boolean shouldYield() {
        return false;
    }

    /** Returns whether searches are arriving, in which case half of the indexing threads pause. */
    default boolean isSearching() {
        return false;
    }
}
