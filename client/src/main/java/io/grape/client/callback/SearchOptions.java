package io.grape.client.callback;

import io.grape.platform.HotPath;

/**
 * Optional search parameters. Instances are immutable and can be shared; each method returns a modified copy.
 *
 * <pre>{@code
 * SearchOptions options = SearchOptions.DEFAULT.withEf(200).withScoreLimit(0.8f);
 * }</pre>
 */
public final class SearchOptions {
    /** A search that is approximate if the collection has a graph index. */
    public static final SearchOptions DEFAULT = new SearchOptions(false, 0, Float.NaN);

    /** An exhaustive search, which returns the true nearest neighbors. */
    public static final SearchOptions EXACT = DEFAULT.exact();

    private final boolean exact;
    private final int ef;
    private final float scoreLimit;

    private SearchOptions(boolean exact, int ef, float scoreLimit) {
        this.exact = exact;
        this.ef = ef;
        this.scoreLimit = scoreLimit;
    }

    /**
     * Requests an exhaustive search, which is slower on large collections but returns the true nearest neighbors.
     *
     * @return a modified copy of these options
     */
    public SearchOptions exact() {
        return new SearchOptions(true, ef, scoreLimit);
    }

    /**
     * Sets {@code ef}, the size of the candidate list in a graph search. Higher values improve recall at the cost of
     * latency. An {@linkplain #exact() exact} search that sets it is rejected with {@code INVALID_EF}.
     *
     * @param candidates the list size, or 0 to let the server choose
     * @return a modified copy of these options
     */
    public SearchOptions withEf(int candidates) {
        return new SearchOptions(exact, candidates, scoreLimit);
    }

    /**
     * Excludes hits that score worse than a threshold.
     *
     * @param threshold the minimum dot product or cosine similarity, or the maximum Euclidean distance; NaN for no
     *     limit
     * @return a modified copy of these options
     */
    public SearchOptions withScoreLimit(float threshold) {
        return new SearchOptions(exact, ef, threshold);
    }

    /** Returns whether the search is exhaustive. */
    @HotPath
    public boolean isExact() {
        return exact;
    }

    /** Returns the size of the candidate list, or 0 if the server chooses it. */
    @HotPath
    public int ef() {
        return ef;
    }

    /** Returns the threshold, or NaN if there is none. */
    @HotPath
    public float scoreLimit() {
        return scoreLimit;
    }
}
