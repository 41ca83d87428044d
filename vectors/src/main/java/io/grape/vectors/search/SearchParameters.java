package io.grape.vectors.search;

import io.grape.platform.HotPath;
import org.jspecify.annotations.Nullable;

/**
 * Search options other than the query vector and k. To reuse an instance, call {@link #reset} and set the non-default
 * options.
 *
 * <p>Not thread-safe.
 */
public final class SearchParameters {
    /** Lets the searcher choose {@code ef}. */
    public static final int DEFAULT_EF = 0;

    private @Nullable RowFilter filter;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private int ef;
    private double share = 1;
    private boolean exact;
    private float scoreLimit = Float.NaN;

    /** Restores the defaults: an unfiltered approximate search with the default {@code ef} and no meter. */
    @HotPath
    public SearchParameters reset() {
        ef = DEFAULT_EF;
        share = 1;
        exact = false;
        filter = null;
        meter = WorkMeter.UNLIMITED;
        scoreLimit = Float.NaN;
        return this;
    }

    /** Sets the candidate list size for graph search, or {@link #DEFAULT_EF} for the default. */
    @HotPath
    public SearchParameters ef(int candidates) {
        ef = candidates;
        return this;
    }

    /**
     * Declares that the store holds a random fraction, from 0 to 1, of the points whose results will be merged. This
     * lowers the default {@code ef} of a nearest search.
     */
    @HotPath
    public SearchParameters share(double fraction) {
        share = fraction;
        return this;
    }

    @HotPath
    public double share() {
        return share;
    }

    /** Sets whether the results must be those of scoring every point. */
    @HotPath
    public SearchParameters exact(boolean enabled) {
        exact = enabled;
        return this;
    }

    /**
     * Sets the inclusive score threshold: a minimum for dot and cosine, or a maximum for the distances. NaN
     * disables it.
     */
    @HotPath
    public SearchParameters scoreLimit(float limit) {
        scoreLimit = limit;
        return this;
    }

    @HotPath
    public int ef() {
        return ef;
    }

    @HotPath
    public boolean isExact() {
        return exact;
    }

    @HotPath
    public float scoreLimit() {
        return scoreLimit;
    }

    /** Restricts the search to the rows that pass a filter, or to all rows if it is null. */
    @HotPath
    public SearchParameters filter(@Nullable RowFilter rowFilter) {
        filter = rowFilter;
        return this;
    }

    @HotPath
    public @Nullable RowFilter filter() {
        return filter;
    }

    /** Sets the meter that the search charges for its work. */
    @HotPath
    public SearchParameters meter(WorkMeter workMeter) {
        meter = workMeter;
        return this;
    }

    @HotPath
    public WorkMeter meter() {
        return meter;
    }
}
