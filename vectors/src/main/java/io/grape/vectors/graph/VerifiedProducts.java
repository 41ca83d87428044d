package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;

/**
 * Multiplies the query with the codes of a block of {@link CodeBounds}, and verifies them.
 *
 * <p>One stream of loads cannot saturate the memory. Once a scan takes whole blocks in order, it therefore gets them from a window
 * that was computed in {@value #STREAMS} distant streams. Not thread-safe; the caller must hold a reader pin.
 */
final class VerifiedProducts {
    private static final int STREAMS = 4;
    private static final int STREAM_BLOCKS = 32;
    private static final int WINDOW_BLOCKS = STREAMS * STREAM_BLOCKS;

    /** A scan that has taken this many consecutive blocks will probably take the next window too. */
    private static final int MIN_CONSECUTIVE_BLOCKS = 8;

    private final CodeBounds bounds;
    private final NodeFiles nodes;
    private final QuantizedScorer codes;
    private final int blockRows;
    private final int codeStride;
    private final long[] addresses = new long[STREAMS * CodeBounds.MAX_BLOCK_ROWS + 1];
    private final int[] interleaved = new int[addresses.length];
    private final long[] checksumLanes = Kernels.newChecksumLanes();
    private int[] windowSums = {};
    private final boolean[] isIntact = new boolean[WINDOW_BLOCKS];
    private int windowStart;
    private int windowEnd;
    private int nextRow;
    private int consecutiveBlocks;

    VerifiedProducts(VectorGraph graph, QuantizedScorer codes) {
        this.bounds = graph.bounds();
        this.nodes = graph.nodes();
        this.codes = codes;
        this.blockRows = bounds.blockRows();
        this.codeStride = nodes.layout().codeStride();
    }

    /** Forgets the products of the previous query. */
    @HotPath
    void reset() {
        windowEnd = 0;
        consecutiveBlocks = 0;
    }

    /**
     * Computes the products of ascending rows of one covered block, as {@link QuantizedScorer#multiply} does.
     *
     * @return false if the block's codes have changed since their bounds were measured
     */
    @HotPath
    boolean multiply(int[] rows, int count, int[] sums) {
        int first = rows[0] & -blockRows;
        consecutiveBlocks = count == blockRows && first == nextRow ? consecutiveBlocks + 1 : 0;
        nextRow = first + blockRows;
        if (first >= windowEnd
                && consecutiveBlocks >= MIN_CONSECUTIVE_BLOCKS
                && bounds.request() - first >= WINDOW_BLOCKS * blockRows) {
            fillWindow(first);
        }
        if (count == blockRows && first >= windowStart && first < windowEnd) {
            System.arraycopy(windowSums, first - windowStart, sums, 0, count);
            return isIntact[(first - windowStart) / blockRows];
        }
        long firstCode = nodes.codeAddress(nodes.baseAddressesAcquire(), first);
        for (int i = 0; i < count; i++) {
            addresses[i] = firstCode + (long) (rows[i] - first) * codeStride;
        }
        // In this order, the slower kernel's arithmetic overlaps with loading the codes from memory.
        codes.multiply(addresses, count, sums);
        return isIntact(first, firstCode);
    }

    /** Allocates the first time. */
    private void fillWindow(int first) {
        if (windowSums.length == 0) {
            windowSums = new int[WINDOW_BLOCKS * blockRows];
        }
        windowStart = first;
        windowEnd = first + windowSums.length;
        for (int step = 0; step < STREAM_BLOCKS; step++) {
            fillBlocks(step);
        }
    }

    @HotPath
    private void fillBlocks(int step) {
        long[] bases = nodes.baseAddressesAcquire();
        for (int stream = 0; stream < STREAMS; stream++) {
            long firstCode = nodes.codeAddress(bases, windowStart + (stream * STREAM_BLOCKS + step) * blockRows);
            for (int i = 0; i < blockRows; i++) {
                addresses[i * STREAMS + stream] = firstCode + (long) i * codeStride;
            }
        }
        codes.multiply(addresses, STREAMS * blockRows, interleaved);
        for (int stream = 0; stream < STREAMS; stream++) {
            int block = stream * STREAM_BLOCKS + step;
            isIntact[block] = isIntact(windowStart + block * blockRows, addresses[stream]);
            for (int i = 0; i < blockRows; i++) {
                windowSums[block * blockRows + i] = interleaved[i * STREAMS + stream];
            }
        }
    }

    @HotPath
    private boolean isIntact(int first, long firstCode) {
        return Kernels.checksum(firstCode, blockRows * codeStride, checksumLanes)
                == CodeBounds.checksum(bounds.blockAddress(first));
    }
}
