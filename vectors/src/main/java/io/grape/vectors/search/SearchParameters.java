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

    /** Turns the calibration of the default {@code ef} off. */
    public static final double NO_TARGET = 0;

    private @Nullable RowFilter filter;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private int ef;
    private double share = 1;
    private double effort = 1;
    private double recallTarget;
    private boolean exact;
    private float scoreLimit = Float.NaN;

    /** Restores the defaults: an unfiltered approximate search with the default {@code ef} and no meter. */
    @HotPath
    public SearchParameters reset() {
        ef = DEFAULT_EF;
        share = 1;
        effort = 1;
        recallTarget = NO_TARGET;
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

    /** Multiplies the default {@code ef}. Unlike a given {@code ef}, this lets the planner choose a sweep instead. */
    @HotPath
    public SearchParameters effort(double factor) {
        effort = factor;
        return this;
    }

    @HotPath
    public double effort() {
        return effort;
    }

    /** Has a nearest search without an {@code ef} audited, and its effort calibrated to this mean recall, which is below 1. */
    @HotPath
    public SearchParameters recallTarget(double recall) {
        recallTarget = recall;
        return this;
    }

    @HotPath
    public double recallTarget() {
        return recallTarget;
    }

    /** Returns the candidate list size of a search, given its default and what the calibration multiplies that by. */
    @HotPath
    public int ef(int k, int defaultEf, double calibratedEffort) {
        return ef == DEFAULT_EF
                ? Math.clamp(Math.round(defaultEf * effort * calibratedEffort), k, SearchPlanner.MAX_EF)
                : Math.max(k, ef);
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
