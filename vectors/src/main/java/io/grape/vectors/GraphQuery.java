package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.LostNodes;
import io.grape.vectors.segment.Segment;
import io.grape.vectors.unindexed.TailScan;
import java.util.Arrays;

/**
 * Runs the approximate part of a search: collects candidates from the graph by estimated distance, then rescores the
 * best of them at full precision.
 *
 * <p>Candidates are rescored in order of their estimates. Rescoring stops when the next estimate exceeds the current
 * k-th best distance by more than {@value #ERRORS} times the root-mean-square estimation error observed so far. If
 * the error is as large as the differences between candidates, as in a tight cluster far from the quantization
 * centroid, all {@code ef} candidates are rescored.
 *
 * <p>Not thread-safe. The caller must hold a reader pin during a search.
 */
final class GraphQuery implements AutoCloseable {
    /** Rescoring stops at this many standard errors above the k-th best distance. */
    private static final float ERRORS = 3;

    /** Minimum number of rows to rescore, needed to measure the estimation error. */
    private static final int LEAST = 8;

    /** Number of rows prefetched as a batch before the first of them is scored. */
    private static final int ROWS_AHEAD = 16;

    private static final int FEW_ROWS_AHEAD = 4;

    private final GraphSearcher searcher;
    private final StoreRows rows;
    private final int dimension;
    private final TailScan tail;
    private long ahead;
    /** Number of candidates from the last graph search that have been prefetched. */
    private int fetched;

    GraphQuery(StoreGraph graph, StoreRows rows) {
        this.searcher = new GraphSearcher(graph.graph());
        this.tail = new TailScan(graph.tail(), searcher);
        this.rows = rows;
        this.dimension = graph.graph().config().dimension();
    }

    /** Starts a search and returns the number of indexed rows it covers. Call before taking the read snapshot. */
    @HotPath
    int begin() {
        int linked = searcher.begin();
        tail.begin(linked);
        return linked;
    }

    /** Returns the number of graph nodes, including those of deleted rows. */
    @HotPath
    long nodeCount() {
        return searcher.nodeCount();
    }

    /**
     * Searches the graph and offers the visible candidates that pass the filters to the scorer.
     *
     * @param query query vector, normalized to unit length for cosine
     * @param k number of results that the scorer keeps
     * @param nearest number of candidates that the graph search must find
     * @return the number of rows rescored
     */
    @HotPath
    int search(float[] query, int k, int nearest, int beam, RowScan scan, Segment[] segments, long snapshot) {
        float[] vector = searcher.vector();
        System.arraycopy(query, 0, vector, 0, dimension);
        Arrays.fill(vector, dimension, vector.length, 0);
        searcher.prepare();
        int near = 0;
        // Usually one pass. If early termination left too few eligible candidates, repeat with the full ef.
        for (int needed = nearest; ; needed = beam) {
            near = searcher.search(beam, needed);
            fetched = 0;
            if (!searcher.endedEarly() || hasVisible(k, near, scan, segments, snapshot)) {
                break;
            }
        }
        LostNodes lost = searcher.lost();
        int least = Math.max(k, LEAST);
        int scored = 0;
        float squaredErrors = 0;
        for (int i = 0; i < near; i++) {
            if (scored >= least && isBeyond(searcher.estimate(i) - scan.worstDistance(), squaredErrors / scored)) {
                break;
            }
            fetchFrom(i, least, near, segments);
            int row = searcher.row(i);
            Segment segment = segments[rows.segment(row)];
            int ordinal = rows.ordinal(row);
            if (!lost.contains(row) && scan.mayFind(segment, ordinal, snapshot)) {
                float error = scan.offerExactly(segment, ordinal) - searcher.estimate(i);
                squaredErrors += error * error;
                scored++;
            }
        }
        return scored;
    }

    /** Scores the rows of unreachable nodes, which {@link #search} skips. */
    @HotPath
    void scanLost(RowScan scan, Segment[] segments, long snapshot) {
        LostNodes lost = searcher.lost();
        int count = lost.count();
        for (int first = 0; first < count && !scan.stopIfExpired(); first += ROWS_AHEAD) {
            int end = Math.min(count, first + ROWS_AHEAD);
            long read = 0;
            for (int i = first; i < end; i++) {
                read += rows.touch(lost.row(i));
            }
            ahead = read;
            for (int i = first; i < end; i++) {
                offer(lost.row(i), scan, segments, snapshot);
            }
            scan.countScanned(end - first);
        }
    }

    /**
     * Scores the unindexed rows, pruning by their quantized codes where available. Must follow {@link #search}.
     *
     * @param linked number of rows covered by the graph search
     * @param beam candidate list size of the graph search
     */
    @HotPath
    void scanTail(int linked, int beam, RowScan scan, Segment[] segments, long snapshot) {
        int next = linked;
        if (tail.from() < tail.end()) {
            scan.scanRange(linked, tail.from(), segments, snapshot);
            tail.prepare(beam);
            while (tail.hasNext() && !scan.stopIfExpired()) {
                offerPicked(tail.pick(scan.worstDistance()), scan, segments, snapshot);
            }
            next = tail.end();
        }
        scan.scanRange(next, Integer.MAX_VALUE, segments, snapshot);
    }

    /** Scores the eligible unindexed rows that survived pruning. */
    @HotPath
    private void offerPicked(int count, RowScan scan, Segment[] segments, long snapshot) {
        for (int first = 0; first < count; first += ROWS_AHEAD) {
            int end = Math.min(count, first + ROWS_AHEAD);
            long read = 0;
            for (int i = first; i < end; i++) {
                read += rows.touch(tail.picked(i));
            }
            ahead = read;
            for (int i = first; i < end; i++) {
                offer(tail.picked(i), scan, segments, snapshot);
            }
        }
        scan.countScanned(count);
    }

    @HotPath
    private void offer(int row, RowScan scan, Segment[] segments, long snapshot) {
        Segment segment = segments[rows.segment(row)];
        if (scan.mayFind(segment, rows.ordinal(row), snapshot)) {
            scan.offerExactly(segment, rows.ordinal(row));
        }
    }

    /** Returns whether at least k candidates are visible and pass the filters. */
    @HotPath
    private boolean hasVisible(int k, int near, RowScan scan, Segment[] segments, long snapshot) {
        LostNodes lost = searcher.lost();
        int visible = 0;
        for (int i = 0; i < near && visible < k; i++) {
            fetchFrom(i, Math.max(k, LEAST), near, segments);
            int row = searcher.row(i);
            boolean counts =
                    !lost.contains(row) && scan.mayFind(segments[rows.segment(row)], rows.ordinal(row), snapshot);
            visible += counts ? 1 : 0;
        }
        return visible >= k;
    }

    /** Returns whether a distance gap is too large to be explained by estimation error. */
    @HotPath
    private static boolean isBeyond(float gap, float squaredError) {
        return gap > 0 && gap * gap > ERRORS * ERRORS * squaredError;
    }

    /**
     * Prefetches a batch of candidates starting at index {@code i}, unless already done. Batches are smaller beyond
     * the required count, because those rows may never be scored.
     */
    @HotPath
    private void fetchFrom(int i, int needed, int near, Segment[] segments) {
        if (i < fetched) {
            return;
        }
        int end = Math.min(near, i < needed ? Math.min(needed, i + ROWS_AHEAD) : i + FEW_ROWS_AHEAD);
        long read = 0;
        for (int next = i; next < end; next++) {
            int row = searcher.row(next);
            read += segments[rows.segment(row)].touch(rows.ordinal(row));
        }
        ahead = read;
        fetched = end;
    }

    /** Exposes the sum of the prefetch reads so that the JIT cannot eliminate them. */
    long ahead() {
        return ahead;
    }

    @Override
    public void close() {
        searcher.close();
        tail.close();
    }
}
