package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.kernel.SliceScan;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.NativeArray;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The signs of the 4-bit codes of a range of rows, in {@link SliceScan} blocks for a {@link SignScorer}.
 *
 * <p>A code stands for a vector c with the signs s. Then {@code f <q, s>} with {@code f = |c|^2 / <c, s>} estimates {@code <q, c>}
 * (RaBitQ; Gao and Long, SIGMOD 2024). A row's distance, less {@code |q|^2}, or its negated inner product is therefore about {@code
 * offset - factor <q, s>}. The factor is 0 if the row has no code.
 *
 * <p>The blocks take memory, so they cover only what searches ask for: a long backlog of unindexed rows, whose codes are then
 * written early, or all rows. The builder thread calls {@link #doWork}, and any thread that holds a reader pin may read the blocks.
 */
public final class SignBlocks {
    /** Shorter backlogs are scored exactly, because preparing a query costs as much as scoring several hundred rows. */
    private static final int MIN_BACKLOG_ROWS = 1 << 10;

    /** Exceeds the number of rows that can arrive between two calls of {@link #doWork}. */
    private static final int ROWS_PER_STEP = 1 << 10;

    /** Number of rows that are indexed before the memory of their blocks is freed. */
    private static final int TRIM_INTERVAL_ROWS = 1 << 12;

    private static final int BLOCK_ROWS = SliceScan.BLOCK_ROWS;
    private static final ValueLayout.OfShort WORD = ValueLayout.JAVA_SHORT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final VectorGraph graph;
    private final NodeFiles nodes;
    private final RowVectors rows;
    private final NativeArray blocks;
    private final boolean isUseful;
    private final short[] words;
    private final byte[] signs;
    private @Nullable EagerCodeWriter codeWriter;
    private volatile boolean wantsBacklog;
    private volatile boolean wantsAll;
    private volatile int from;
    private volatile int end;

    SignBlocks(VectorGraph graph, NodeFiles nodes, RowVectors rows) {
        NodeLayout layout = nodes.layout();
        this.graph = graph;
        this.nodes = nodes;
        this.rows = rows;
        this.blocks = nodes.newArray(SliceScan.blockBytes(layout.paddedDimension()));
        this.isUseful = canEstimate(rows, layout);
        this.words = new short[layout.words()];
        this.signs = new byte[layout.paddedDimension()];
    }

    /** Returns whether blocks of signs can estimate the distances of a graph, and are faster than its other codes. */
    static boolean canEstimate(RowVectors rows, NodeLayout layout) {
        return NodeScorer.prefersCodes(rows, layout) && Kernels.isSimdSupported();
    }

    /** Has long backlogs covered from now on. Write-only collections and the targets of compactions need no blocks. */
    public void expectSearches() {
        wantsBacklog = isUseful;
    }

    /** Has all rows covered from now on, and returns whether nearly all of the given number are. */
    @HotPath
    public boolean requestAll(int indexedRows) {
        if (!wantsAll && isUseful) {
            wantsAll = true;
        }
        return from == 0 && end > 0 && indexedRows - end < Math.min(indexedRows / 2, ROWS_PER_STEP);
    }

    /** Returns the first row that has a block. The block of an earlier row may read as zeros at any time. */
    @HotPath
    public int from() {
        return from;
    }

    /**
     * Returns the end of the rows that have a block, which is a multiple of 64. The rest of the last block may be changing. All earlier
     * rows have a 4-bit code, unless they were deleted by then.
     */
    @HotPath
    public int end() {
        return end;
    }

    @HotPath
    long blockAddress(int row) {
        return blocks.address(row / BLOCK_ROWS);
    }

    /** Covers more rows if any are wanted, and returns the work count. */
    public int doWork() {
        int indexed = graph.indexedAcquire();
        // The verification of a reopened graph may still replace codes.
        if (!(wantsBacklog || wantsAll) || indexed == 0 || !graph.isVerified()) {
            return 0;
        }
        boolean coversAll = wantsAll;
        if (coversAll && from > 0) {
            int first = Math.max(0, from - ROWS_PER_STEP);
            int count = writeBlocks(first, from);
            from = first;
            return count;
        }
        if (!coversAll && indexed - from >= TRIM_INTERVAL_ROWS) {
            from = indexed & -BLOCK_ROWS;
            end = Math.max(from, end);
            blocks.discardBelow(from / BLOCK_ROWS);
        }
        long rowCount = rows.rowCount();
        boolean isBacklogLong = rowCount - indexed >= MIN_BACKLOG_ROWS;
        if (!coversAll && !isBacklogLong) {
            return 0;
        }
        int to = (int) Math.min(isBacklogLong ? rowCount : indexed, (long) end + ROWS_PER_STEP) & -Long.SIZE;
        if (to <= end || (to > indexed && !encode(Math.max(indexed, end), to))) {
            return 0;
        }
        int count = writeBlocks(end, to);
        end = to;
        return count;
    }

    private boolean encode(int first, int to) {
        if (codeWriter == null) {
            codeWriter = new EagerCodeWriter(graph, rows);
        }
        return codeWriter.write(first, to, rows.sequence());
    }

    private int writeBlocks(int first, int to) {
        blocks.ensureCapacity(Math.ceilDiv(to, BLOCK_ROWS));
        for (int row = first; row < to; row++) {
            writeRow(row);
        }
        return (to - first) / Long.SIZE;
    }

    @HotPath
    private void writeRow(int row) {
        NodeLayout layout = nodes.layout();
        long code = nodes.codeAddress(nodes.baseAddressesAcquire(), row);
        MemorySegment.copy(AddressSpace.ALL, WORD, code + layout.quantizedOffset(), words, 0, words.length);
        // Twice the distance of a level from the zero point is an odd integer.
        int sum = 0;
        int squares = 0;
        for (int nibble = 0, i = 0; nibble < 4; nibble++) {
            for (int word = 0; word < words.length; word++, i++) {
                int level = words[word] >> (4 * nibble) & (RaBitQEncoder.LEVELS - 1);
                int doubled = 2 * level - (RaBitQEncoder.LEVELS - 1);
                sum += Math.abs(doubled);
                squares += doubled * doubled;
                signs[i] = (byte) (level >> 3);
            }
        }
        float norm = AddressSpace.ALL.get(NodeFiles.FLOAT, code + layout.normOffset());
        float factor = AddressSpace.ALL.get(NodeFiles.FLOAT, code + layout.factorOffset()) * squares / (2 * sum);
        Metric metric = rows.metric();
        SliceScan.writeRow(
                blockAddress(row), row % BLOCK_ROWS, signs, offset(norm, metric), factor(norm, factor, metric));
    }

    /** Returns the offset of a row in any block, given its squared norm. */
    @HotPath
    static float offset(float norm, Metric metric) {
        return metric == Metric.DOT ? 0 : norm;
    }

    /** Returns the factor of a row in any block, given its squared norm and the f of its signs. */
    @HotPath
    static float factor(float norm, float f, Metric metric) {
        if (metric != Metric.DOT) {
            return 2 * f;
        }
        // The original vector is the inverted one divided by its squared norm.
        return norm > 0 ? f / norm : 0;
    }
}
