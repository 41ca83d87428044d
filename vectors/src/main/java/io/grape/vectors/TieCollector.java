package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.graph.UnreachableNodes;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.SearchPlanner;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.IntHashSet;

/**
 * Completes the results of a graph search with the rows that tie with them, including copies of a vector. Ties are ordered by
 * id, so the arbitrary ones that fit the candidate list are not enough. Not thread-safe.
 */
final class TieCollector {
    /**
     * Up to this many copies of a vector are usually also linked from the nodes around them. More depend on the edges among
     * themselves, which pruning and the removal of nodes can cut.
     */
    static final int MAX_LINKED_COPIES = GraphSearcher.MAX_NEIGHBORS / 2;

    /** Euclidean distance by which rounding can separate two float32 unit vectors with the same direction. */
    private static final float DIRECTION_TOLERANCE = 1e-6f;

    /** Relative difference that rounding can cause between the graph's exact distance and the collector's. */
    private static final float RELATIVE_TOLERANCE = 1e-5f;

    /** Cost of following ties at full precision, in graph searches. Rounded up, because a scan cannot miss any. */
    private static final int TIE_SEARCH_COST = 8;

    private final GraphSearcher searcher;
    private final SearchPlanner planner;
    private final RowVectors rows;
    private final CopyIndex copies;
    private final RowScanner scanner;
    private final IntHashSet collectedHashes = new IntHashSet();
    private final Int2IntCounterMap rowsByDistance = new Int2IntCounterMap(0);

    TieCollector(GraphSearcher searcher, SearchPlanner planner, RowVectors rows, CopyIndex copies, RowScanner scanner) {
        this.searcher = searcher;
        this.planner = planner;
        this.rows = rows;
        this.copies = copies;
        this.scanner = scanner;
    }

    /** Returns whether the candidate list holds only a part of a tie, so that {@link #collectAllTies} is needed. */
    @HotPath
    boolean isTieCut(int k, int kthCandidate, ExactScorer out) {
        return endsAmongResults(k, out) && !separatesNearDuplicates(kthCandidate);
    }

    /** Returns whether more rows tie with the results than fit in the candidate list. */
    @HotPath
    private boolean endsAmongResults(int k, ExactScorer out) {
        // The end of a short list is among the results even without ties.
        if (searcher.count() < 2 * k && !searcher.endsWithinTie()) {
            return false;
        }
        int last = searcher.count() - 1;
        float worst = scanner.threshold(out);
        float margin = CandidateRescorer.CUTOFF_STANDARD_ERRORS * searcher.error(last, worst)
                + RELATIVE_TOLERANCE * Math.abs(worst);
        return searcher.estimate(last) <= worst + margin
                && out.distanceTo(searcher.row(last)) <= worst
                && (searcher.endsWithinTie() || tiesWithEarlierCandidate(last, out));
    }

    /**
     * Returns whether the last candidate is farther than the k-th, although their cosines may round to one value. A float32
     * cosine cannot resolve angles below about 0.001, but the graph's distance, which subtracts the vectors, can. The
     * candidates then are the nearest rows, not an arbitrary part of a tie.
     */
    @HotPath
    private boolean separatesNearDuplicates(int kthCandidate) {
        // Float16 rows are only roughly of unit length, so their distances differ even if their scores are equal.
        if (rows.metric() != Metric.COSINE || rows.elementBytes() == Short.BYTES || !searcher.hasExactDistances()) {
            return false;
        }
        double near = Math.sqrt(searcher.estimate(kthCandidate));
        double far = Math.sqrt(searcher.estimate(searcher.count() - 1));
        return far - near > DIRECTION_TOLERANCE + RELATIVE_TOLERANCE * far;
    }

    /** A long list can also end among the results without any tie, if few of its candidates are eligible. */
    @HotPath
    private boolean tiesWithEarlierCandidate(int candidate, ExactScorer out) {
        float distance = out.distanceTo(searcher.row(candidate));
        for (int i = candidate - 1; i >= 0; i--) {
            scanner.meter().charge(rows.strideBytes());
            if (out.distanceTo(searcher.row(i)) == distance) {
                return true;
            }
        }
        return false;
    }

    /**
     * Collects the results again, following the edges of every node that is as near as the last of them. Ties are ordered
     * by id, so searches with different limits agree only if each one sees all tied rows.
     *
     * @return false if a scan is cheaper, or the edges may not lead to all ties
     */
    @HotPath
    boolean collectAllTies(int effectiveEf, int indexedRows, ExactScorer out) {
        rowsByDistance.clear();
        out.restart();
        // Early termination depends on k, and must not decide which ties are reached.
        for (int i = 0; i < searcher.count(); i++) {
            searcher.visitNeighbors(searcher.row(i));
        }
        int expanded = 0;
        int prefetched = 0;
        for (int i = 0; i < searcher.visitedCount(); i++) {
            if (!planner.isGraphCheaper(
                    (double) TIE_SEARCH_COST * effectiveEf + expanded, indexedRows, indexedRows, true)) {
                return false;
            }
            if (i == prefetched) {
                for (; prefetched < Math.min(searcher.visitedCount(), i + RowScanner.BATCH_ROWS); prefetched++) {
                    scanner.announce(searcher.visitedRow(prefetched));
                }
                scanner.prefetchAnnounced();
            }
            int row = searcher.visitedRow(i);
            float distance = out.distanceTo(row);
            if (distance <= scanner.threshold(out)) {
                if (rowsByDistance.incrementAndGet(Float.floatToRawIntBits(distance)) > MAX_LINKED_COPIES) {
                    return false;
                }
                if (!searcher.unreachable().contains(row) && scanner.isEligible(row, out)) {
                    out.collect(row);
                }
                searcher.visitNeighbors(row);
                expanded++;
            }
            scanner.countRow();
        }
        return true;
    }

    @HotPath
    boolean hasManyCompetitiveCopies(int candidates, ExactScorer out) {
        for (int i = 0; i < candidates; i++) {
            if (searcher.endsRunOfCopies(i) && out.distanceTo(searcher.row(i)) <= scanner.threshold(out)) {
                return true;
            }
        }
        return false;
    }

    /** Collects the competitive candidates again with all their copies, which tie with them and are ordered by id. */
    @HotPath
    void collectAllCopies(int candidates, int indexedRows, ExactScorer out) {
        int coveredRows = copies.extendTo(indexedRows, scanner.meter());
        UnreachableNodes unreachable = searcher.unreachable();
        collectedHashes.clear();
        out.restart();
        for (int i = 0; i < candidates; i++) {
            int hash = copies.hashOf(searcher.row(i));
            if (out.distanceTo(searcher.row(i)) <= scanner.threshold(out) && collectedHashes.add(hash)) {
                int requested = copies.newest(hash);
                while (requested != CopyIndex.END && scanner.request(requested, out)) {
                    requested = copies.previous(requested);
                }
                for (int row = copies.newest(hash); row != CopyIndex.END; row = copies.previous(row)) {
                    if (row < coveredRows && !unreachable.contains(row)) {
                        scanner.collectIfEligible(row, out);
                    }
                }
            }
        }
        for (int row = coveredRows; row < indexedRows; row++) {
            scanner.meter().charge(CopyIndex.HASH_COST);
            if (collectedHashes.contains(copies.hashOf(row)) && !unreachable.contains(row)) {
                scanner.collectIfEligible(row, out);
            }
        }
    }
}
