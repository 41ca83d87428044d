package io.grape.vectors.query;

import io.grape.platform.HotPath;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Search options other than the query vector and k. To reuse an instance, call {@link #reset} and set the non-default
 * options.
 *
 * <p>A point must pass every filter that is set. Not thread-safe.
 */
public final class SearchParameters {
    /** Lets the searcher choose {@code ef}. */
    public static final int DEFAULT_BEAM = 0;

    /** How the id set filters results. */
    public enum Ids {
        /** The id set is ignored. */
        NONE,
        /** Only points in the id set may be returned. */
        ALLOWED,
        /** Points in the id set are excluded. */
        DENIED
    }

    private final IdSet ids = new IdSet();
    private Ids idsMean = Ids.NONE;
    private int beam;
    private boolean exact;
    private float scoreLimit = Float.NaN;
    private @Nullable RoaringBitmap rows;
    private @Nullable NanoClock clock;
    private long deadlineNs;

    /** Restores the defaults: an unfiltered approximate search with the default {@code ef} and no deadline. */
    @HotPath
    public SearchParameters reset() {
        ids.clear();
        idsMean = Ids.NONE;
        beam = DEFAULT_BEAM;
        exact = false;
        scoreLimit = Float.NaN;
        rows = null;
        clock = null;
        return this;
    }

    /** Sets the candidate list size for graph search, or {@link #DEFAULT_BEAM} for the default. */
    @HotPath
    public SearchParameters beam(int candidates) {
        beam = candidates;
        return this;
    }

    /** Sets whether to score every point instead of using the graph. */
    @HotPath
    public SearchParameters exact(boolean wanted) {
        exact = wanted;
        return this;
    }

    /**
     * Sets the inclusive score threshold: a minimum for dot and cosine, or a maximum for Euclidean distance. NaN
     * disables it.
     */
    @HotPath
    public SearchParameters scoreLimit(float worst) {
        scoreLimit = worst;
        return this;
    }

    /** Sets how {@link #ids} filters results. Populate the set before searching. */
    @HotPath
    public SearchParameters idsMean(Ids meaning) {
        idsMean = meaning;
        return this;
    }

    /**
     * Restricts the search to the given row numbers, as returned by {@code PointReader.row}. An overwritten point
     * moves to a new row and no longer matches.
     *
     * @param allowed allowed rows, or null for all; must not be modified during a search
     */
    @HotPath
    public SearchParameters rows(@Nullable RoaringBitmap allowed) {
        rows = allowed;
        return this;
    }

    /** Sets a deadline at which the search stops and returns partial results. */
    @HotPath
    public SearchParameters deadline(NanoClock nanoClock, long atNs) {
        clock = nanoClock;
        deadlineNs = atNs;
        return this;
    }

    @HotPath
    public int beam() {
        return beam;
    }

    @HotPath
    public boolean isExact() {
        return exact;
    }

    @HotPath
    public float scoreLimit() {
        return scoreLimit;
    }

    /** Returns the mutable id set used for filtering. */
    @HotPath
    public IdSet ids() {
        return ids;
    }

    @HotPath
    public Ids idsMean() {
        return idsMean;
    }

    @HotPath
    public @Nullable RoaringBitmap rows() {
        return rows;
    }

    /** Returns whether a point passes the id and row filters. */
    @HotPath
    public boolean accepts(int row, long idMost, long idLeast) {
        if (idsMean != Ids.NONE && ids.contains(idMost, idLeast) != (idsMean == Ids.ALLOWED)) {
            return false;
        }
        return rows == null || rows.contains(row);
    }

    /** Returns true if no id or row filter is set. */
    @HotPath
    public boolean acceptsAll() {
        return idsMean == Ids.NONE && rows == null;
    }

    /** Returns whether the deadline has passed. */
    @HotPath
    public boolean isExpired() {
        return clock != null && clock.nanoTime() - deadlineNs >= 0;
    }
}
