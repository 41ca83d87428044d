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
 * Finds among the coded rows those that may be nearer than a distance. Three sieves, each finer and dearer than the one before: the
 * clusters whose centres are nearest, one bit a component of their rows, and four bits of those that are left.
 *
 * <p>The beam says which share of the rows is looked at, not how many clusters: these differ tenfold in size, and searches would in
 * time. What is lost is about what a search of the graph with that beam loses. Owned by one thread, pinned while it searches; allocates
 * nothing.
 */
public final class TailScan implements AutoCloseable {
    /** The beam from which on all rows are looked at; a narrower one looks at its share. */
    private static final int BEAM_OF_ALL = 1 << 10;

    /** A tail so short is looked at as a whole whatever the beam; of one that is four times as long, half at least. */
    private static final int SHORT_ROWS = 1 << 9;

    /** Standard errors of its estimate by which a row must be farther than the distance to be passed over, where all are looked at. */
    private static final float MOST_ERRORS = 2.5f;

    /** Standard errors less for each halving of the share that is looked at: no sieve need be much finer than the one before. */
    private static final float ERRORS_A_HALVING = 0.25f;

    /** Variance of a product with signs, for a vector of length 1: what their direction lacks of the row's (RaBitQ, section 3.2). */
    private static final float SIGN_VARIANCE = (float) (1 - 2 / Math.PI);

    /** Variance of what is lost by rounding to a whole number. */
    private static final float ROUNDING_VARIANCE = 1f / 12;

    /** Of the query's squared length: more than floats lose of its distance from a centre. */
    private static final float CANCELLED = 1e-5f;

    /** Rows that are gathered for the last sieve, so that their codes are fetched side by side. */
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
    /** Made when there are codes to scan, which there are not before loops may use it. */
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
    /** Squared, of the query from the centre of those chunks. */
    private float centreDistance;

    /** @param graph the search that this is a part of, which has the query */
    public TailScan(TailCodes codes, GraphSearcher graph) {
        this.codes = codes;
        this.graph = graph;
        codes.searched();
        this.window = codes.windowAcquire();
        this.table = arena.allocate((long) codes.groups() * FastScan.GROUP_BYTES, 64);
    }

    /**
     * Fixes which rows it covers, {@link #from} to {@link #end}. Before the search takes its snapshot, because rows that were dead when
     * their turn came have no codes.
     *
     * @param linked rows below it are not asked for
     */
    @HotPath
    public void begin(int linked) {
        window = codes.windowAcquire();
        end = window.endAcquire();
        from = Math.max(linked, window.from);
    }

    /** The first row that it covers. */
    @HotPath
    public int from() {
        return from;
    }

    /** The row behind the last one; not above {@link #from} if there is none. */
    @HotPath
    public int end() {
        return end;
    }

    /** Takes over the query of the graph's search, and its beam. Only if it covers any row. */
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
        // <q, s> is twice the sum over the components above zero, less the sum of all.
        scale = 2 * steps[0];
        shift = 2 * steps[1] - total;
        double share = Math.max((double) beam / BEAM_OF_ALL, Math.sqrt((double) SHORT_ROWS / (end - from)));
        rowsWanted = share < 1 ? (int) (share * (end - from)) : Integer.MAX_VALUE;
        rowsLeft = rowsWanted;
        errors = MOST_ERRORS + ERRORS_A_HALVING * (float) (Math.log(Math.min(1, share)) / Math.log(2));
        order.begin(requireNonNull(window.centres), query, squared);
        chunk = chunks.length;
    }

    /** Whether there are rows that {@link #pick} has not looked at, and should. A cluster that is begun is ended. */
    @HotPath
    public boolean hasNext() {
        while (chunk == chunks.length) {
            int cluster = rowsLeft > 0 ? order.next() : CentreOrder.NONE;
            if (cluster == CentreOrder.NONE) {
                return false;
            }
            // One of which most would be beyond the share is left out: the largest are what makes a search slow.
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
     * Picks among the next rows those that are worth an exact comparison.
     *
     * @param threshold a squared distance; infinite to have all
     * @return how many, as {@link #picked}; none does not mean that it is over
     */
    @HotPath
    public int pick(float threshold) {
        int count = 0;
        while (count < BATCH_ROWS && hasNext()) {
            count = pickBySigns(chunks[chunk++], threshold, count);
        }
        return window.hasLevels ? graph.keepNear(picked, count, threshold) : count;
    }

    /** Adds rows of a chunk to the {@code before} that are picked; returns how many there are then. */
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
            // A chunk may have rows that are linked, and newer ones. Without a branch, which would be seldom taken and
            // so not compiled.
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

    /** A row that the last {@link #pick} picked. */
    @HotPath
    public int picked(int i) {
        return picked[i];
    }

    @Override
    public void close() {
        arena.close();
    }
}
