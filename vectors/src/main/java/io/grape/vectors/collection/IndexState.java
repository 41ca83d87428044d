package io.grape.vectors.collection;

/** State of a collection's graph index. */
public enum IndexState {
    /** Indexing is disabled, or has ended at a damaged vector. */
    OFF,
    /** The collection has too few rows to need a graph yet. */
    SMALL,
    /** The graph exists, and rows are inserted as they arrive. */
    BUILDING,
    /** Indexing is suspended because the disk or the disk budget is full. Searches scan the unindexed rows. */
    OUT_OF_SPACE
}
