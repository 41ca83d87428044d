package io.grape.vectors.search;

import java.util.List;

/**
 * Ranks the rows of a dense column by a function of their similarities to several vectors.
 *
 * @param examples the vectors to compare each row with, at least one
 * @param score the ranking
 * @param guide the order in which a graph search expands rows; at least the score, and higher for a row that scores
 *     poorly but is near good ones
 * @param origins vectors near which the best rows are likely, from which a graph search starts; none forces a scan
 * @param maxScore a score that no row exceeds and many may have, or infinity
 */
public record ExampleQuery(List<float[]> examples, Score score, Score guide, List<float[]> origins, float maxScore) {
    /** Combines similarities, as defined by {@link RowScorer}. */
    @FunctionalInterface
    public interface Score {
        /** Returns a score that is larger for better rows. The array starts with one similarity per example. */
        float of(float[] similarities);

        /** Returns the score of a row, given one scorer per example. */
        default float of(List<RowScorer> examples, int row) {
            float[] similarities = new float[examples.size()];
            for (int i = 0; i < similarities.length; i++) {
                similarities[i] = examples.get(i).similarity(row);
            }
            return of(similarities);
        }
    }
}
