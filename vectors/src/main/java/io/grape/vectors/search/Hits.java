package io.grape.vectors.search;

/** The verified results of a search, nearest first and ties by id. Valid until the view's next search. */
public interface Hits {
    /** Returns the number of results. */
    int count();

    /** Returns the row of result {@code i}. */
    int row(int i);

    /** Returns the score of result {@code i}: the value of the metric, or the score of an {@link ExampleQuery}. */
    float score(int i);

    /** Returns whether the results are guaranteed to be the nearest points that pass the filters. */
    boolean isExact();

    /** Returns the candidate list size that was used, or 0 if the search had none. */
    int ef();

    /** Returns the number of rows scanned, including deleted rows but excluding visited graph nodes. */
    long scannedRows();

    /** Returns how the search was executed. */
    SearchStrategy strategy();

    /** Returns the number of graph nodes visited, and of other rows that were scored by their codes. */
    long visitedRows();
}
