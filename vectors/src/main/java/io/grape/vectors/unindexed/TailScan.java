package io.grape.vectors.unindexed;

import static java.util.Objects.requireNonNull;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.simd.SignBounds;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Finds the unindexed rows that may be within a given distance of a query. It prunes in three stages of increasing
 * precision and cost: nearest clusters, binary codes, and 4-bit codes.
 *
 * <p>{@code ef} determines the fraction of rows scanned instead of the number of clusters, because cluster sizes vary
 * tenfold and latency would vary with them. Recall is similar to that of a graph search with the same {@code ef}.
 *
 * <p>Not thread-safe. The caller must hold a reader pin. Does not allocate while searching.
 */
public final class TailScan implements AutoCloseable {
    /** The {@code ef} at which all rows are scanned. Smaller values scan a proportional fraction. */
    private static final int BEAM_OF_ALL = 1 << 10;

    /**
     * Backlogs up to this size are always scanned fully. Beyond it, the minimum fraction falls with the square root
     * of the size.
     */
    private static final int SHORT_ROWS = 1 << 9;

    /** In a full scan, a row is pruned if its estimate exceeds the threshold by this many standard errors. */
    private static final float MOST_ERRORS = 2.5f;

    /**
     * Reduction of the margin for each halving of the scanned fraction, since this stage need not be much more
     * accurate than cluster selection.
     */
    private static final float ERRORS_A_HALVING = 0.25f;

    /** Variance of the binary dot product estimate for a unit vector (RaBitQ, section 3.2). */
    private static final float SIGN_VARIANCE = (float) (1 - 2 / Math.PI);

    /** Variance of the error from rounding to an integer. */
    private static final float ROUNDING_VARIANCE = 1f / 12;

    /** Allowance for floating-point cancellation in a centroid distance, relative to the query's squared norm. */
    private static final float CANCELLED = 1e-5f;

    /** Number of candidates collected before the 4-bit stage, so that their cache misses overlap. */
    private static final int BATCH_ROWS = 24;

    private final TailCodes codes;
    private final GraphSearcher graph;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment table;
    private final float[] steps = new float[2];
    private final short[] sums = new short[TailCodes.Chunk.ROWS];
    private final int[] places = new int[TailCodes.Chunk.ROWS];
    private final int[] picked = new int[BATCH_ROWS + TailCodes.Chunk.ROWS];
    private final CentreOrder order = new CentreOrder();
    /** Created lazily, when there are first codes to scan. */
    private @Nullable FastScan kernel;

    private TailCodes.Window window;
    private int from;
    private int end;
    private float squaredLength;
    private float errors;
    private float scale;
    private float shift;
    private int rowsWanted;
    private int rowsLeft;

    private TailCodes.Chunk[] chunks = {};
    private int chunk;
    /** Squared distance from the query to the current cluster's centroid. */
    private float centreDistance;

    /**
     * Creates a scanner.
     *
     * @param graph supplies the prepared query and scores the 4-bit codes
     */
    public TailScan(TailCodes codes, GraphSearcher graph) {
        this.codes = codes;
        this.graph = graph;
        codes.searched();
        this.window = codes.windowAcquire();
        this.table = arena.allocate((long) codes.groups() * FastScan.GROUP_BYTES, 64);
    }

    /**
     * Captures the range of rows to scan, from {@link #from} up to {@link #end}. Call before the search takes its
     * snapshot, because rows that were already deleted at encoding time have no codes.
     *
     * @param linked number of leading rows to exclude because the graph covers them
     */
    @HotPath
    public void begin(int linked) {
        window = codes.windowAcquire();
        end = window.endAcquire();
        from = Math.max(linked, window.from);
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

    /** Prepares a scan for the graph searcher's current query. The range must not be empty. */
    @HotPath
    public void prepare(int beam) {
        codes.scanned();
        float[] query = graph.vector();
        float squared = 0;
        float total = 0;
        for (float component : query) {
            squared += component * component;
            total += component;
        }
        FastScan.writeTable(query, table, steps);
        squaredLength = squared;
        // <q, s> is twice the sum of q over the set bits, minus the sum of all of q.
        scale = 2 * steps[0];
        shift = 2 * steps[1] - total;
        double share = Math.max((double) beam / BEAM_OF_ALL, Math.sqrt((double) SHORT_ROWS / (end - from)));
        rowsWanted = share < 1 ? (int) (share * (end - from)) : Integer.MAX_VALUE;
        rowsLeft = rowsWanted;
        errors = MOST_ERRORS + ERRORS_A_HALVING * (float) (Math.log(Math.min(1, share)) / Math.log(2));
        order.begin(requireNonNull(window.centres), query, squared);
        chunk = chunks.length;
    }

    /** Returns whether {@link #pick} has more rows to scan. Once started, a cluster is scanned to its end. */
    @HotPath
    public boolean hasNext() {
        while (chunk == chunks.length) {
            int cluster = rowsLeft > 0 ? order.next() : CentreOrder.NONE;
            if (cluster == CentreOrder.NONE) {
                return false;
            }
            // Stop before a cluster that would mostly exceed the row budget; large clusters dominate tail latency.
            int fullChunks = window.clusters[cluster].length - 1;
            if (fullChunks * TailCodes.Chunk.ROWS / 2 > rowsLeft && rowsLeft < rowsWanted / 2) {
                rowsLeft = 0;
                return false;
            }
            chunks = window.clusters[cluster];
            chunk = 0;
            centreDistance = order.distance(cluster);
        }
        return true;
    }

    /**
     * Scans for the next batch of candidates to score exactly. Read them with {@link #picked(int)}.
     *
     * @param threshold maximum squared distance, or infinity to disable pruning
     * @return the number of candidates, which can be 0 even if more rows remain
     */
    @HotPath
    public int pick(float threshold) {
        int count = 0;
        while (count < BATCH_ROWS && hasNext()) {
            count = pickBySigns(chunks[chunk++], threshold, count);
        }
        return window.hasLevels ? graph.keepNear(picked, count, threshold) : count;
    }

    /** Appends the rows of a chunk that pass the binary stage to the candidates, and returns the new count. */
    @HotPath
    private int pickBySigns(TailCodes.Chunk coded, float threshold, int before) {
        int count = coded.countAcquire();
        int first = coded.firstFrom(from, count);
        rowsLeft -= count - first;
        int blocks = Math.ceilDiv(count, FastScan.ROWS);
        kernel().scan(table, coded.blocks, 0, codes.groups(), blocks, sums);
        float variance = SIGN_VARIANCE * centreDistance + ROUNDING_VARIANCE * codes.groups() * scale * scale;
        int near = SignBounds.pick(
                sums,
                coded.offsets,
                coded.factors,
                blocks * FastScan.ROWS,
                scale,
                shift + errors * (float) Math.sqrt(variance),
                threshold - centreDistance + CANCELLED * squaredLength,
                places);
        int kept = before;
        for (int i = 0; i < near && places[i] < count; i++) {
            int row = coded.rows[places[i]];
            picked[kept] = row;
            // Skip rows outside [from, end). Branchless, because the JIT would compile a rarely taken branch as an
            // uncommon trap.
            kept += ((from - 1 - row) & (row - end)) >>> (Integer.SIZE - 1);
        }
        return kept;
    }

    @HotPath
    private FastScan kernel() {
        FastScan made = kernel;
        return made == null ? make() : made;
    }

    private FastScan make() {
        FastScan made = Kernels.fastScan();
        kernel = made;
        return made;
    }

    /** Returns candidate {@code i} from the last call to {@link #pick}. */
    @HotPath
    public int picked(int i) {
        return picked[i];
    }

    @Override
    public void close() {
        arena.close();
    }
}
