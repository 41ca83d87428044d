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
    public static final int DEFAULT_EF = 0;

    /** How the id set filters results. */
    public enum IdFilterMode {
        /** The id set is ignored. */
        NONE,
        /** Only points in the id set may be returned. */
        ALLOWED,
        /** Points in the id set are excluded. */
        DENIED
    }

    private final IdSet ids = new IdSet();
    private IdFilterMode idFilterMode = IdFilterMode.NONE;
    private @Nullable RowFilter filter;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private int ef;
    private boolean exact;
    private float scoreLimit = Float.NaN;
    private @Nullable RoaringBitmap rows;
    private @Nullable NanoClock clock;
    private long deadlineNs;

    /** Restores the defaults: an unfiltered approximate search with the default {@code ef} and no deadline. */
    @HotPath
    public SearchParameters reset() {
        ids.clear();
        idFilterMode = IdFilterMode.NONE;
        ef = DEFAULT_EF;
        exact = false;
        filter = null;
        meter = WorkMeter.UNLIMITED;
        scoreLimit = Float.NaN;
        rows = null;
        clock = null;
        return this;
    }

    /** Sets the candidate list size for graph search, or {@link #DEFAULT_EF} for the default. */
    @HotPath
    public SearchParameters ef(int candidates) {
        ef = candidates;
        return this;
    }

    /** Sets whether to score every point instead of using the graph. */
    @HotPath
    public SearchParameters exact(boolean enabled) {
        exact = enabled;
        return this;
    }

    /**
     * Sets the inclusive score threshold: a minimum for dot and cosine, or a maximum for Euclidean distance. NaN
     * disables it.
     */
    @HotPath
    public SearchParameters scoreLimit(float limit) {
        scoreLimit = limit;
        return this;
    }

    /** Sets how {@link #ids} filters results. Populate the set before searching. */
    @HotPath
    public SearchParameters idFilterMode(IdFilterMode mode) {
        idFilterMode = mode;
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
    public SearchParameters deadline(NanoClock nanoClock, long expiryNs) {
        clock = nanoClock;
        deadlineNs = expiryNs;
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

    /** Returns the mutable id set used for filtering. */
    @HotPath
    public IdSet ids() {
        return ids;
    }

    @HotPath
    public IdFilterMode idFilterMode() {
        return idFilterMode;
    }

    @HotPath
    public @Nullable RoaringBitmap rows() {
        return rows;
    }

    /** Returns whether a point passes the id and row filters. */
    @HotPath
    public boolean accepts(int row, long idHigh, long idLow) {
        if (idFilterMode != IdFilterMode.NONE
                && ids.contains(idHigh, idLow) != (idFilterMode == IdFilterMode.ALLOWED)) {
            return false;
        }
        return rows == null || rows.contains(row);
    }

    /** Returns true if no id or row filter is set. */
    @HotPath
    public boolean acceptsAll() {
        return idFilterMode == IdFilterMode.NONE && rows == null;
    }

    /** Returns whether the deadline has passed. */
    @HotPath
    public boolean isExpired() {
        return clock != null && clock.nanoTime() - deadlineNs >= 0;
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
