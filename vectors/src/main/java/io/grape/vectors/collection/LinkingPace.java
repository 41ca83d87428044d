package io.grape.vectors.collection;

/**
 * Decides whether indexing runs now or yields the CPU to other work. Called by the indexing threads on every duty
 * cycle, so implementations must not block.
 */
@FunctionalInterface
public interface LinkingPace {
    /** Never defers indexing. */
    LinkingPace AT_ONCE = (tailBytes, maxTailBytes) -> true;

    /**
     * Returns whether a collection's rows may be indexed now.
     *
     * @param tailBytes size of the vectors waiting to be indexed
     * @param maxTailBytes backlog size above which writes are delayed
     */
    boolean mayLink(long tailBytes, long maxTailBytes);
}
