package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.graph.UnreachableNodes;
import io.grape.vectors.model.Metric;
import io.grape.vectors.query.RowFilter;
import io.grape.vectors.query.SearchPlanner;
import io.grape.vectors.query.SearchStrategy;
import io.grape.vectors.query.WorkMeter;
import io.grape.vectors.unindexed.UnindexedScanner;
import java.util.Arrays;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.ContainerPointer;
import org.roaringbitmap.IntIteratorFlyweight;
import org.roaringbitmap.RoaringBitmap;

/**
 * Runs an approximate search: finds candidates in the graph and among the unindexed rows, and passes those that may be
 * competitive to a {@link RowCollector}.
 *
 * <p>The {@link SearchPlanner} assumes that matching and deleted rows are spread evenly. Each graph search is checked
 * against that assumption before anything is collected, and is widened or replaced by a scan if it does not hold.
 *
 * <p>Not thread-safe. The caller must hold a reader pin.
 */
final class GraphQuery implements AutoCloseable {
    /** Candidates are not rescored if they are this many standard errors above the k-th best distance. */
    private static final float CUTOFF_STANDARD_ERRORS = 3;

    /** Rounding error of a distance derived from a float32 cosine. */
    private static final float COSINE_TOLERANCE = 1e-6f;

    /** Euclidean distance by which rounding can separate two float32 unit vectors with the same direction. */
    private static final float DIRECTION_TOLERANCE = 1e-6f;

    /** Relative difference that rounding can cause between the graph's exact distance and the collector's. */
    private static final float RELATIVE_TOLERANCE = 1e-5f;

    /** Minimum number of rows to rescore, needed to measure the estimation error. */
    private static final int MIN_RESCORED_ROWS = 8;

    /** Maximum factor by which {@code ef} grows in advance for deleted nodes. Maintenance keeps their share low. */
    private static final int MAX_EF_EXPANSION = 2;

    /** Factor by which the local density of matches may differ from the expected one. */
    private static final int DENSITY_TOLERANCE = 2;

    /** Cost of following ties at full precision, in graph searches. Rounded up, because a scan cannot miss any. */
    private static final int TIE_SEARCH_COST = 8;

    /**
     * Up to this many copies of a vector are usually also linked from the nodes around them. More depend on the edges among
     * themselves, which pruning and the removal of nodes can cut.
     */
    static final int MAX_LINKED_COPIES = GraphSearcher.MAX_NEIGHBORS / 2;

    /** If fewer than one in this many unindexed rows match, they are scored individually. */
    private static final int SPARSE_BACKLOG_DIVISOR = 16;

    private static final int WIDENING_FACTOR = 4;
    private static final int BATCH_ROWS = 32;
    private static final int SPECULATIVE_PREFETCH_ROWS = 4;

    /** Replaces the bitmap of a finished search, which may be large. */
    private static final RoaringBitmap NO_MATCHES = new RoaringBitmap();

    private final GraphSearcher searcher;
    private final UnindexedScanner unindexedScan;
    private final SearchPlanner planner;
    private final RowVectors rows;
    private final CopyIndex copies;
    private final IntHashSet collectedHashes = new IntHashSet();
    private final float tolerance;
    private final int[] batch = new int[BATCH_ROWS];
    private final IntIteratorFlyweight matchIterator = new IntIteratorFlyweight();
    private final Int2IntCounterMap rowsByDistance = new Int2IntCounterMap(0);
    private long[] matchBits = {};

    private @Nullable RowFilter filter;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private int indexedRows;
    private int unindexedRows;
    private int effectiveEf;
    private long scannedRows;
    private long estimatedRows;
    private long scoredBefore;
    /** Number of candidates from the last graph search that have been prefetched. */
    private int prefetchedCount;

    /** Position of the k-th eligible candidate, as of the last successful {@link #hasEligible}. */
    private int kthCandidate;

    private long prefetchSink;

    GraphQuery(StoreGraph graph, RowVectors rows) {
        this.searcher = new GraphSearcher(graph.graph());
        this.unindexedScan = new UnindexedScanner(graph.unindexedCodes(), searcher);
        this.planner = new SearchPlanner(graph.graph().config().dimension(), searcher.prefersCodes());
        this.rows = rows;
        this.copies = graph.copies();
        this.tolerance = rows.metric() == Metric.COSINE ? COSINE_TOLERANCE : 0;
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
        unindexedScan.begin(indexedRows);
        effectiveEf = 0;
        scannedRows = 0;
        estimatedRows = 0;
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
    SearchStrategy search(
            float[] query,
            int k,
            int ef,
            long liveRows,
            @Nullable RowFilter rowFilter,
            RowCollector out,
            WorkMeter workMeter) {
        filter = rowFilter;
        meter = workMeter;
        try {
            return rowFilter == null
                    ? searchAll(query, k, ef, liveRows, out)
                    : searchFiltered(query, k, ef, liveRows, rowFilter, out);
        } finally {
            filter = null;
            matchIterator.wrap(NO_MATCHES);
        }
    }

    @HotPath
    private SearchStrategy searchAll(float[] query, int k, int ef, long liveRows, RowCollector out) {
        if (indexedRows == 0) {
            out.collectRange(0, Integer.MAX_VALUE);
            return SearchStrategy.EXACT_SCAN;
        }
        searcher.prepare(query);
        SearchStrategy strategy = SearchStrategy.EXACT_SCAN;
        if (traverse(k, ef, nodesPerLiveRow(liveRows), indexedRows, out)) {
            strategy = collectResults(k, SearchStrategy.GRAPH, out);
        } else {
            out.collectRange(0, indexedRows);
        }
        return overall(strategy, scanUnindexed(Math.max(ef, effectiveEf), out));
    }

    /** Returns the strategy to report, given the one for the indexed rows. */
    @HotPath
    private static SearchStrategy overall(SearchStrategy indexed, boolean prunedUnindexed) {
        return indexed == SearchStrategy.EXACT_SCAN && prunedUnindexed ? SearchStrategy.QUANTIZED_SCAN : indexed;
    }

    private SearchStrategy searchFiltered(
            float[] query, int k, int ef, long liveRows, RowFilter matching, RowCollector out) {
        long matches = Math.max(1, Math.min(liveRows, matching.estimate()));
        SearchStrategy plan = indexedRows == 0
                ? SearchStrategy.EXACT_SCAN
                : planner.choose(matches, liveRows, matching.isExact(), k, ef);
        if (plan == SearchStrategy.EXACT_SCAN) {
            scanMatches(matching.rows(), 0, false, out);
            return plan;
        }
        searcher.prepare(query);
        double nodesPerMatch = nodesPerLiveRow(liveRows) * liveRows / matches;
        if (plan == SearchStrategy.ACORN && traverseMatches(k, ef, nodesPerMatch, matching.rows(), out)) {
            SearchStrategy strategy = collectResults(k, plan, out);
            scanMatches(matching.rows(), indexedRows, planner.hasCodes(), out);
            return overall(strategy, planner.hasCodes());
        }
        if ((plan == SearchStrategy.POST_FILTER
                        || planner.isGraphCheaper(ef * nodesPerMatch, matches, indexedRows, matching.isExact()))
                && traverse(k, ef, nodesPerMatch, matches, out)) {
            SearchStrategy strategy = collectResults(k, SearchStrategy.POST_FILTER, out);
            if (matching.isExact() && hasFewUnindexed(matching.rows())) {
                scanMatches(matching.rows(), indexedRows, planner.hasCodes(), out);
                return overall(strategy, planner.hasCodes());
            }
            return overall(strategy, scanUnindexed(effectiveEf, out));
        }
        SearchStrategy scan = planner.scan(matching.rows().getLongCardinality(), k);
        scanMatches(matching.rows(), 0, scan == SearchStrategy.QUANTIZED_SCAN, out);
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
    private boolean traverse(int k, int ef, double nodesPerMatch, long scanRows, RowCollector out) {
        double expansion = nodesPerMatch;
        do {
            effectiveEf = (int) Math.min(SearchPlanner.MAX_EF, Math.ceil(ef * expansion));
            searcher.search(effectiveEf, (int) Math.min(effectiveEf, Math.ceil(k * expansion)), meter);
            if (searcher.lacksPositiveProducts()) {
                return false;
            }
            if (hasEligible(k, DENSITY_TOLERANCE * Math.max(k, MIN_RESCORED_ROWS) * expansion, out)) {
                return true;
            }
            expansion *= WIDENING_FACTOR;
        } while (planner.isGraphCheaper(ef * expansion, scanRows, indexedRows, filter == null || filter.isExact()));
        return false;
    }

    /** Runs ACORN. Returns false if the matches near the query are too sparse or too clustered to rely on it. */
    private boolean traverseMatches(int k, int ef, double nodesPerMatch, RoaringBitmap matches, RowCollector out) {
        int probeEf = (int) (SearchPlanner.ACORN_PROBE_MATCHES * nodesPerMatch);
        searcher.search(probeEf, 1, meter);
        if (searcher.isUncertain() || !hasEligible(1, probeEf, out)) {
            return false;
        }
        effectiveEf = ef;
        float density = searcher.searchMatches(ef, k, toBits(matches), meter);
        return density * nodesPerMatch < DENSITY_TOLERANCE
                && searcher.count() == ef
                && !searcher.lacksPositiveProducts()
                && !searcher.isUncertain()
                && hasEligible(k, ef, out);
    }

    /** Converts the indexed matches to a plain bit set, because ACORN tests hundreds of rows per expansion. */
    private long[] toBits(RoaringBitmap matches) {
        int containerWords = (1 << Character.SIZE) / Long.SIZE;
        int words = ((indexedRows >>> Character.SIZE) + 1) * containerWords;
        if (matchBits.length < words) {
            matchBits = new long[words];
        }
        Arrays.fill(matchBits, 0);
        for (ContainerPointer next = matches.getContainerPointer();
                next.getContainer() != null && next.key() * containerWords < words;
                next.advance()) {
            next.getContainer().copyBitmapTo(matchBits, next.key() * containerWords);
        }
        meter.charge((long) words * Long.BYTES);
        return matchBits;
    }

    /** Returns whether the first {@code limit} candidates include the k nearest eligible rows that were visited. */
    @HotPath
    private boolean hasEligible(int k, double limit, RowCollector out) {
        prefetchedCount = 0;
        int eligible = 0;
        for (int i = 0; i < searcher.count() && i < limit; i++) {
            prefetchFrom(i, k - eligible);
            if (isEligible(searcher.row(i), out) && ++eligible == k) {
                kthCandidate = i;
                return !searcher.droppedCopiesBefore(i);
            }
        }
        return false;
    }

    /**
     * Collects the best indexed rows after a graph search, including those that the graph cannot reach.
     *
     * @return {@code traversal}, or the kind of scan that replaced it
     */
    @HotPath
    private SearchStrategy collectResults(int k, SearchStrategy traversal, RowCollector out) {
        int candidates = rescoreCandidates(k, out);
        if (!endsAmongResults(k, out) || separatesNearDuplicates()) {
            if (hasManyCompetitiveCopies(candidates, out)) {
                collectAllCopies(candidates, out);
            }
        } else if (!collectAllTies(out)) {
            if (planner.scan(indexedRows, k) == SearchStrategy.QUANTIZED_SCAN && scanCodesForTies(k, out)) {
                return SearchStrategy.QUANTIZED_SCAN;
            }
            out.restart();
            out.collectRange(0, indexedRows);
            return SearchStrategy.EXACT_SCAN;
        }
        UnreachableNodes unreachable = searcher.unreachable();
        for (int i = 0; i < unreachable.count(); i++) {
            collectIfEligible(unreachable.row(i), out);
        }
        return traversal;
    }

    /** Collects the results again from all indexed rows. Returns false if their codes left fewer than k. */
    @HotPath
    private boolean scanCodesForTies(int k, RowCollector out) {
        out.restart();
        searcher.onTie();
        RowFilter exactFilter = filter != null && filter.isExact() ? filter : null;
        int competitive = 0;
        for (int row = 0; row < indexedRows; ) {
            int count = 0;
            for (; count < batch.length && row < indexedRows; row++) {
                if (exactFilter == null || exactFilter.test(row)) {
                    batch[count++] = row;
                }
            }
            int retained = searcher.retainWithin(batch, count, threshold(out));
            for (int i = 0; i < retained; i++) {
                if (isEligible(batch[i], out) && out.collect(batch[i]) <= out.worstDistance()) {
                    competitive++;
                }
            }
            countBatch(count, retained);
        }
        return competitive >= k;
    }

    /**
     * Rescores the candidates that may be competitive, judging by both the predicted and the observed estimation error.
     * Returns the number of leading candidates that it considered.
     */
    @HotPath
    private int rescoreCandidates(int k, RowCollector out) {
        UnreachableNodes unreachable = searcher.unreachable();
        int rescored = 0;
        double squaredErrorSum = 0;
        float lastEstimate = Float.NaN;
        for (int i = 0; i < searcher.count(); i++) {
            // Copies of a vector share an estimate, and are rescored together.
            if (rescored >= Math.max(k, MIN_RESCORED_ROWS) && searcher.estimate(i) != lastEstimate) {
                float worst = threshold(out);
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
            prefetchFrom(i, k - rescored);
            int row = searcher.row(i);
            if (!unreachable.contains(row) && isEligible(row, out)) {
                double error = out.collect(row) - searcher.estimate(i);
                squaredErrorSum += error * error;
                rescored++;
                meter.charge(rows.strideBytes());
            }
        }
        return searcher.count();
    }

    @HotPath
    private boolean hasManyCompetitiveCopies(int candidates, RowCollector out) {
        for (int i = 0; i < candidates; i++) {
            if (searcher.endsRunOfCopies(i) && out.distanceTo(searcher.row(i)) <= threshold(out)) {
                return true;
            }
        }
        return false;
    }

    /** Collects the competitive candidates again with all their copies, which tie with them and are ordered by id. */
    @HotPath
    private void collectAllCopies(int candidates, RowCollector out) {
        int coveredRows = copies.extendTo(indexedRows, meter);
        UnreachableNodes unreachable = searcher.unreachable();
        collectedHashes.clear();
        out.restart();
        for (int i = 0; i < candidates; i++) {
            int hash = copies.hashOf(searcher.row(i));
            if (out.distanceTo(searcher.row(i)) <= threshold(out) && collectedHashes.add(hash)) {
                for (int row = copies.newest(hash); row != CopyIndex.END; row = copies.previous(row)) {
                    if (row < coveredRows && !unreachable.contains(row)) {
                        collectIfEligible(row, out);
                    }
                }
            }
        }
        for (int row = coveredRows; row < indexedRows; row++) {
            if (!unreachable.contains(row)) {
                collectIfEligible(row, out);
            }
        }
    }

    /** Returns whether more rows tie with the results than fit in the candidate list. */
    @HotPath
    private boolean endsAmongResults(int k, RowCollector out) {
        // The end of a short list is among the results even without ties.
        if (searcher.count() < 2 * k && !searcher.endsWithinTie()) {
            return false;
        }
        int last = searcher.count() - 1;
        float worst = threshold(out);
        float margin = CUTOFF_STANDARD_ERRORS * searcher.error(last, worst) + RELATIVE_TOLERANCE * Math.abs(worst);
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
    private boolean separatesNearDuplicates() {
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
    private boolean tiesWithEarlierCandidate(int candidate, RowCollector out) {
        float distance = out.distanceTo(searcher.row(candidate));
        for (int i = candidate - 1; i >= 0; i--) {
            meter.charge(rows.strideBytes());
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
    private boolean collectAllTies(RowCollector out) {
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
                for (; prefetched < Math.min(searcher.visitedCount(), i + BATCH_ROWS); prefetched++) {
                    prefetchSink += rows.prefetch(searcher.visitedRow(prefetched));
                }
            }
            int row = searcher.visitedRow(i);
            float distance = out.distanceTo(row);
            if (distance <= threshold(out)) {
                if (rowsByDistance.incrementAndGet(Float.floatToRawIntBits(distance)) > MAX_LINKED_COPIES) {
                    return false;
                }
                if (!searcher.unreachable().contains(row) && isEligible(row, out)) {
                    out.collect(row);
                }
                searcher.visitNeighbors(row);
                expanded++;
            }
            scannedRows++;
            meter.charge(rows.strideBytes());
        }
        return true;
    }

    /** Collects the unindexed rows. Returns whether some were pruned by their quantized codes. */
    @HotPath
    private boolean scanUnindexed(int ef, RowCollector out) {
        if (unindexedScan.from() >= unindexedScan.end()) {
            out.collectRange(indexedRows, Integer.MAX_VALUE);
            return false;
        }
        out.collectRange(indexedRows, unindexedScan.from());
        unindexedScan.prepare(ef, meter);
        while (unindexedScan.hasNext(threshold(out))) {
            if (out.pollTie()) {
                unindexedScan.onTie();
            }
            int count = unindexedScan.nextCandidates(threshold(out));
            for (int i = 0; i < count; i++) {
                prefetchSink += rows.prefetch(unindexedScan.candidate(i));
            }
            for (int i = 0; i < count; i++) {
                collectIfEligible(unindexedScan.candidate(i), out);
            }
        }
        out.collectRange(unindexedScan.end(), Integer.MAX_VALUE);
        return true;
    }

    /** Collects the matches from row {@code first} onwards, optionally pruning those that have codes. */
    private void scanMatches(RoaringBitmap matches, int first, boolean prunes, RowCollector out) {
        int encodedRows = unindexedScan.hasInt4Codes() ? Math.max(indexedRows, unindexedScan.end()) : indexedRows;
        int unprunedBatches = 0;
        matchIterator.wrap(matches);
        matchIterator.advanceIfNeeded(first);
        while (matchIterator.hasNext()) {
            int count = 0;
            while (count < batch.length && matchIterator.hasNext()) {
                batch[count++] = matchIterator.next();
            }
            if (out.pollTie()) {
                searcher.onTie();
            }
            int retained = count;
            // While the codes rule nothing out, try them exponentially less often.
            if (prunes && batch[count - 1] < encodedRows && Integer.bitCount(unprunedBatches) <= 1) {
                retained = searcher.retainWithin(batch, count, threshold(out));
            }
            unprunedBatches = retained == count ? unprunedBatches + 1 : 0;
            for (int i = 0; i < retained; i++) {
                if (out.isVisible(batch[i])) {
                    out.collect(batch[i]);
                }
            }
            countBatch(count, retained);
        }
    }

    @HotPath
    private void countBatch(int count, int retained) {
        scannedRows += retained;
        estimatedRows += count - retained;
        meter.charge((long) count * planner.dimension() + (long) retained * rows.strideBytes());
    }

    @HotPath
    private void collectIfEligible(int row, RowCollector out) {
        if (isEligible(row, out)) {
            out.collect(row);
        }
        scannedRows++;
        meter.charge(rows.strideBytes());
    }

    @HotPath
    private boolean isEligible(int row, RowCollector out) {
        return out.isVisible(row) && (filter == null || filter.test(row));
    }

    @HotPath
    private float threshold(RowCollector out) {
        return out.worstDistance() + tolerance;
    }

    /** Prefetches the candidates from index {@code i} that are likely to be rescored, unless already done. */
    @HotPath
    private void prefetchFrom(int i, int needed) {
        if (i < prefetchedCount) {
            return;
        }
        prefetchedCount = Math.min(searcher.count(), i + Math.clamp(needed, SPECULATIVE_PREFETCH_ROWS, BATCH_ROWS));
        for (int next = i; next < prefetchedCount; next++) {
            int row = searcher.row(next);
            if (filter == null || (filter.isExact() && filter.test(row))) {
                prefetchSink += rows.prefetch(row);
            }
        }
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
        return scannedRows;
    }

    /** Returns the number of graph nodes and single rows that the last search scored, by estimate or exactly. */
    long visitedRows() {
        return searcher.scoredCount() - scoredBefore + estimatedRows + scannedRows;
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
