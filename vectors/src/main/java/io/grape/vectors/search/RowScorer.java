package io.grape.vectors.search;

/** Compares rows with one query exactly, verifying each vector. Valid until the snapshot of its view ends. */
@FunctionalInterface
public interface RowScorer {
    /**
     * Returns a similarity that is larger for nearer rows: the dot product, the cosine, the negated squared Euclidean
     * distance or the negated Manhattan distance. Returns NaN if the row has no value in the column.
     */
    float similarity(int row);
}
