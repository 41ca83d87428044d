package io.grape.vectors.unindexed;

import static java.util.Objects.requireNonNull;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.EagerCodeWriter;
import io.grape.vectors.graph.RowVectors;
import io.grape.vectors.graph.VectorGraph;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Metric;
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
 * builder thread calls {@link #doWork}, and any thread may read the window. Dropped chunks are freed by the garbage
 * collector once no search references them.
 */
public final class UnindexedCodes {
    /** Smaller backlogs are scored exactly, because preparing a query costs as much as scoring several hundred rows. */
    static final int MIN_ROWS = 1 << 10;

    /** Maximum number of encoded rows, which bounds memory use. Further rows are scored exactly. */
    static final int MAX_ROWS = 1 << 20;

    /** Number of rows indexed between checks for chunks to drop. */
    private static final int TRIM_INTERVAL_ROWS = 1 << 11;

    /** Centroids are retrained when the row count has grown by this factor. */
    private static final int RETRAIN_GROWTH_FACTOR = 4;

    /** Rows per retraining or re-encoding step. A step takes about as long as one graph insertion. */
    private static final int ROWS_PER_STEP = 1 << 6;

    private static final Window EMPTY = new Window(new Chunk[Centroids.COUNT][0], null, true, 0, 0);

    private final RowVectors rows;
    private final EagerCodeWriter codeWriter;
    private final int blockBytes;
    private final float[] vector;
    private final float[] scores = new float[Centroids.COUNT];
    private @Nullable Centroids centroids;
    private @Nullable Centroids trainingCentroids;
    /** The same rows, being re-encoded with retrained centroids. Replaces the window once it has caught up. */
    private @Nullable Window successor;

    private volatile Window window = EMPTY;

    /** Set once searches are expected. Write-only collections and compaction targets need no codes. */
    private volatile boolean enabled;

    public UnindexedCodes(VectorGraph graph, RowVectors rows) {
        this.rows = rows;
        this.codeWriter = new EagerCodeWriter(graph, rows);
        this.vector = new float[graph.paddedDimension()];
        this.blockBytes = groupCount() * FastScan.GROUP_BYTES;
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
            blocks = Arena.ofAuto().allocate((long) ROWS / FastScan.BLOCK_ROWS * blockBytes, FastScan.GROUP_BYTES * 4L);
        }

        /** Returns the number of published rows. Later entries may be partially written. */
        @HotPath
        int countAcquire() {
            return count;
        }

        /** Returns the index of the first entry that is at least {@code row}, searching the given number of entries. */
        @HotPath
        int lowerBound(int row, int length) {
            if (rows[0] >= row) {
                return 0;
            }
            int index = Arrays.binarySearch(rows, 0, length, row);
            return index ^ (index >> (Integer.SIZE - 1));
        }
    }

    /**
     * The encoded rows from {@link #from} up to {@link #end}, which grows. Chunks may also contain rows outside this
     * range.
     */
    static final class Window {
        /** Chunks of each cluster. */
        final Chunk[][] clusters;

        final @Nullable Centroids centroids;
        /**
         * Whether {@link EagerCodeWriter} also wrote 4-bit codes for these rows. False if the graph ran out of space.
         */
        final boolean hasInt4Codes;

        final int from;
        private volatile int end;

        Window(Chunk[][] clusters, @Nullable Centroids centroids, boolean hasInt4Codes, int from, int end) {
            this.hasInt4Codes = hasInt4Codes;
            this.clusters = clusters;
            this.centroids = centroids;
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

    /** Enables encoding, if the codes can estimate the metric and their 16-bit sums cannot overflow. */
    public void expectSearches() {
        enabled = (rows.metric() == Metric.EUCLIDEAN || rows.metric() == Metric.COSINE)
                && groupCount() * FastScan.MAX_ENTRY < 1 << Short.SIZE;
    }

    /**
     * Returns the exclusive end of the rows that are indexed or encoded. Later rows must be scored exactly.
     * Thread-safe.
     */
    public int coveredEnd(int indexedRows) {
        return Math.max(indexedRows, windowAcquire().endAcquire());
    }

    /** Returns the number of {@link FastScan} groups per code. */
    int groupCount() {
        return FastScan.groupCount(vector.length);
    }

    /**
     * Encodes new rows if the backlog is large and searches are expected.
     *
     * @param indexedRows number of rows covered by the graph
     * @param limit maximum number of rows to encode
     */
    public void doWork(int indexedRows, int limit) {
        // The quantization transform does not exist until the first row is indexed.
        if (!enabled || !Kernels.isSimdSupported() || indexedRows == 0) {
            return;
        }
        int end = (int) Math.min(rows.rowCount(), (long) indexedRows + MAX_ROWS);
        if (end - indexedRows < MIN_ROWS) {
            if (window != EMPTY && end - indexedRows < MIN_ROWS / 2) {
                window = EMPTY;
                successor = null;
            }
            return;
        }
        if (centroids == null || end / RETRAIN_GROWTH_FACTOR >= centroids.rowCount()) {
            // Train the first centroids at full speed, because searches score every row until then.
            trainCentroids(end, centroids == null ? limit : ROWS_PER_STEP);
        }
        if (centroids == null) {
            return;
        }
        int previousEnd = window.end;
        Window current = extend(window, indexedRows, end, limit);
        if (current.centroids == centroids) {
            successor = null;
        } else {
            Window next = extend(
                    successor == null ? EMPTY : successor,
                    indexedRows,
                    current.end,
                    current.end - previousEnd + ROWS_PER_STEP);
            successor = next;
            current = next.end == current.end ? next : current;
        }
        if (window != current) {
            window = current;
        }
    }

    private void trainCentroids(int end, int count) {
        if (trainingCentroids == null) {
            trainingCentroids = new Centroids(codeWriter::readTransformed, end, vector.length);
        }
        if (trainingCentroids.train(count)) {
            centroids = trainingCentroids;
            trainingCentroids = null;
            successor = null;
        }
    }

    /**
     * Encodes up to {@code limit} more rows and returns the resulting window, usually the same instance. Starts a new
     * window if all of the old one is indexed.
     */
    private Window extend(Window original, int indexedRows, int end, int limit) {
        Window current = original.end <= indexedRows
                ? new Window(EMPTY.clusters, centroids, true, indexedRows, indexedRows)
                : original;
        if (indexedRows - current.from >= TRIM_INTERVAL_ROWS) {
            current = trimIndexed(current, indexedRows);
        }
        int to = current.end + Math.min(end - current.end, limit);
        if (current.hasInt4Codes && !codeWriter.reserve(to)) {
            current = new Window(current.clusters, current.centroids, false, current.from, current.end);
        }
        long sequence = rows.sequence();
        for (int row = current.end; row < to; row++) {
            rows.readAhead(row);
            if (rows.isLiveAt(row, sequence)) {
                current = appendRow(current, row);
            }
        }
        current.end = to;
        return current;
    }

    private static Window trimIndexed(Window current, int indexedRows) {
        Chunk[][] retained = new Chunk[current.clusters.length][];
        for (int i = 0; i < retained.length; i++) {
            Chunk[] chunks = current.clusters[i];
            int dropped = 0;
            while (dropped < chunks.length && chunks[dropped].rows[chunks[dropped].count - 1] < indexedRows) {
                dropped++;
            }
            retained[i] = dropped == 0 ? chunks : Arrays.copyOfRange(chunks, dropped, chunks.length);
        }
        return new Window(retained, current.centroids, current.hasInt4Codes, indexedRows, current.end);
    }

    /** Encodes a row. Returns the same window, or a copy if a chunk had to be added. */
    private Window appendRow(Window current, int row) {
        codeWriter.readTransformed(row, vector);
        if (current.hasInt4Codes) {
            codeWriter.write(row, vector);
        }
        Centroids windowCentroids = requireNonNull(current.centroids);
        int cluster = windowCentroids.nearest(vector, scores);
        Chunk[] chunks = current.clusters[cluster];
        if (chunks.length == 0 || chunks[chunks.length - 1].count == Chunk.ROWS) {
            chunks = Arrays.copyOf(chunks, chunks.length + 1);
            chunks[chunks.length - 1] = new Chunk(blockBytes);
            Chunk[][] clusters = current.clusters.clone();
            clusters[cluster] = chunks;
            current = new Window(clusters, current.centroids, current.hasInt4Codes, current.from, current.end);
        }
        Chunk chunk = chunks[chunks.length - 1];
        int index = chunk.count;
        encode(chunk, index, windowCentroids, cluster);
        chunk.rows[index] = row;
        chunk.count = index + 1;
        return current;
    }

    /**
     * Writes the binary code and correction terms of {@link #vector}. Searches may be reading other rows of the same
     * block.
     */
    @HotPath
    private void encode(Chunk chunk, int index, Centroids windowCentroids, int cluster) {
        float centroidProduct = 0;
        float squaredNorm = 0;
        float product = 0;
        int row = index % FastScan.BLOCK_ROWS;
        long offset = (long) (index / FastScan.BLOCK_ROWS) * blockBytes + FastScan.byteOfRow(row);
        int shift = FastScan.shiftOfRow(row);
        for (int i = 0; i < vector.length; i += FastScan.GROUP_DIMENSIONS) {
            int bits = 0;
            for (int j = 0; j < FastScan.GROUP_DIMENSIONS; j++) {
                float centroid = windowCentroids.coordinate(cluster, i + j);
                float residual = vector[i + j] - centroid;
                int bit = ~Float.floatToRawIntBits(residual) >>> (Integer.SIZE - 1);
                centroidProduct += (2 * bit - 1) * centroid;
                squaredNorm += residual * residual;
                product += Math.abs(residual);
                bits |= bit << j;
            }
            int existingBits = chunk.blocks.get(ValueLayout.JAVA_BYTE, offset);
            chunk.blocks.set(ValueLayout.JAVA_BYTE, offset, (byte) (existingBits | bits << shift));
            offset += FastScan.GROUP_BYTES;
        }
        float factor = product > 0 ? 2 * squaredNorm / product : 0;
        chunk.factors[index] = factor;
        chunk.offsets[index] = squaredNorm + factor * centroidProduct;
    }
}
