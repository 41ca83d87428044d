package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.graph.SignBlocks;
import io.grape.vectors.kernel.SliceScan;
import org.jspecify.annotations.Nullable;

/**
 * Collects a range of rows in three stages, each more precise and dearer than the last: their signs, their 4-bit codes and their
 * vectors. The first two can err, though rarely, so the results are not exact. Not thread-safe.
 */
final class CodeSweep {
    private static final int BLOCK_ROWS = SliceScan.BLOCK_ROWS;

    /** Number of rows from which {@link #survivingShare} extrapolates. */
    private static final int PROBED_ROWS = 8 * BLOCK_ROWS;

    private final SignBlocks blocks;
    private final GraphSearcher searcher;
    private final RowScanner scanner;
    private final int blockBytes;
    private final int[] batch = new int[RowScanner.BATCH_ROWS + Long.SIZE];
    private final long[] ruledOut = new long[SliceScan.WORDS];
    private int indexedRows;
    private int encodedRows;
    private int blocksFrom;
    private int blocksEnd;

    CodeSweep(SignBlocks blocks, GraphSearcher searcher, RowScanner scanner, int dimension) {
        this.blocks = blocks;
        this.searcher = searcher;
        this.scanner = scanner;
        this.blockBytes = SliceScan.blockBytes(dimension);
        blocks.expectSearches();
    }

    /** Captures which rows have blocks, for the next query. */
    @HotPath
    void begin(int indexed, int snapshotRows) {
        indexedRows = indexed;
        blocksEnd = blocks.end();
        blocksFrom = blocks.from();
        encodedRows = Math.max(indexed, Math.min(blocksEnd, snapshotRows));
    }

    /** Returns the number of leading rows that have a 4-bit code. */
    @HotPath
    int encodedRows() {
        return encodedRows;
    }

    /** Returns whether the indexed rows have blocks. If not, they get them soon. */
    @HotPath
    boolean requestAll() {
        return blocks.requestAll(indexedRows) && blocksFrom == 0 && blocksEnd > 0;
    }

    /** Estimates the share of the indexed rows whose signs cannot rule them out. Requires {@link #requestAll}. */
    @HotPath
    double survivingShare(float threshold) {
        searcher.setSignThreshold(threshold);
        int count = 0;
        for (long row = 0; row < PROBED_ROWS; row += BLOCK_ROWS) {
            searcher.ruleOutBySigns(
                    (int) (row * Math.min(indexedRows, blocksEnd) / PROBED_ROWS) & -BLOCK_ROWS, ruledOut);
            for (long word : ruledOut) {
                count += Long.bitCount(word);
            }
        }
        return 1 - (double) count / PROBED_ROWS;
    }

    /**
     * Collects the eligible rows from {@code from} up to {@code to}, which must not exceed {@link #encodedRows}.
     *
     * @param matches if not null, a bit set of the filter's matches that covers those rows
     */
    @HotPath
    void run(int from, int to, long @Nullable [] matches, ExactScorer out) {
        searcher.setSignThreshold(scanner.pruningThreshold(out));
        int count = 0;
        long sweptEnd = 0;
        for (long first = from & -Long.SIZE; first < to; first += Long.SIZE) {
            long rows = -1L >>> (Long.SIZE - Math.min(Long.SIZE, to - first)) & -1L << Math.max(0, from - first);
            if (matches != null) {
                rows &= matches[(int) (first / Long.SIZE)];
            }
            if (rows != 0 && first >= blocksFrom && first < blocksEnd) {
                if (first >= sweptEnd) {
                    searcher.ruleOutBySigns((int) first & -BLOCK_ROWS, ruledOut);
                    scanner.countSwept(blockBytes);
                    sweptEnd = (first & -BLOCK_ROWS) + BLOCK_ROWS;
                }
                rows &= ~ruledOut[(int) (first / Long.SIZE % SliceScan.WORDS)];
            }
            for (; rows != 0; rows &= rows - 1) {
                batch[count++] = (int) first + Long.numberOfTrailingZeros(rows);
            }
            if (count >= RowScanner.BATCH_ROWS) {
                scanner.collectByCodes(batch, count, true, out);
                searcher.setSignThreshold(scanner.pruningThreshold(out));
                count = 0;
            }
        }
        scanner.collectByCodes(batch, count, true, out);
    }
}
