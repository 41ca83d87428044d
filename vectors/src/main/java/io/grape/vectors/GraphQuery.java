package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.CodeBounds;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.graph.UnreachableNodes;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchPlanner;
import io.grape.vectors.search.SearchStrategy;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.ContainerPointer;
import org.roaringbitmap.RoaringBitmap;

/**
 * Chooses and runs the strategy of a search. {@link CandidateRescorer}, {@link TieCollector}, {@link RowScanner},
 * {@link CodeSweep} and {@link BoundedScan} pass the rows that may be competitive to an {@link ExactScorer}.
 *
 * <p>The {@link SearchPlanner} assumes that matching and deleted rows are spread evenly. Each graph search is checked
 * against that assumption before anything is collected, and is widened or replaced by a scan if it does not hold.
 *
 * <p>Not thread-safe. The caller must hold a reader pin.
 */
final class GraphQuery implements AutoCloseable {

    /** Maximum factor by which {@code ef} grows in advance for deleted nodes. Maintenance keeps their share low. */
    private static final int MAX_EF_EXPANSION = 2;

    /** Factor by which the local density of matches may differ from the expected one. */
    private static final int DENSITY_TOLERANCE = 2;

    /** If fewer than one in this many unindexed rows match, they are scored individually. */
    private static final int SPARSE_BACKLOG_DIVISOR = 16;

    private static final int WIDENING_FACTOR = 4;

    /** What a traversal costs with the blocks of neighbors, relative to one without. */
    private static final double BLOCK_COST_SHARE = 0.75;

    /** A query that leaves many rows to the sweep is also hard for the graph, so the sweep may cost this much more. */
    private static final int MAX_SWEEP_OVERRUN = 2;

    /** The least {@code ef} of the approximate search that gives an exact one its first threshold. */
    private static final int MIN_SEED_EF = 32;

    /** That search must cost less than this share of a scan of the codes. */
    private static final double MAX_SEED_SHARE = 0.5;

    private final GraphSearcher searcher;
    private final SearchPlanner planner;
    private final RowVectors rows;
    private final CopyIndex copies;
    private final RowScanner scanner;
    private final CandidateRescorer rescorer;
    private final TieCollector ties;
    private final CodeBounds bounds;
    private final BoundedScan boundedScan;
    private final CodeSweep sweep;
    private long[] matchBits = {};

    private int indexedRows;
    private int unindexedRows;
    private int effectiveEf;
    private boolean maySweep;
    private long scoredBefore;

    GraphQuery(StoreGraph graph) {
        this.searcher = new GraphSearcher(graph.graph());
        this.planner = new SearchPlanner(graph.graph().config().dimension(), searcher.prefersCodes());
        this.rows = graph.rows();
        this.copies = graph.copies();
        this.scanner = new RowScanner(graph, searcher);
        this.rescorer = new CandidateRescorer(searcher, rows, scanner);
        this.ties = new TieCollector(searcher, planner, rows, copies, scanner);
        this.bounds = graph.graph().bounds();
        this.boundedScan = new BoundedScan(searcher, scanner, bounds.blockRows());
        this.sweep = new CodeSweep(
                graph.graph().signs(), searcher, scanner, graph.graph().paddedDimension());
    }

    /**
     * Captures the state of the index for the next search, and returns the number of indexed rows.
     *
     * @param snapshotRows number of rows in the snapshot that is searched, including deleted rows
     */
    @HotPath
    int begin(int snapshotRows) {
        indexedRows = searcher.begin();
        unindexedRows = Math.max(0, snapshotRows - indexedRows);
        scanner.begin(indexedRows);
        sweep.begin(indexedRows, snapshotRows);
        effectiveEf = 0;
        scoredBefore = searcher.scoredCount();
        return indexedRows;
    }

    /**
     * Collects the approximate nearest rows, each at most once. If k visible rows match, at least k are collected,
     * unless the collector's score limit excludes them.
     *
     * @param query query vector; for cosine, of unit length or zero
     * @param ef candidate list size without deletions or a filter, at least k
     * @param liveRows number of live rows in the store
     * @return the strategy that produced the results
     */
    @HotPath
    SearchStrategy search(float[] query, int k, int ef, long liveRows, SearchParameters parameters, ExactScorer out) {
        RowFilter filter = parameters.filter();
        maySweep = parameters.ef() == SearchParameters.DEFAULT_EF && !parameters.isExact();
        scanner.attach(filter, parameters.meter());
        try {
            return filter == null
                    ? searchAll(query, k, ef, liveRows, out)
                    : searchFiltered(query, k, ef, liveRows, filter, out);
        } finally {
            scanner.detach();
        }
    }

    /** Collects what a scan of all vectors would. The arguments are those of {@link #search}. */
    @HotPath
    void searchExactly(float[] query, int k, long liveRows, SearchParameters parameters, ExactScorer out) {
        RowFilter rowFilter = parameters.filter();
        int ef = Math.max(k, MIN_SEED_EF);
        long matches = rowFilter == null ? liveRows : Math.min(liveRows, rowFilter.estimate());
        boolean codesPay = planner.isGraphCheaper(ef / MAX_SEED_SHARE, matches, indexedRows, true);
        int coveredRows = codesPay ? bounds.request() : 0;
        if (coveredRows == 0) {
            out.collectRange(0, Integer.MAX_VALUE);
            return;
        }
        // Without a threshold from the start, the scan would read every vector that is among the best so far.
        search(query, k, ef, liveRows, parameters, out);
        effectiveEf = 0;
        boolean hadK = out.isFull();
        out.restart();
        searcher.prepareBounds(query);
        scanner.attach(rowFilter, parameters.meter());
        try {
            boundedScan.run(coveredRows, rowFilter, out);
        } finally {
            scanner.detach();
        }
        if (hadK && !out.isFull()) {
            // A vector that was damaged after its bound was measured has set the threshold. As a result, it gets
            // verified.
            out.restart();
            out.collectRange(0, Integer.MAX_VALUE);
        }
    }

    @HotPath
    private SearchStrategy searchAll(float[] query, int k, int ef, long liveRows, ExactScorer out) {
        if (indexedRows == 0) {
            out.collectRange(0, Integer.MAX_VALUE);
            return SearchStrategy.EXACT_SCAN;
        }
        searcher.prepare(query);
        double nodesPerRow = nodesPerLiveRow(liveRows);
        double graphCost =
                SearchPlanner.graphCost(ef * nodesPerRow) * (searcher.hasNeighborBlocks() ? BLOCK_COST_SHARE : 1);
        if (sweepsIfCheaper(k, graphCost, null, out)) {
            return SearchStrategy.QUANTIZED_SCAN;
        }
        SearchStrategy strategy = SearchStrategy.EXACT_SCAN;
        if (traverse(k, ef, nodesPerRow, indexedRows, out)) {
            strategy = collectResults(k, SearchStrategy.GRAPH, out);
        } else if (!searcher.lacksPositiveProducts() && planner.scan(indexedRows, k) == SearchStrategy.QUANTIZED_SCAN) {
            // The query is surrounded by deleted rows, or by copies of which most are deleted.
            sweepForTies(out);
            strategy = SearchStrategy.QUANTIZED_SCAN;
        } else {
            out.collectRange(0, indexedRows);
        }
        return overall(strategy, scanUnindexed(out));
    }

    /**
     * Collects all rows by a sweep, unless that would cost more than the alternative. A short graph search gives the first
     * threshold, and shows how many rows the signs rule out: in a tight cluster, none.
     */
    @HotPath
    private boolean sweepsIfCheaper(int k, double alternativeCost, @Nullable RowFilter exactFilter, ExactScorer out) {
        if (!maySweep || planner.sweepCost(k, indexedRows) >= alternativeCost || !sweep.requestAll()) {
            return false;
        }
        searcher.search(SearchPlanner.seedEf(k), k, scanner.meter());
        if (searcher.count() == 0 || searcher.lacksPositiveProducts()) {
            return false;
        }
        double survivors = sweep.survivingShare(searcher.estimate(Math.min(k, searcher.count()) - 1))
                * (exactFilter == null ? indexedRows : exactFilter.estimate());
        if (planner.sweepCost(k, indexedRows) + survivors >= MAX_SWEEP_OVERRUN * alternativeCost) {
            return false;
        }
        scanner.collectCandidatesFirst(k, out);
        sweep.run(0, sweep.encodedRows(), exactFilter == null ? null : toBits(exactFilter.rows()), out);
        out.collectRange(sweep.encodedRows(), Integer.MAX_VALUE);
        return true;
    }

    /** Collects the results again from all indexed rows. */
    @HotPath
    private void sweepForTies(ExactScorer out) {
        out.restart();
        searcher.onTie();
        RowFilter filter = scanner.filter();
        sweep.run(0, indexedRows, filter != null && filter.isExact() ? toBits(filter.rows()) : null, out);
    }

    /** Collects the unindexed rows. Returns whether some were pruned by their codes. */
    @HotPath
    private boolean scanUnindexed(ExactScorer out) {
        boolean hasCodes = sweep.encodedRows() > indexedRows;
        if (hasCodes) {
            sweep.run(indexedRows, sweep.encodedRows(), null, out);
        }
        out.collectRange(sweep.encodedRows(), Integer.MAX_VALUE);
        return hasCodes;
    }

    /** Returns the strategy to report, given the one for the indexed rows. */
    @HotPath
    private static SearchStrategy overall(SearchStrategy indexed, boolean prunedUnindexed) {
        return indexed == SearchStrategy.EXACT_SCAN && prunedUnindexed ? SearchStrategy.QUANTIZED_SCAN : indexed;
    }

    private SearchStrategy searchFiltered(
            float[] query, int k, int ef, long liveRows, RowFilter matching, ExactScorer out) {
        long matches = Math.max(1, Math.min(liveRows, matching.estimate()));
        SearchStrategy plan = indexedRows == 0
                ? SearchStrategy.EXACT_SCAN
                : planner.choose(matches, liveRows, matching.isExact(), k, ef);
        if (plan == SearchStrategy.EXACT_SCAN) {
            scanner.scanMatches(matching.rows(), 0, 0, out);
            return plan;
        }
        searcher.prepare(query);
        double nodesPerMatch = nodesPerLiveRow(liveRows) * liveRows / matches;
        if (matching.isExact() && sweepsIfCheaper(k, planner.cost(plan, matches, liveRows, ef), matching, out)) {
            return SearchStrategy.QUANTIZED_SCAN;
        }
        int encodedRows = planner.hasCodes() ? sweep.encodedRows() : 0;
        if (plan == SearchStrategy.ACORN && traverseMatches(k, ef, nodesPerMatch, matching.rows(), out)) {
            SearchStrategy strategy = collectResults(k, plan, out);
            scanner.scanMatches(matching.rows(), indexedRows, encodedRows, out);
            return overall(strategy, planner.hasCodes());
        }
        if ((plan == SearchStrategy.POST_FILTER
                        || planner.isGraphCheaper(ef * nodesPerMatch, matches, indexedRows, matching.isExact()))
                && traverse(k, ef, nodesPerMatch, matches, out)) {
            SearchStrategy strategy = collectResults(k, SearchStrategy.POST_FILTER, out);
            if (matching.isExact() && hasFewUnindexed(matching.rows())) {
                scanner.scanMatches(matching.rows(), indexedRows, encodedRows, out);
                return overall(strategy, planner.hasCodes());
            }
            return overall(strategy, scanUnindexed(out));
        }
        SearchStrategy scan = planner.scan(matching.rows().getLongCardinality(), k);
        if (scan == SearchStrategy.QUANTIZED_SCAN) {
            scanner.collectBestCodesFirst(matching.rows(), k, out);
        }
        scanner.scanMatches(matching.rows(), 0, scan == SearchStrategy.QUANTIZED_SCAN ? encodedRows : 0, out);
        return scan;
    }

    /** A filter may exclude most of the backlog, for example the rows of a shard that is being imported. */
    private boolean hasFewUnindexed(RoaringBitmap matches) {
        long backlog = rows.rowCount() - indexedRows;
        return matches.rangeCardinality(indexedRows, Integer.MAX_VALUE) < backlog / SPARSE_BACKLOG_DIVISOR;
    }

    @HotPath
    private double nodesPerLiveRow(long liveRows) {
        long live = Math.max(1, liveRows - unindexedRows);
        return Math.clamp((double) searcher.nodeCount() / live, 1, MAX_EF_EXPANSION);
    }

    /**
     * Searches the graph, widening the search until k eligible rows are among the candidates that it was sized for.
     *
     * @param nodesPerMatch expected number of nodes for each eligible one
     * @param scanRows number of rows that a scan would score
     * @return false if a scan should be used instead
     */
    @HotPath
    private boolean traverse(int k, int ef, double nodesPerMatch, long scanRows, ExactScorer out) {
        double expansion = nodesPerMatch;
        do {
            effectiveEf = (int) Math.min(SearchPlanner.MAX_EF, Math.ceil(ef * expansion));
            searcher.search(effectiveEf, (int) Math.min(effectiveEf, Math.ceil(k * expansion)), scanner.meter());
            if (searcher.lacksPositiveProducts()) {
                return false;
            }
            if (rescorer.hasEligible(
                    k, DENSITY_TOLERANCE * Math.max(k, CandidateRescorer.MIN_RESCORED_ROWS) * expansion, out)) {
                return true;
            }
            expansion *= WIDENING_FACTOR;
        } while (planner.isGraphCheaper(ef * expansion, scanRows, indexedRows, scanner.isFilterExact()));
        return false;
    }

    /** Runs ACORN. Returns false if the matches near the query are too sparse or too clustered to rely on it. */
    private boolean traverseMatches(int k, int ef, double nodesPerMatch, RoaringBitmap matches, ExactScorer out) {
        int probeEf = (int) (SearchPlanner.ACORN_PROBE_MATCHES * nodesPerMatch);
        searcher.search(probeEf, 1, scanner.meter());
        if (searcher.isUncertain() || !rescorer.hasEligible(1, probeEf, out)) {
            return false;
        }
        effectiveEf = ef;
        float density = searcher.searchMatches(ef, k, toBits(matches), scanner.meter());
        return density * nodesPerMatch < DENSITY_TOLERANCE
                && searcher.count() == ef
                && !searcher.lacksPositiveProducts()
                && !searcher.isUncertain()
                && rescorer.hasEligible(k, ef, out);
    }

    /** Converts the matches that have codes to a plain bit set, because ACORN and a sweep test very many rows. */
    private long[] toBits(RoaringBitmap matches) {
        int containerWords = (1 << Character.SIZE) / Long.SIZE;
        int words = ((sweep.encodedRows() >>> Character.SIZE) + 1) * containerWords;
        if (matchBits.length < words) {
            matchBits = new long[words];
        }
        Arrays.fill(matchBits, 0);
        for (ContainerPointer next = matches.getContainerPointer();
                next.getContainer() != null && next.key() * containerWords < words;
                next.advance()) {
            next.getContainer().copyBitmapTo(matchBits, next.key() * containerWords);
        }
        scanner.meter().charge((long) words * Long.BYTES);
        return matchBits;
    }

    /**
     * Collects the best indexed rows after a graph search, including those that the graph cannot reach.
     *
     * @return {@code traversal}, or the kind of scan that replaced it
     */
    @HotPath
    private SearchStrategy collectResults(int k, SearchStrategy traversal, ExactScorer out) {
        int candidates = rescorer.rescoreCandidates(k, out);
        if (!ties.isTieCut(k, rescorer.kthCandidate(), out)) {
            if (ties.hasManyCompetitiveCopies(candidates, out)) {
                ties.collectAllCopies(candidates, indexedRows, out);
            }
        } else if (!ties.collectAllTies(effectiveEf, indexedRows, out)) {
            if (planner.scan(indexedRows, k) == SearchStrategy.QUANTIZED_SCAN) {
                sweepForTies(out);
                if (out.isFull()) {
                    return SearchStrategy.QUANTIZED_SCAN;
                }
            }
            out.restart();
            out.collectRange(0, indexedRows);
            return SearchStrategy.EXACT_SCAN;
        }
        UnreachableNodes unreachable = searcher.unreachable();
        for (int i = 0; i < unreachable.count(); i++) {
            scanner.collectIfEligible(unreachable.row(i), out);
        }
        return traversal;
    }

    /** Returns the graph in the state that {@link #begin} captured. */
    GraphSearcher searcher() {
        return searcher;
    }

    CopyIndex copies() {
        return copies;
    }

    /** Returns the candidate list size of the last graph search, or 0 if the graph was not used. */
    int ef() {
        return effectiveEf;
    }

    /** Returns the number of rows outside the graph's results that the last search collected one by one. */
    long scannedRows() {
        return scanner.scannedRows();
    }

    /** Returns the number of graph nodes and single rows that the last search scored, by estimate or exactly. */
    long visitedRows() {
        return searcher.scoredCount() - scoredBefore + scanner.estimatedRows() + scanner.scannedRows();
    }

    @Override
    public void close() {
        searcher.close();
    }
}
