package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.unindexed.UnindexedScanner;
import java.util.Arrays;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIteratorFlyweight;
import org.roaringbitmap.RoaringBitmap;

/**
 * Collects rows for a {@link GraphQuery} without following edges, pruning them by their codes where it can. It holds the
 * filter and the meter of the current search. Not thread-safe.
 */
final class RowScanner implements AutoCloseable {
    static final int BATCH_ROWS = 32;

    /** Rounding error of a distance derived from a float32 cosine. */
    private static final float COSINE_TOLERANCE = 1e-6f;

    /** Replaces the bitmap of a finished search, which may be large. */
    private static final RoaringBitmap NO_MATCHES = new RoaringBitmap();

    private final GraphSearcher searcher;
    private final UnindexedScanner unindexedScan;
    private final RowVectors rows;
    private final int dimension;
    private final float tolerance;
    private final int[] batch = new int[BATCH_ROWS];
    private final IntIteratorFlyweight matchIterator = new IntIteratorFlyweight();

    private final IntHashSet collectedEarly = new IntHashSet();
    private @Nullable RowFilter filter;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private int indexedRows;
    private long scannedRows;
    private long estimatedRows;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    RowScanner(StoreGraph graph, GraphSearcher searcher, RowVectors rows) {
        this.searcher = searcher;
        this.unindexedScan = new UnindexedScanner(graph.unindexedCodes(), searcher);
        this.rows = rows;
        this.dimension = graph.graph().config().dimension();
        this.tolerance = rows.metric() == Metric.COSINE ? COSINE_TOLERANCE : 0;
    }

    @HotPath
    void begin(int indexedRows) {
        this.indexedRows = indexedRows;
        unindexedScan.begin(indexedRows);
        scannedRows = 0;
        estimatedRows = 0;
    }

    @HotPath
    void attach(@Nullable RowFilter filter, WorkMeter meter) {
        this.filter = filter;
        this.meter = meter;
    }

    @HotPath
    void detach() {
        filter = null;
        collectedEarly.clear();
        matchIterator.wrap(NO_MATCHES);
    }

    /** Collects the unindexed rows. Returns whether some were pruned by their quantized codes. */
    @HotPath
    boolean scanUnindexed(int ef, ExactScorer out) {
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
                prefetch(unindexedScan.candidate(i));
            }
            for (int i = 0; i < count; i++) {
                collectIfEligible(unindexedScan.candidate(i), out);
            }
        }
        out.collectRange(unindexedScan.end(), Integer.MAX_VALUE);
        return true;
    }

    /**
     * If the vectors are on disk, collects the k matches with the best codes before {@link #scanMatches} does the rest.
     * That costs a second pass over the codes, but the scan would otherwise read every vector that is among the best
     * so far, which is several times as many.
     */
    void collectBestCodesFirst(RoaringBitmap matches, int k, ExactScorer out) {
        // Each query probes another row, because the probe itself loads it.
        int probed = Math.floorMod(Arrays.hashCode(searcher.transformedQuery()), matches.getCardinality());
        if (!out.requestVector(matches.select(probed))) {
            return;
        }
        searcher.clearResults(k);
        matchIterator.wrap(matches);
        while (matchIterator.hasNext()) {
            int count = nextMatches();
            int visible = 0;
            for (int i = 0; i < count; i++) {
                if (batch[i] < indexedRows && out.isVisible(batch[i])) {
                    batch[visible++] = batch[i];
                }
            }
            searcher.offerByEstimate(batch, visible);
            countBatch(count, 0);
        }
        for (int i = 0; i < searcher.count(); i++) {
            out.requestVector(searcher.row(i));
        }
        for (int i = 0; i < searcher.count(); i++) {
            out.collect(searcher.row(i));
            collectedEarly.add(searcher.row(i));
        }
    }

    /** Fills the batch, and returns its size. */
    private int nextMatches() {
        int count = 0;
        while (count < batch.length && matchIterator.hasNext()) {
            batch[count++] = matchIterator.next();
        }
        return count;
    }

    /** Collects the matches from row {@code first} onwards, optionally pruning those that have codes. */
    void scanMatches(RoaringBitmap matches, int first, boolean prunes, ExactScorer out) {
        int encodedRows = unindexedScan.hasInt4Codes() ? Math.max(indexedRows, unindexedScan.end()) : indexedRows;
        int unprunedBatches = 0;
        matchIterator.wrap(matches);
        matchIterator.advanceIfNeeded(first);
        while (matchIterator.hasNext()) {
            int count = nextMatches();
            if (out.pollTie()) {
                searcher.onTie();
            }
            int retained = count;
            // While the codes rule nothing out, try them exponentially less often.
            if (prunes && batch[count - 1] < encodedRows && Integer.bitCount(unprunedBatches) <= 1) {
                retained = searcher.retainWithin(batch, count, threshold(out));
            }
            unprunedBatches = retained == count ? unprunedBatches + 1 : 0;
            requestVectors(batch, retained, out);
            for (int i = 0; i < retained; i++) {
                if (out.isVisible(batch[i]) && !collectedEarly.contains(batch[i])) {
                    out.collect(batch[i]);
                }
            }
            countBatch(count, retained);
        }
    }

    /** Collects the results again from all indexed rows. Returns false if their codes left fewer than k. */
    @HotPath
    boolean scanCodesForTies(int k, ExactScorer out) {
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
            requestVectors(batch, retained, out);
            for (int i = 0; i < retained; i++) {
                if (isEligible(batch[i], out) && out.collect(batch[i]) <= out.worstDistance()) {
                    competitive++;
                }
            }
            countBatch(count, retained);
        }
        return competitive >= k;
    }

    /** Collects the eligible ones among some visible rows. */
    @HotPath
    void collectEligible(int[] candidates, int count, ExactScorer out) {
        requestVectors(candidates, count, out);
        for (int i = 0; i < count; i++) {
            collectIfEligible(candidates[i], out);
        }
    }

    /** Charges for the codes of some rows, of which some were also scored exactly. */
    @HotPath
    void countBatch(int count, int retained) {
        scannedRows += retained;
        estimatedRows += count - retained;
        meter.charge((long) count * dimension + (long) retained * rows.strideBytes());
    }

    @HotPath
    void collectIfEligible(int row, ExactScorer out) {
        if (isEligible(row, out)) {
            out.collect(row);
        }
        countRow();
    }

    @HotPath
    boolean isEligible(int row, ExactScorer out) {
        return out.isVisible(row) && (filter == null || filter.test(row));
    }

    @HotPath
    float threshold(ExactScorer out) {
        return out.worstDistance() + tolerance;
    }

    /** Returns whether rows can be tested without reading their payloads. */
    @HotPath
    boolean isFilterExact() {
        return filter == null || filter.isExact();
    }

    /** Starts reading from disk what a candidate needs first. Returns false if the data appears to be in memory. */
    @HotPath
    boolean request(int row, ExactScorer out) {
        if (!isFilterExact()) {
            return out.requestPayload(row);
        }
        return (filter != null && !filter.test(row)) || out.requestVector(row);
    }

    @HotPath
    private static void requestVectors(int[] candidates, int count, ExactScorer out) {
        boolean isOnDisk = count > 1;
        for (int i = 0; i < count && isOnDisk; i++) {
            isOnDisk = out.requestVector(candidates[i]);
        }
    }

    @HotPath
    void prefetchIfMatching(int row) {
        if (filter == null || (filter.isExact() && filter.test(row))) {
            prefetch(row);
        }
    }

    @HotPath
    void prefetch(int row) {
        prefetchSink += rows.prefetch(row);
    }

    /** Charges for a row that was scored, and counts it as scanned. */
    @HotPath
    void countRow() {
        scannedRows++;
        meter.charge(rows.strideBytes());
    }

    WorkMeter meter() {
        return meter;
    }

    long scannedRows() {
        return scannedRows;
    }

    long estimatedRows() {
        return estimatedRows;
    }

    @Override
    public void close() {
        unindexedScan.close();
    }
}
