package io.grape.vectors.unindexed;

import static java.util.Objects.requireNonNull;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.search.WorkMeter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Finds the unindexed rows that may be within a given distance of a query. It prunes in three stages of increasing
 * precision and cost: nearest clusters, binary codes, and 4-bit codes.
 *
 * <p>{@code ef} determines the minimum fraction of rows scanned instead of the number of clusters, because cluster sizes vary
 * tenfold and latency would vary with them. The scan goes further while results keep improving,
 * which shows that the clusters fit the data poorly.
 *
 * <p>Not thread-safe. The caller must hold a reader pin. Does not allocate while searching.
 */
public final class UnindexedScanner implements AutoCloseable {
    /** The {@code ef} at which all rows are scanned. Smaller values scan a proportional fraction. */
    private static final int FULL_SCAN_EF = 1 << 10;

    /**
     * Backlogs up to this size are always scanned fully. Beyond it, the minimum fraction falls with the square root
     * of the size.
     */
    private static final int FULL_SCAN_ROWS = 1 << 9;

    /** The scan continues until it has covered this multiple of the rows after which the results last improved. */
    private static final int PATIENCE = 3;

    /** Limits the share of the budget that one cluster, such as a mass of duplicates, can use up. */
    private static final int MIN_CLUSTERS = 8;

    /** In a full scan, a row is pruned if its estimate exceeds the threshold by this many standard errors. */
    private static final float MAX_STANDARD_ERRORS = 2.5f;

    /**
     * Reduction of the margin for each halving of the scanned fraction, since this stage need not be much more
     * accurate than cluster selection.
     */
    private static final float STANDARD_ERRORS_PER_HALVING = 0.25f;

    /** Variance of the binary dot product estimate for a unit vector (RaBitQ, section 3.2). */
    private static final float BINARY_VARIANCE = (float) (1 - 2 / Math.PI);

    /** Variance of the error from rounding to an integer. */
    private static final float ROUNDING_VARIANCE = 1f / 12;

    /** Allowance for floating-point cancellation in a centroid distance, relative to the query's squared norm. */
    private static final float CANCELLATION_TOLERANCE = 1e-5f;

    /** Number of candidates collected before the 4-bit stage, so that their cache misses overlap. */
    private static final int BATCH_ROWS = 24;

    private final UnindexedCodes codes;
    private final GraphSearcher graph;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment table;
    private final float[] stepAndOffset = new float[2];
    private final short[] sums = new short[UnindexedCodes.Chunk.ROWS];
    private final int[] selectedIndexes = new int[UnindexedCodes.Chunk.ROWS];
    private final int[] candidates = new int[BATCH_ROWS + UnindexedCodes.Chunk.ROWS];
    private final CentroidQueue centroidQueue = new CentroidQueue();

    private UnindexedCodes.Window window;
    private WorkMeter meter = WorkMeter.UNLIMITED;
    private int from;
    private int end;
    private float querySquaredNorm;
    private float standardErrors;
    private float scale;
    private float shift;
    private int rowBudget;
    private int scannedRows;
    private int scannedRowsLimit;
    private float lastThreshold;

    private UnindexedCodes.Chunk[] chunks = {};
    private int chunkIndex;
    /** Squared distance from the query to the current cluster's centroid. */
    private float centroidDistance;

    /**
     * Creates a scanner.
     *
     * @param graph supplies the prepared query and scores the 4-bit codes
     */
    public UnindexedScanner(UnindexedCodes codes, GraphSearcher graph) {
        this.codes = codes;
        this.graph = graph;
        codes.expectSearches();
        this.window = codes.windowAcquire();
        this.table = arena.allocate((long) codes.groupCount() * FastScan.GROUP_BYTES, 64);
    }

    /**
     * Captures the range of rows to scan, from {@link #from} up to {@link #end}. Call before the search takes its
     * snapshot, because rows that were already deleted at encoding time have no codes.
     *
     * @param indexedRows number of leading rows to exclude because the graph covers them
     */
    @HotPath
    public void begin(int indexedRows) {
        window = codes.windowAcquire();
        end = window.endAcquire();
        from = Math.max(indexedRows, window.from);
    }

    /** Returns the first row of the range. */
    @HotPath
    public int from() {
        return from;
    }

    /** Returns the exclusive end of the range. The range is empty if this does not exceed {@link #from}. */
    @HotPath
    public int end() {
        return end;
    }

    /** Returns whether the rows of the range have codes for {@link GraphSearcher#retainWithin}. */
    @HotPath
    public boolean hasInt4Codes() {
        return window.hasInt4Codes;
    }

    /** Prepares a scan for the graph searcher's current query. The range must not be empty. */
    @HotPath
    public void prepare(int ef, WorkMeter workMeter) {
        meter = workMeter;
        float[] query = graph.transformedQuery();
        float squared = 0;
        float total = 0;
        for (float component : query) {
            squared += component * component;
            total += component;
        }
        FastScan.writeTable(query, table, stepAndOffset);
        querySquaredNorm = squared;
        // <q, s> is twice the sum of q over the set bits, minus the sum of all of q.
        scale = 2 * stepAndOffset[0];
        shift = 2 * stepAndOffset[1] - total;
        double scanFraction = Math.max((double) ef / FULL_SCAN_EF, Math.sqrt((double) FULL_SCAN_ROWS / (end - from)));
        rowBudget = scanFraction < 1 ? (int) (scanFraction * (end - from)) : Integer.MAX_VALUE;
        scannedRows = 0;
        lastThreshold = Float.POSITIVE_INFINITY;
        standardErrors = MAX_STANDARD_ERRORS
                + STANDARD_ERRORS_PER_HALVING * (float) (Math.log(Math.min(1, scanFraction)) / Math.log(2));
        centroidQueue.reset(requireNonNull(window.centroids), query);
        chunkIndex = chunks.length;
    }

    /** Prunes less and scans further, because a tie can improve the results without lowering the threshold. */
    @HotPath
    public void onTie() {
        graph.onTie();
        standardErrors = GraphSearcher.TIE_STANDARD_ERRORS;
        rowBudget = Math.max(rowBudget, PATIENCE * scannedRows);
    }

    /**
     * Returns whether {@link #nextCandidates} has more rows to scan. Once started, a cluster is scanned to its end.
     *
     * @param threshold squared distance of the k-th result so far, or infinity
     */
    @HotPath
    public boolean hasNext(float threshold) {
        if (threshold < lastThreshold || threshold == Float.POSITIVE_INFINITY) {
            rowBudget = Math.max(rowBudget, PATIENCE * scannedRows);
            lastThreshold = threshold;
        }
        while (chunkIndex == chunks.length) {
            int cluster = scannedRows < rowBudget ? centroidQueue.next() : CentroidQueue.NONE;
            if (cluster == CentroidQueue.NONE) {
                return false;
            }
            chunks = window.clusters[cluster];
            chunkIndex = 0;
            scannedRowsLimit = scannedRows + rowBudget / MIN_CLUSTERS;
            centroidDistance = centroidQueue.distance(cluster);
        }
        return true;
    }

    /**
     * Scans for the next batch of candidates to score exactly. Read them with {@link #candidate(int)}.
     *
     * @param threshold maximum squared distance, or infinity to disable pruning
     * @return the number of candidates, which can be 0 even if more rows remain
     */
    @HotPath
    public int nextCandidates(float threshold) {
        int count = 0;
        while (count < BATCH_ROWS && hasNext(threshold)) {
            count = scanChunk(chunks[chunkIndex++], threshold, count);
        }
        return hasInt4Codes() ? graph.retainWithin(candidates, count, threshold) : count;
    }

    /** Appends the rows of a chunk that pass the binary stage to the candidates, and returns the new count. */
    @HotPath
    private int scanChunk(UnindexedCodes.Chunk codeChunk, float threshold, int initialCount) {
        int count = codeChunk.countAcquire();
        int first = codeChunk.lowerBound(from, count);
        scannedRows = Math.min(scannedRows + count - first, scannedRowsLimit);
        meter.charge((long) count * codes.groupCount());
        int blocks = Math.ceilDiv(count, FastScan.BLOCK_ROWS);
        Kernels.fastScan(table.address(), codeChunk.blocks.address(), codes.groupCount(), blocks, sums);
        float variance = BINARY_VARIANCE * centroidDistance + ROUNDING_VARIANCE * codes.groupCount() * scale * scale;
        int selectedCount = LowerBoundFilter.select(
                sums,
                codeChunk.offsets,
                codeChunk.factors,
                count,
                scale,
                shift + standardErrors * (float) Math.sqrt(variance),
                threshold - centroidDistance + CANCELLATION_TOLERANCE * querySquaredNorm,
                selectedIndexes);
        int candidateCount = initialCount;
        for (int i = 0; i < selectedCount; i++) {
            int row = codeChunk.rows[selectedIndexes[i]];
            candidates[candidateCount] = row;
            // Skip rows outside [from, end). Branchless, because the JIT would compile a rarely taken branch as an
            // uncommon trap.
            candidateCount += ((from - 1 - row) & (row - end)) >>> (Integer.SIZE - 1);
        }
        return candidateCount;
    }

    /** Returns candidate {@code i} from the last call to {@link #nextCandidates}. */
    @HotPath
    public int candidate(int i) {
        return candidates[i];
    }

    @Override
    public void close() {
        arena.close();
    }
}
