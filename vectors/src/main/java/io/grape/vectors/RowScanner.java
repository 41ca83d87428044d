package io.grape.vectors;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.kernel.SliceScan;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.WorkMeter;
import java.util.Arrays;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIteratorFlyweight;
import org.roaringbitmap.RoaringBitmap;

/**
 * Collects rows for a {@link GraphQuery} without following edges, pruning them by their codes where it can. It holds the
 * filter and the meter of the current search. Not thread-safe.
 */
final class RowScanner {
    static final int BATCH_ROWS = 32;

    /** Rounding error of a distance derived from a float32 cosine. */
    private static final float COSINE_TOLERANCE = 1e-6f;

    /** Replaces the bitmap of a finished search, which may be large. */
    private static final RoaringBitmap NO_MATCHES = new RoaringBitmap();

    private final GraphSearcher searcher;
    private final StoreRows rows;
    private final int dimension;
    private final float tolerance;
    private final int[] batch = new int[BATCH_ROWS];
    private final long[] addresses = new long[BATCH_ROWS];
    private final IntIteratorFlyweight matchIterator = new IntIteratorFlyweight();

    private final IntHashSet collectedEarly = new IntHashSet();
    private @Nullable RowFilter filter;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private int indexedRows;
    private long scannedRows;
    private long estimatedRows;
    private int unprunedBatches;
    private int addressCount;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    RowScanner(StoreGraph graph, GraphSearcher searcher) {
        this.searcher = searcher;
        this.rows = graph.rows();
        this.dimension = graph.graph().config().dimension();
        this.tolerance = rows.metric() == Metric.COSINE ? COSINE_TOLERANCE : 0;
    }

    @HotPath
    void begin(int indexedRows) {
        this.indexedRows = indexedRows;
        scannedRows = 0;
        estimatedRows = 0;
    }

    @HotPath
    void attach(@Nullable RowFilter filter, WorkMeter meter) {
        this.filter = filter;
        this.meter = meter;
        unprunedBatches = 0;
    }

    @HotPath
    void detach() {
        filter = null;
        collectedEarly.clear();
        matchIterator.wrap(NO_MATCHES);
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
        collectCandidatesFirst(k, out);
    }

    /** Collects up to k of the searcher's results, which gives a later scan its first threshold. That scan skips them. */
    @HotPath
    void collectCandidatesFirst(int k, ExactScorer out) {
        int count = 0;
        for (int i = 0; i < searcher.count() && collectedEarly.size() < k; i++) {
            if (isEligible(searcher.row(i), out) && collectedEarly.add(searcher.row(i))) {
                batch[count++] = searcher.row(i);
            }
            if (count == batch.length) {
                collectEligible(batch, count, out);
                count = 0;
            }
        }
        collectEligible(batch, count, out);
    }

    /** Fills the batch, and returns its size. */
    private int nextMatches() {
        int count = 0;
        while (count < batch.length && matchIterator.hasNext()) {
            batch[count++] = matchIterator.next();
        }
        return count;
    }

    /**
     * Collects the matches from row {@code first} onwards.
     *
     * @param encodedRows the number of leading rows that may be pruned by their codes
     */
    void scanMatches(RoaringBitmap matches, int first, int encodedRows, ExactScorer out) {
        matchIterator.wrap(matches);
        matchIterator.advanceIfNeeded(first);
        while (matchIterator.hasNext()) {
            int count = nextMatches();
            collectByCodes(batch, count, batch[count - 1] < encodedRows, out);
        }
    }

    /** Collects the eligible ones among some rows, unless that was done early or their codes rule them out. Modifies the array. */
    @HotPath
    void collectByCodes(int[] candidates, int count, boolean haveCodes, ExactScorer out) {
        int retained = count;
        // While the codes rule nothing out, try them exponentially less often.
        if (haveCodes && Integer.bitCount(unprunedBatches) <= 1) {
            retained = searcher.retainWithin(candidates, count, pruningThreshold(out));
        }
        unprunedBatches = retained == count ? unprunedBatches + 1 : 0;
        int visible = 0;
        for (int i = 0; i < retained; i++) {
            if (out.isVisible(candidates[i]) && !collectedEarly.contains(candidates[i])) {
                candidates[visible++] = candidates[i];
            }
        }
        countBatch(count - visible, 0);
        collectEligible(candidates, visible, out);
    }

    /** Collects the eligible ones among some visible rows. */
    @HotPath
    void collectEligible(int[] candidates, int count, ExactScorer out) {
        requestVectors(candidates, count, out);
        for (int i = 0; i < count; i++) {
            announce(candidates[i]);
        }
        prefetchAnnounced();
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

    /** Charges for a block of signs, which counts as the rows whose float32 vectors are as large. */
    @HotPath
    void countSwept(int blockBytes) {
        estimatedRows += SliceScan.BLOCK_ROWS / Float.SIZE;
        meter.charge(blockBytes);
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

    /** Like {@link #threshold}, but first widens the margin of the codes if results tie. */
    @HotPath
    float pruningThreshold(ExactScorer out) {
        if (out.pollTie()) {
            searcher.onTie();
        }
        return threshold(out);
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
    void announceIfMatching(int row) {
        if (filter == null || (filter.isExact() && filter.test(row))) {
            announce(row);
        }
    }

    /** Adds a row to those that {@link #prefetchAnnounced} loads. */
    @HotPath
    void announce(int row) {
        if (addressCount == addresses.length) {
            prefetchAnnounced();
        }
        if (rows.hasVector(row)) {
            addresses[addressCount++] = rows.address(row);
        }
    }

    /** Loads the vectors side by side, because one alone fills the CPU's window of instructions. */
    @HotPath
    void prefetchAnnounced() {
        prefetchSink = AddressSpace.prefetch(addresses, addressCount, 0, rows.strideBytes());
        addressCount = 0;
    }

    /** Charges for a row that was scored, and counts it as scanned. */
    @HotPath
    void countRow() {
        scannedRows++;
        meter.charge(rows.strideBytes());
    }

    @Nullable
    RowFilter filter() {
        return filter;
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
}
