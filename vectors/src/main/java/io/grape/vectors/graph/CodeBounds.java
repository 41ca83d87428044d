package io.grape.vectors.graph;

import static io.grape.platform.AddressSpace.ALL;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.grape.platform.HotPath;
import io.grape.vectors.segment.NativeArray;
import org.jspecify.annotations.Nullable;

/**
 * Records how far each row's vector is from its 4-bit code, from which {@link BoundedScorer} proves that rows are no results.
 *
 * <p>A code's levels u, less their zero point, stand for the vector {@code scale * u}. The <i>error</i> is at least the distance
 * between that and the rotated and centered row. It is measured against the row itself, so it holds for whatever bytes the code had
 * at the time. The checksum of each block of codes shows whether they still have those bytes.
 *
 * <pre>
 * A block in native memory
 * size  field          meaning
 *    8  checksum       of the block's codes, see {@link io.grape.vectors.kernel.Kernels#checksum}
 *    8  maxScale       the extremes of the rows' values below, as float64
 *    8  maxError       infinite or NaN if a row has no bound or a negative scale
 *    8  minSquaredCode of |scale * u|^2
 *    8  maxSquaredCode likewise
 * then for each row:
 *    4  scale
 *    4  squaredLevels  |u|^2, which a float holds exactly
 *    4  error          infinite or NaN if there is no bound
 * </pre>
 *
 * <p>Measuring reads every vector once, so it starts only when a search asks for the bounds. The builder thread calls
 * {@link #doWork}, and any thread that holds a reader pin may read the covered rows.
 */
public final class CodeBounds {
    /** Maximum number of rows in a block. */
    public static final int MAX_BLOCK_ROWS = 32;

    /** Shorter vectors are about as fast to score as their codes. */
    private static final int MIN_DIMENSION = 48;

    private static final int HEADER_BYTES = Long.BYTES + 4 * Double.BYTES;
    private static final int ROW_BYTES = 3 * Float.BYTES;

    private final VectorGraph graph;
    private final int blockShift;
    private final NativeArray blocks;
    private final boolean isUseful;
    private volatile boolean isWanted;
    private volatile int coveredRows;
    private @Nullable CodeErrorMeter meter;

    CodeBounds(VectorGraph graph, NodeFiles nodes, RowVectors rows) {
        NodeLayout layout = nodes.layout();
        int blockRows = Math.min(MAX_BLOCK_ROWS, layout.nodesPerFile());
        this.graph = graph;
        this.blockShift = Integer.numberOfTrailingZeros(blockRows);
        this.blocks = nodes.newArray(HEADER_BYTES + blockRows * ROW_BYTES);
        this.isUseful = NodeScorer.prefersCodes(rows, layout) && layout.dimension() >= MIN_DIMENSION;
    }

    /** Returns the number of rows in a block, a power of two. */
    @HotPath
    public int blockRows() {
        return 1 << blockShift;
    }

    /** Has the bounds kept up to date from now on, and returns the number of leading rows that have one, in whole blocks. */
    @HotPath
    public int request() {
        if (!isWanted && isUseful) {
            isWanted = true;
        }
        return coveredRows;
    }

    /** Has the bounds kept up to date from now on, and returns whether they cover nearly all of the rows that can get one. */
    public boolean isCaughtUp() {
        return request() >= 0.9 * graph.indexedAcquire() - MAX_BLOCK_ROWS || !isUseful;
    }

    /** Covers the next block of indexed rows if the bounds are wanted, and returns the number of blocks covered. */
    int doWork() {
        int first = coveredRows;
        // The verification of a reopened graph may still replace codes.
        if (!isWanted || graph.indexedAcquire() - first < blockRows() || !graph.isVerified()) {
            return 0;
        }
        if (meter == null) {
            meter = new CodeErrorMeter(graph, blockRows());
        }
        blocks.ensureCapacity((first >>> blockShift) + 1);
        long block = blockAddress(first);
        ALL.set(JAVA_LONG, block, meter.loadCodes(first));
        for (int i = 0; i < blockRows(); i++) {
            meter.measure(i);
            ALL.set(JAVA_FLOAT, rowAddress(block, i), meter.scale());
            ALL.set(JAVA_FLOAT, rowAddress(block, i) + Float.BYTES, meter.squaredLevels());
            ALL.set(JAVA_FLOAT, rowAddress(block, i) + 2 * Float.BYTES, meter.error());
        }
        writeExtremes(block);
        coveredRows = first + blockRows();
        return 1;
    }

    private void writeExtremes(long block) {
        double maxScale = 0;
        double maxError = 0;
        double minSquaredCode = Double.POSITIVE_INFINITY;
        double maxSquaredCode = 0;
        for (int i = 0; i < blockRows(); i++) {
            long row = rowAddress(block, i);
            double scale = scale(row);
            maxScale = Math.max(maxScale, scale);
            maxError = Math.max(maxError, scale >= 0 ? error(row) : Double.POSITIVE_INFINITY);
            minSquaredCode = Math.min(minSquaredCode, scale * scale * squaredLevels(row));
            maxSquaredCode = Math.max(maxSquaredCode, scale * scale * squaredLevels(row));
        }
        ALL.set(JAVA_DOUBLE, block + Long.BYTES, maxScale);
        ALL.set(JAVA_DOUBLE, block + Long.BYTES + Double.BYTES, maxError);
        ALL.set(JAVA_DOUBLE, block + Long.BYTES + 2 * Double.BYTES, minSquaredCode);
        ALL.set(JAVA_DOUBLE, block + Long.BYTES + 3 * Double.BYTES, maxSquaredCode);
    }

    /** Returns the address of the block that contains a covered row. */
    @HotPath
    long blockAddress(int row) {
        return blocks.address(row >>> blockShift);
    }

    @HotPath
    static long checksum(long blockAddress) {
        return ALL.get(JAVA_LONG, blockAddress);
    }

    @HotPath
    static double maxScale(long blockAddress) {
        return ALL.get(JAVA_DOUBLE, blockAddress + Long.BYTES);
    }

    @HotPath
    static double maxError(long blockAddress) {
        return ALL.get(JAVA_DOUBLE, blockAddress + Long.BYTES + Double.BYTES);
    }

    @HotPath
    static double minSquaredCode(long blockAddress) {
        return ALL.get(JAVA_DOUBLE, blockAddress + Long.BYTES + 2 * Double.BYTES);
    }

    @HotPath
    static double maxSquaredCode(long blockAddress) {
        return ALL.get(JAVA_DOUBLE, blockAddress + Long.BYTES + 3 * Double.BYTES);
    }

    @HotPath
    static long rowAddress(long blockAddress, int indexInBlock) {
        return blockAddress + HEADER_BYTES + (long) indexInBlock * ROW_BYTES;
    }

    @HotPath
    static float scale(long rowAddress) {
        return ALL.get(JAVA_FLOAT, rowAddress);
    }

    @HotPath
    static float squaredLevels(long rowAddress) {
        return ALL.get(JAVA_FLOAT, rowAddress + Float.BYTES);
    }

    @HotPath
    static float error(long rowAddress) {
        return ALL.get(JAVA_FLOAT, rowAddress + 2 * Float.BYTES);
    }
}
