package io.grape.vectors.unindexed;

import static java.util.Objects.requireNonNull;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.EarlyCodes;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One bit a component of rows that wait to be linked, in blocks of 32 for {@link FastScan}: RaBitQ (Gao and Long, SIGMOD 2024) in the
 * space of the graph's codes. Rows that are near each other lie together, so that a search need not look at all, and the bits are the
 * signs s of what a row differs from the centre c of its cluster, r. Its squared distance from a query q is about {@code |q - c|^2 +
 * offset - factor <q, s>}, so one table of a query serves all clusters.
 *
 * <p>A window of rows: it begins where the graph ended when the tail grew long, follows the rows that arrive, and loses chunks
 * of which all rows are linked. Threads: {@link #work} the builder's; any reads {@link #window}. Chunks are freed by the collector
 * once no search holds them.
 */
public final class TailCodes {
    /** Shorter tails are compared row by row: preparing a query for codes costs as much as some hundred rows. */
    static final int LEAST_ROWS = 1 << 10;

    /** Rows that are coded at most; those behind are compared. Bounds the memory, as the limit of the tail does sooner. */
    static final int MOST_ROWS = 1 << 20;

    /** Rows that are linked before chunks are looked for that have no others. */
    private static final int ROWS_TO_DROP = 1 << 11;

    /** So many times as many rows ask for new centres. */
    private static final int GROWN = 4;

    /** Of a step towards new centres, or codes around them: about as long as it takes to link a row. */
    private static final int ROWS_A_STEP = 1 << 6;

    private static final Window NONE = new Window(new Chunk[Centres.COUNT][0], null, true, 0, 0);

    private final VectorGraph graph;
    private final RowVectors rows;
    private final EarlyCodes levels;
    private final int dimension;
    private final int blockBytes;
    private final float[] vector;
    private final float[] scores = new float[Centres.COUNT];
    private @Nullable Centres centres;
    private @Nullable Centres unfinished;
    /** Takes the place of the window when it has caught up with it: the same rows around better centres. */
    private @Nullable Window successor;

    private volatile Window window = NONE;

    /** What is only written, and a copy that is being made, needs no codes. */
    private volatile boolean isSearched;

    private volatile boolean wasScanned;

    public TailCodes(VectorGraph graph, RowVectors rows) {
        this.graph = graph;
        this.rows = rows;
        this.levels = new EarlyCodes(graph, rows);
        this.dimension = graph.config().dimension();
        this.vector = new float[graph.codedDimension()];
        this.blockBytes = groups() * FastScan.GROUP_BYTES;
    }

    /** Codes of up to {@value #ROWS} rows of a cluster: blocks one behind the other, and what turns their sums into distances, by place. */
    static final class Chunk {
        static final int ROWS = 1 << 8;

        final MemorySegment blocks;
        /** {@code 2 |r|^2 / <r, s>}. */
        final float[] factors = new float[ROWS];
        /** {@code |r|^2 + factor <c, s>}. */
        final float[] offsets = new float[ROWS];
        /** Which rows they are, in the order in which they arrived. */
        final int[] rows = new int[ROWS];

        private volatile int count;

        Chunk(int blockBytes) {
            blocks = Arena.ofAuto().allocate((long) ROWS / FastScan.ROWS * blockBytes, FastScan.GROUP_BYTES * 4L);
        }

        /** Rows that it has; what lies behind them is still being written. */
        @HotPath
        int countAcquire() {
            return count;
        }

        /** The first of so many places whose row is not below a number. */
        @HotPath
        int firstFrom(int row, int places) {
            if (rows[0] >= row) {
                return 0;
            }
            int place = Arrays.binarySearch(rows, 0, places, row);
            return place ^ (place >> (Integer.SIZE - 1));
        }
    }

    /** Rows that have codes: from {@link #from} to {@link #end}, which grows; chunks may have others besides. */
    static final class Window {
        /** Chunks of each cluster. */
        final Chunk[][] clusters;

        final @Nullable Centres centres;
        /** Whether the rows have their {@link EarlyCodes} too, which they do unless the graph had no room. */
        final boolean hasLevels;

        final int from;
        private volatile int end;

        Window(Chunk[][] clusters, @Nullable Centres centres, boolean hasLevels, int from, int end) {
            this.hasLevels = hasLevels;
            this.clusters = clusters;
            this.centres = centres;
            this.from = from;
            this.end = end;
        }

        /** Rows before it are coded, from {@link #from} on. */
        @HotPath
        int endAcquire() {
            return end;
        }
    }

    /** Returns the current codes. There are none without SIMD. */
    @HotPath
    Window windowAcquire() {
        return window;
    }

    /** Somebody is going to search. Who does by inner products compares every row: these codes tell distances. */
    public void searched() {
        isSearched = !rows.areInverted();
    }

    /** Returns the row behind the last one that a search need not compare, given those that are linked. Any thread. */
    public int coveredEnd(int linked) {
        return Math.max(linked, windowAcquire().endAcquire());
    }

    /** A search reads the codes. */
    @HotPath
    void scanned() {
        if (!wasScanned) {
            wasScanned = true;
        }
    }

    /** Returns whether a search has read the codes since this was asked last. The builder's thread. */
    public boolean takeScanned() {
        boolean was = wasScanned;
        wasScanned = false;
        return was;
    }

    /** 16-byte groups of a code. */
    int groups() {
        return FastScan.groups(vector.length);
    }

    /**
     * Codes rows that arrived, if many wait and anybody searches.
     *
     * @param linked rows below it are found through the graph
     * @param limit most rows to code
     */
    public void work(int linked, int limit) {
        // The first rows that are linked fix the space of the codes.
        if (!isSearched || !Kernels.usesVectors() || linked == 0) {
            return;
        }
        int end = (int) Math.min(rows.rowCount(), (long) linked + MOST_ROWS);
        if (end - linked < LEAST_ROWS) {
            if (window != NONE && end - linked < LEAST_ROWS / 2) {
                window = NONE;
                successor = null;
            }
            return;
        }
        if (centres == null || end / GROWN >= centres.rowCount()) {
            // Without any, searches compare all rows meanwhile.
            improveCentres(end, centres == null ? limit : ROWS_A_STEP);
        }
        if (centres == null) {
            return;
        }
        int coded = window.end;
        Window now = extended(window, linked, end, limit);
        if (now.centres == centres) {
            successor = null;
        } else {
            Window next =
                    extended(successor == null ? NONE : successor, linked, now.end, now.end - coded + ROWS_A_STEP);
            successor = next;
            now = next.end == now.end ? next : now;
        }
        if (window != now) {
            window = now;
        }
    }

    private void improveCentres(int end, int count) {
        if (unfinished == null) {
            unfinished = new Centres(this::enter, end, vector.length);
        }
        if (unfinished.improve(count)) {
            centres = unfinished;
            unfinished = null;
            successor = null;
        }
    }

    /** Returns a window with up to {@code limit} more rows: the same one, as a rule, and a new one if all that it had is linked. */
    private Window extended(Window before, int linked, int end, int limit) {
        Window now = before.end <= linked ? new Window(NONE.clusters, centres, true, linked, linked) : before;
        if (linked - now.from >= ROWS_TO_DROP) {
            now = withoutLinked(now, linked);
        }
        int to = now.end + Math.min(end - now.end, limit);
        if (now.hasLevels && !levels.reserve(to)) {
            now = new Window(now.clusters, now.centres, false, now.from, now.end);
        }
        long sequence = rows.sequence();
        for (int row = now.end; row < to; row++) {
            if (rows.isLiveAt(row, sequence)) {
                now = withRow(now, row);
            }
        }
        now.end = to;
        return now;
    }

    private void enter(int row, float[] into) {
        rows.copy(row, dimension, into);
        graph.enter(into);
    }

    private static Window withoutLinked(Window now, int linked) {
        Chunk[][] left = new Chunk[now.clusters.length][];
        for (int i = 0; i < left.length; i++) {
            Chunk[] chunks = now.clusters[i];
            int gone = 0;
            while (gone < chunks.length && chunks[gone].rows[chunks[gone].count - 1] < linked) {
                gone++;
            }
            left[i] = gone == 0 ? chunks : Arrays.copyOfRange(chunks, gone, chunks.length);
        }
        return new Window(left, now.centres, now.hasLevels, linked, now.end);
    }

    /** Codes a row, into a window that has a place for it: the same one, as a rule. */
    private Window withRow(Window now, int row) {
        enter(row, vector);
        if (now.hasLevels) {
            levels.write(row, vector);
        }
        Centres around = requireNonNull(now.centres);
        int cluster = around.nearest(vector, scores);
        Chunk[] chunks = now.clusters[cluster];
        if (chunks.length == 0 || chunks[chunks.length - 1].count == Chunk.ROWS) {
            chunks = Arrays.copyOf(chunks, chunks.length + 1);
            chunks[chunks.length - 1] = new Chunk(blockBytes);
            Chunk[][] clusters = now.clusters.clone();
            clusters[cluster] = chunks;
            now = new Window(clusters, now.centres, now.hasLevels, now.from, now.end);
        }
        Chunk chunk = chunks[chunks.length - 1];
        int place = chunk.count;
        code(chunk, place, around, cluster);
        chunk.rows[place] = row;
        chunk.count = place + 1;
        return now;
    }

    /** Puts the signs of {@link #vector} into its block, where searches may be reading others', and its lengths into the chunk. */
    @HotPath
    private void code(Chunk chunk, int place, Centres around, int cluster) {
        float ofCentre = 0;
        float squared = 0;
        float product = 0;
        int row = place % FastScan.ROWS;
        long at = (long) (place / FastScan.ROWS) * blockBytes + FastScan.byteOfRow(row);
        int shift = FastScan.shiftOfRow(row);
        for (int i = 0; i < vector.length; i += FastScan.COMPONENTS) {
            int bits = 0;
            for (int j = 0; j < FastScan.COMPONENTS; j++) {
                float centre = around.component(cluster, i + j);
                float component = vector[i + j] - centre;
                int bit = ~Float.floatToRawIntBits(component) >>> (Integer.SIZE - 1);
                ofCentre += (2 * bit - 1) * centre;
                squared += component * component;
                product += Math.abs(component);
                bits |= bit << j;
            }
            int others = chunk.blocks.get(ValueLayout.JAVA_BYTE, at);
            chunk.blocks.set(ValueLayout.JAVA_BYTE, at, (byte) (others | bits << shift));
            at += FastScan.GROUP_BYTES;
        }
        float factor = product > 0 ? 2 * squared / product : 0;
        chunk.factors[place] = factor;
        chunk.offsets[place] = squared + factor * ofCentre;
    }
}
