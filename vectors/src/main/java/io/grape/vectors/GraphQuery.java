package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.UnreachableNodes;
import io.grape.vectors.segment.Segment;
import io.grape.vectors.unindexed.UnindexedScanner;
import java.util.Arrays;

/**
 * Runs the approximate part of a search: collects candidates from the graph by estimated distance, then rescores the
 * best of them at full precision.
 *
 * <p>Candidates are rescored in order of their estimates. Rescoring stops when the next estimate exceeds the current
 * k-th best distance by more than {@value #CUTOFF_STANDARD_ERRORS} times the root-mean-square estimation error
 * observed so far. If the error is as large as the differences between candidates, as in a tight cluster far from the
 * quantization centroid, all {@code ef} candidates are rescored.
 *
 * <p>Not thread-safe. The caller must hold a reader pin during a search.
 */
final class GraphQuery implements AutoCloseable {
    /** Rescoring stops at this many standard errors above the k-th best distance. */
    private static final float CUTOFF_STANDARD_ERRORS = 3;

    /** Minimum number of rows to rescore, needed to measure the estimation error. */
    private static final int MIN_RESCORED_ROWS = 8;

    /** Number of rows prefetched as a batch before the first of them is scored. */
    private static final int PREFETCH_ROWS = 16;

    private static final int SPECULATIVE_PREFETCH_ROWS = 4;

    private final GraphSearcher searcher;
    private final StoreRows rows;
    private final int dimension;
    private final UnindexedScanner unindexedScan;
    private long prefetchSink;
    /** Number of candidates from the last graph search that have been prefetched. */
    private int prefetchedCount;

    GraphQuery(StoreGraph graph, StoreRows rows) {
        this.searcher = new GraphSearcher(graph.graph());
        this.unindexedScan = new UnindexedScanner(graph.unindexedCodes(), searcher);
        this.rows = rows;
        this.dimension = graph.graph().config().dimension();
    }

    /** Starts a search and returns the number of indexed rows it covers. Call before taking the read snapshot. */
    @HotPath
    int begin() {
        int indexedRows = searcher.begin();
        unindexedScan.begin(indexedRows);
        return indexedRows;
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
     * @param minCandidates number of candidates that the graph search must find
     * @return the number of rows rescored
     */
    @HotPath
    int search(float[] query, int k, int minCandidates, int ef, ExactScorer scorer, Segment[] segments, long snapshot) {
        float[] vector = searcher.vector();
        System.arraycopy(query, 0, vector, 0, dimension);
        Arrays.fill(vector, dimension, vector.length, 0);
        searcher.prepare();
        int candidateCount = 0;
        // Usually one pass. If early termination left too few eligible candidates, repeat with the full ef.
        for (int requiredCount = minCandidates; ; requiredCount = ef) {
            candidateCount = searcher.search(ef, requiredCount);
            prefetchedCount = 0;
            if (!searcher.terminatedEarly() || hasEnoughEligible(k, candidateCount, scorer, segments, snapshot)) {
                break;
            }
        }
        UnreachableNodes unreachable = searcher.unreachable();
        int minRescored = Math.max(k, MIN_RESCORED_ROWS);
        int rescoredCount = 0;
        float squaredErrorSum = 0;
        for (int i = 0; i < candidateCount; i++) {
            if (rescoredCount >= minRescored
                    && exceedsErrorBound(
                            searcher.estimate(i) - scorer.worstDistance(), squaredErrorSum / rescoredCount)) {
                break;
            }
            prefetchFrom(i, minRescored, candidateCount, segments);
            int row = searcher.row(i);
            Segment segment = segments[rows.segment(row)];
            int ordinal = rows.ordinal(row);
            if (!unreachable.contains(row) && scorer.isEligible(segment, ordinal, snapshot)) {
                float error = scorer.scoreAndOffer(segment, ordinal) - searcher.estimate(i);
                squaredErrorSum += error * error;
                rescoredCount++;
            }
        }
        return rescoredCount;
    }

    /** Scores the rows of unreachable nodes, which {@link #search} skips. */
    @HotPath
    void scanUnreachable(ExactScorer scorer, Segment[] segments, long snapshot) {
        UnreachableNodes unreachable = searcher.unreachable();
        int count = unreachable.count();
        for (int first = 0; first < count && !scorer.stopIfExpired(); first += PREFETCH_ROWS) {
            int end = Math.min(count, first + PREFETCH_ROWS);
            long sink = 0;
            for (int i = first; i < end; i++) {
                sink += rows.prefetch(unreachable.row(i));
            }
            prefetchSink = sink;
            for (int i = first; i < end; i++) {
                offer(unreachable.row(i), scorer, segments, snapshot);
            }
            scorer.addScanned(end - first);
        }
    }

    /**
     * Scores the unindexed rows, pruning by their quantized codes where available. Must follow {@link #search}.
     *
     * @param indexedRows number of rows covered by the graph search
     * @param ef candidate list size of the graph search
     */
    @HotPath
    void scanUnindexed(int indexedRows, int ef, ExactScorer scorer, Segment[] segments, long snapshot) {
        int next = indexedRows;
        if (unindexedScan.from() < unindexedScan.end()) {
            scorer.scanRange(indexedRows, unindexedScan.from(), segments, snapshot);
            unindexedScan.prepare(ef);
            while (unindexedScan.hasNext() && !scorer.stopIfExpired()) {
                scoreCandidates(unindexedScan.nextCandidates(scorer.worstDistance()), scorer, segments, snapshot);
            }
            next = unindexedScan.end();
        }
        scorer.scanRange(next, Integer.MAX_VALUE, segments, snapshot);
    }

    /** Scores the eligible unindexed rows that survived pruning. */
    @HotPath
    private void scoreCandidates(int count, ExactScorer scorer, Segment[] segments, long snapshot) {
        for (int first = 0; first < count; first += PREFETCH_ROWS) {
            int end = Math.min(count, first + PREFETCH_ROWS);
            long sink = 0;
            for (int i = first; i < end; i++) {
                sink += rows.prefetch(unindexedScan.candidate(i));
            }
            prefetchSink = sink;
            for (int i = first; i < end; i++) {
                offer(unindexedScan.candidate(i), scorer, segments, snapshot);
            }
        }
        scorer.addScanned(count);
    }

    @HotPath
    private void offer(int row, ExactScorer scorer, Segment[] segments, long snapshot) {
        Segment segment = segments[rows.segment(row)];
        if (scorer.isEligible(segment, rows.ordinal(row), snapshot)) {
            scorer.scoreAndOffer(segment, rows.ordinal(row));
        }
    }

    /** Returns whether at least k candidates are visible and pass the filters. */
    @HotPath
    private boolean hasEnoughEligible(
            int k, int candidateCount, ExactScorer scorer, Segment[] segments, long snapshot) {
        UnreachableNodes unreachable = searcher.unreachable();
        int visible = 0;
        for (int i = 0; i < candidateCount && visible < k; i++) {
            prefetchFrom(i, Math.max(k, MIN_RESCORED_ROWS), candidateCount, segments);
            int row = searcher.row(i);
            boolean isEligible = !unreachable.contains(row)
                    && scorer.isEligible(segments[rows.segment(row)], rows.ordinal(row), snapshot);
            visible += isEligible ? 1 : 0;
        }
        return visible >= k;
    }

    /** Returns whether a distance gap is too large to be explained by estimation error. */
    @HotPath
    private static boolean exceedsErrorBound(float gap, float meanSquaredError) {
        return gap > 0 && gap * gap > CUTOFF_STANDARD_ERRORS * CUTOFF_STANDARD_ERRORS * meanSquaredError;
    }

    /**
     * Prefetches a batch of candidates starting at index {@code i}, unless already done. Batches are smaller beyond
     * the required count, because those rows may never be scored.
     */
    @HotPath
    private void prefetchFrom(int i, int requiredCount, int candidateCount, Segment[] segments) {
        if (i < prefetchedCount) {
            return;
        }
        int end = Math.min(
                candidateCount,
                i < requiredCount ? Math.min(requiredCount, i + PREFETCH_ROWS) : i + SPECULATIVE_PREFETCH_ROWS);
        long sink = 0;
        for (int next = i; next < end; next++) {
            int row = searcher.row(next);
            sink += segments[rows.segment(row)].prefetch(rows.ordinal(row));
        }
        prefetchSink = sink;
        prefetchedCount = end;
    }

    /** Exposes the sum of the prefetch reads so that the JIT cannot eliminate them. */
    long prefetchSink() {
        return prefetchSink;
    }

    @Override
    public void close() {
        searcher.close();
        unindexedScan.close();
    }
}
