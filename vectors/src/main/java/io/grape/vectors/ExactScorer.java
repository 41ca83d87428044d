package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.platform.PageProbe;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.DenseVectors;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Scores the rows of a dense column at full precision and collects the top k. Rows are ranked by their reported
 * score, so that merging the results of several stores gives the same order as searching one.
 *
 * <p>Distances are squared for Euclidean, {@code 2 - 2 cos} for cosine, negated for dot product and plain for Manhattan.
 *
 * <p>Owned by a {@link Searcher}. Allocation-free. Not thread-safe.
 */
final class ExactScorer {
    private static final int MAX_BLOCK_ROWS = 256;
    private static final int MAX_BLOCK_BYTES = 1 << 20;

    /** If a filter allows at most one row in this many, its rows are scored individually. */
    private static final int SPARSE_DIVISOR = 2;

    private final MappedView view;
    private final int columnId;
    private final Metric metric;
    private final DenseVectors vectors;
    private final int strideBytes;
    private final QueryDistance distance;
    private final TopK topK;
    private final float[] distances;
    private final PageProbe probe = new PageProbe();
    private @Nullable RowFilter filter;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private long scanned;

    ExactScorer(MappedView view, Column column, DenseVectors vectors, QueryDistance distance, TopK topK) {
        this.view = view;
        this.columnId = column.id();
        this.metric = column.metric();
        this.vectors = vectors;
        this.strideBytes = DenseVectors.strideBytes(column);
        this.distance = distance;
        this.topK = topK;
        this.distances = new float[Math.min(MAX_BLOCK_ROWS, Integer.highestOneBit(MAX_BLOCK_BYTES / strideBytes))];
    }

    /** Starts a new search. */
    @HotPath
    void begin(SearchParameters parameters) {
        filter = parameters.filter();
        meter = parameters.meter();
        scanned = 0;
    }

    /** Ends a search, releasing its filter, and returns the number of rows scanned. */
    @HotPath
    long end() {
        filter = null;
        return scanned;
    }

    /** Returns whether a row is live in the snapshot and has a vector. Accepts any row number; ignores the filter. */
    @HotPath
    boolean isVisible(int row) {
        return view.isLive(row) && vectors.has(row);
    }

    /** Starts reading a row's vector from disk. Returns false if the vectors appear to be in memory. */
    @HotPath
    boolean requestVector(int row) {
        return view.prefetch(row, columnId);
    }

    /** Like {@link #requestVector}, for the payload that a filter will test. */
    @HotPath
    boolean requestPayload(int row) {
        return view.prefetch(row, Row.PAYLOAD);
    }

    /** Scores a visible row that matches the filter, keeps it if it is competitive, and returns its distance. */
    @HotPath
    float collect(int row) {
        float value = distance.to(vectors.address(row));
        float key = key(value);
        if (key <= topK.threshold()) {
            topK.offer(key, row);
        }
        return toDistance(value);
    }

    /** Returns the distance of a graph node, visible or not, without collecting it. */
    @HotPath
    float distanceTo(int row) {
        return vectors.has(row) ? toDistance(distance.to(vectors.address(row))) : Float.POSITIVE_INFINITY;
    }

    @HotPath
    private float toDistance(float value) {
        return metric == Metric.COSINE ? 2 + 2 * value : value;
    }

    /** Discards the collected rows, so that they can be collected again, but keeps {@link #worstDistance}. */
    @HotPath
    void restart() {
        topK.restart();
    }

    /** Returns whether competitive rows were found to have equal scores since the last call. */
    @HotPath
    boolean pollTie() {
        return topK.pollTie();
    }

    /** Collects the visible, matching rows from {@code from} up to {@code to}, which may exceed the row count. */
    @HotPath
    void collectRange(int from, int to) {
        int end = Math.min(to, view.rowCount());
        int first = Math.max(from, vectors.firstRow());
        if (filter != null && hasSparseFilter()) {
            collectMatches(filter.rows(), first, end);
            return;
        }
        while (first < end) {
            int count = Math.min(Math.min(distances.length, end - first), vectors.contiguousRows(first));
            meter.charge((long) count * strideBytes);
            // Points are often overwritten or deleted in the order in which they were written.
            if (hasVisibleRow(first, count)) {
                vectors.readAhead(first, count, probe);
                distance.toAll(vectors.address(first), count, distances);
                collectBlock(first, count);
                scanned += count;
            }
            first += count;
        }
    }

    /** Returns whether it is faster to list the filter's matches than to test the competitive rows. */
    @HotPath
    boolean hasSparseFilter() {
        return filter != null && filter.isExact() && filter.estimate() <= view.rowCount() / SPARSE_DIVISOR;
    }

    @HotPath
    private boolean hasVisibleRow(int first, int count) {
        for (int row = first; row < first + count; row++) {
            if (isVisible(row)) {
                return true;
            }
        }
        return false;
    }

    @HotPath
    private void collectMatches(RoaringBitmap rows, int from, int to) {
        int count = 0;
        for (long row = rows.nextValue(from); row >= 0 && row < to; row = rows.nextValue((int) row + 1)) {
            if (count++ % MAX_BLOCK_ROWS == 0) {
                requestMatches(rows, row, to);
            }
            meter.charge(strideBytes);
            if (isVisible((int) row)) {
                collect((int) row);
            }
            scanned++;
        }
    }

    @HotPath
    private void requestMatches(RoaringBitmap rows, long first, int to) {
        long row = first;
        for (int i = 0; i < MAX_BLOCK_ROWS && row >= 0 && row < to && requestVector((int) row); i++) {
            row = rows.nextValue((int) row + 1);
        }
    }

    @HotPath
    private void collectBlock(int first, int count) {
        float threshold = topK.threshold();
        for (int i = 0; i < count; i++) {
            float key = key(distances[i]);
            if (key <= threshold && isVisible(first + i) && (filter == null || filter.test(first + i))) {
                topK.offer(key, first + i);
                threshold = topK.threshold();
            }
        }
    }

    /** Only a damaged vector has a distance that is not finite. Ranking it first makes the search verify it. */
    @HotPath
    private float key(float value) {
        if (!Float.isFinite(value)) {
            return Float.NEGATIVE_INFINITY;
        }
        return metric == Metric.EUCLIDEAN ? (float) Math.sqrt(value) : value;
    }

    /** Returns whether k rows are collected. */
    @HotPath
    boolean isFull() {
        return topK.isFull();
    }

    /** Returns the worst competitive score, negated if larger ones are nearer. */
    @HotPath
    float worstKey() {
        return topK.threshold();
    }

    /** Returns the largest competitive distance. Until k rows are collected, only the score limit bounds it. */
    @HotPath
    float worstDistance() {
        float key = topK.threshold();
        return switch (metric) {
            case COSINE -> 2 + 2 * key;
            // The key is a rounded root, whose square can be below the distance of a row that ties.
            case EUCLIDEAN -> Math.nextUp(key) * Math.abs(Math.nextUp(key));
            case DOT, MANHATTAN -> key;
        };
    }
}
