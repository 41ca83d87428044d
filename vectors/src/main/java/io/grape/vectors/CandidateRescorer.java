package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.graph.UnreachableNodes;
import io.grape.vectors.model.Metric;

/** Scores the candidates of a graph search exactly, for as long as they may be among the results. Not thread-safe. */
final class CandidateRescorer {
    /** Candidates are not rescored if they are this many standard errors above the k-th best distance. */
    static final float CUTOFF_STANDARD_ERRORS = 3;

    /** Minimum number of rows to rescore, needed to measure the estimation error. */
    static final int MIN_RESCORED_ROWS = 8;

    private static final int SPECULATIVE_PREFETCH_ROWS = 4;

    private final GraphSearcher searcher;
    private final RowVectors rows;
    private final RowScanner scanner;

    /** Number of candidates from the last graph search that have been prefetched. */
    private int prefetchedCount;

    private int kthCandidate;

    CandidateRescorer(GraphSearcher searcher, RowVectors rows, RowScanner scanner) {
        this.searcher = searcher;
        this.rows = rows;
        this.scanner = scanner;
    }

    /** Returns whether the first {@code limit} candidates include the k nearest eligible rows that were visited. */
    @HotPath
    boolean hasEligible(int k, double limit, ExactScorer out) {
        prefetchedCount = 0;
        // An inexact filter must be tested before it is known which vectors are needed.
        boolean requestsVectors = !scanner.isFilterExact();
        int eligible = 0;
        for (int i = 0; i < searcher.count() && i < limit; i++) {
            prefetchFrom(i, k - eligible, out);
            if (!scanner.isEligible(searcher.row(i), out)) {
                continue;
            }
            requestsVectors = requestsVectors && out.requestVector(searcher.row(i));
            if (++eligible == k) {
                kthCandidate = i;
                return !searcher.droppedCopiesBefore(i);
            }
        }
        return false;
    }

    /** Returns the position of the k-th eligible candidate, as of the last successful {@link #hasEligible}. */
    int kthCandidate() {
        return kthCandidate;
    }

    /**
     * Rescores the candidates that may be competitive, judging by both the predicted and the observed estimation error.
     * Returns the number of leading candidates that it considered.
     */
    @HotPath
    int rescoreCandidates(int k, ExactScorer out) {
        UnreachableNodes unreachable = searcher.unreachable();
        int rescored = 0;
        double squaredErrorSum = 0;
        float lastEstimate = Float.NaN;
        for (int i = 0; i < searcher.count(); i++) {
            // Copies of a vector share an estimate, and are rescored together.
            if (rescored >= Math.max(k, MIN_RESCORED_ROWS) && searcher.estimate(i) != lastEstimate) {
                float worst = scanner.threshold(out);
                double gap = (searcher.estimate(i) - worst) / CUTOFF_STANDARD_ERRORS;
                if (gap * gap * rescored > squaredErrorSum && gap > searcher.error(i, worst)) {
                    if (rows.metric() != Metric.DOT) {
                        return i;
                    }
                    // The error of an inner product grows with the norm, so a later row may still be competitive.
                    continue;
                }
            }
            lastEstimate = searcher.estimate(i);
            prefetchFrom(i, k - rescored, out);
            int row = searcher.row(i);
            if (!unreachable.contains(row) && scanner.isEligible(row, out)) {
                double error = out.collect(row) - searcher.estimate(i);
                squaredErrorSum += error * error;
                rescored++;
                scanner.meter().charge(rows.strideBytes());
            }
        }
        return searcher.count();
    }

    /** Prefetches the candidates from index {@code i} that are likely to be rescored, unless already done. */
    @HotPath
    private void prefetchFrom(int i, int needed, ExactScorer out) {
        if (i < prefetchedCount) {
            return;
        }
        prefetchedCount =
                Math.min(searcher.count(), i + Math.clamp(needed, SPECULATIVE_PREFETCH_ROWS, RowScanner.BATCH_ROWS));
        boolean isOnDisk = true;
        for (int next = i; next < prefetchedCount && isOnDisk; next++) {
            isOnDisk = scanner.request(searcher.row(next), out);
        }
        for (int next = i; next < prefetchedCount; next++) {
            scanner.announceIfMatching(searcher.row(next));
        }
        scanner.prefetchAnnounced();
    }
}
