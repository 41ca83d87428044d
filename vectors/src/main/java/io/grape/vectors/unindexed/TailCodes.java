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
 * An in-memory IVF structure of binary RaBitQ codes (Gao and Long, SIGMOD 2024) for rows not yet in the graph.
 *
 * <p>Rows are transformed like the graph's codes, clustered, and stored in {@link FastScan} blocks. A row's code s
 * holds the signs of its residual r from the cluster centroid c. Its squared distance from a query q is about
 * {@code |q - c|^2 + offset - factor <q, s>}, so one lookup table per query serves all clusters.
 *
 * <p>The codes cover a sliding window that grows as rows arrive and drops chunks whose rows are all indexed. The
 * builder thread calls {@link #work}, and any thread may read the window. Dropped chunks are freed by the garbage
 * collector once no search references them.
 */
public final class TailCodes {
    /** Smaller backlogs are scored exactly, because preparing a query costs as much as scoring several hundred rows. */
    static final int LEAST_ROWS = 1 << 10;

    /** Maximum number of encoded rows, which bounds memory use. Further rows are scored exactly. */
    static final int MOST_ROWS = 1 << 20;

    /** Number of rows indexed between checks for chunks to drop. */
    private static final int ROWS_TO_DROP = 1 << 11;

    /** Centroids are retrained when the row count has grown by this factor. */
    private static final int GROWN = 4;

    /** Rows per retraining or re-encoding step. A step takes about as long as one graph insertion. */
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
    /** The same rows, being re-encoded with retrained centroids. Replaces the window once it has caught up. */
    private @Nullable Window successor;

    private volatile Window window = NONE;

    /** Set once searches are expected. Write-only collections and compaction targets need no codes. */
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

    /** The binary codes and correction terms of up to {@value #ROWS} rows of one cluster. */
    static final class Chunk {
        static final int ROWS = 1 << 8;

        final MemorySegment blocks;
        /** {@code 2 |r|^2 / <r, s>}. */
        final float[] factors = new float[ROWS];
        /** {@code |r|^2 + factor <c, s>}. */
        final float[] offsets = new float[ROWS];
        /** Row numbers in ascending order. */
        final int[] rows = new int[ROWS];

        private volatile int count;

        Chunk(int blockBytes) {
            blocks = Arena.ofAuto().allocate((long) ROWS / FastScan.ROWS * blockBytes, FastScan.GROUP_BYTES * 4L);
        }

        /** Returns the number of published rows. Later entries may be partially written. */
        @HotPath
        int countAcquire() {
            return count;
        }

        /** Returns the index of the first entry that is at least {@code row}, searching the given number of entries. */
        @HotPath
        int firstFrom(int row, int places) {
            if (rows[0] >= row) {
                return 0;
            }
            int place = Arrays.binarySearch(rows, 0, places, row);
            return place ^ (place >> (Integer.SIZE - 1));
        }
    }

    /**
     * The encoded rows from {@link #from} up to {@link #end}, which grows. Chunks may also contain rows outside this
     * range.
     */
    static final class Window {
        /** Chunks of each cluster. */
        final Chunk[][] clusters;

        final @Nullable Centres centres;
        /** Whether {@link EarlyCodes} also wrote 4-bit codes for these rows. False if the graph ran out of space. */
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

        /** Returns the exclusive end of the encoded range. */
        @HotPath
        int endAcquire() {
            return end;
        }
    }

    /** Returns the current window, which is always empty without SIMD. */
    @HotPath
    Window windowAcquire() {
        return window;
    }

    /** Enables encoding, except for inner product search, because these codes estimate only distances. */
    public void searched() {
        isSearched = !rows.areInverted();
    }

    /**
     * Returns the exclusive end of the rows that are indexed or encoded. Later rows must be scored exactly.
     * Thread-safe.
     */
    public int coveredEnd(int linked) {
        return Math.max(linked, windowAcquire().endAcquire());
    }

    /** Records that a search used the codes. */
    @HotPath
    void scanned() {
        if (!wasScanned) {
            wasScanned = true;
        }
    }

    /** Returns whether a search has used the codes since the last call. Builder thread only. */
    public boolean takeScanned() {
        boolean was = wasScanned;
        wasScanned = false;
        return was;
    }

    /** Returns the number of {@link FastScan} groups per code. */
    int groups() {
        return FastScan.groups(vector.length);
    }

    /**
     * Encodes new rows if the backlog is large and searches are expected.
     *
     * @param linked number of rows covered by the graph
     * @param limit maximum number of rows to encode
     */
    public void work(int linked, int limit) {
        // The quantization transform does not exist until the first row is indexed.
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
            // Train the first centroids at full speed, because searches score every row until then.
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

    /**
     * Encodes up to {@code limit} more rows and returns the resulting window, usually the same instance. Starts a new
     * window if all of the old one is indexed.
     */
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

    /** Encodes a row. Returns the same window, or a copy if a chunk had to be added. */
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

    /**
     * Writes the binary code and correction terms of {@link #vector}. Searches may be reading other rows of the same
     * block.
     */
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
