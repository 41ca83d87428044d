package io.grape.vectors;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.CodeBounds;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.search.RowFilter;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIteratorFlyweight;
import org.roaringbitmap.RoaringBitmap;

/**
 * Collects the same results as a scan of all vectors, but reads only those that their codes cannot rule out. Where codes do not pay,
 * it scans the vectors. Not thread-safe.
 */
final class BoundedScan {
    /** All codes of a block are verified together, which takes about as long as scoring this many vectors. */
    private static final int MIN_ROWS_PER_BLOCK = 3;

    /** While the codes rule little out, they are tried exponentially less often, but at least once in this many blocks. */
    private static final int MAX_SKIPPED_BLOCKS = 63;

    /** Replaces the bitmap of a finished search, which may be large. */
    private static final RoaringBitmap NO_MATCHES = new RoaringBitmap();

    private final GraphSearcher searcher;
    private final RowScanner scanner;
    private final int blockRows;
    private final int[] batch = new int[CodeBounds.MAX_BLOCK_ROWS];
    private final IntIteratorFlyweight matches = new IntIteratorFlyweight();

    BoundedScan(GraphSearcher searcher, RowScanner scanner, int blockRows) {
        this.searcher = searcher;
        this.scanner = scanner;
        this.blockRows = blockRows;
    }

    /**
     * Collects the results among all rows.
     *
     * @param coveredRows the number of leading rows that have a bound
     */
    @HotPath
    void run(int coveredRows, @Nullable RowFilter filter, ExactScorer out) {
        boolean listsMatches = filter != null && out.hasSparseFilter();
        matches.wrap(filter != null && listsMatches ? filter.rows() : NO_MATCHES);
        try {
            out.collectRange(scanBlocks(coveredRows, listsMatches, out), Integer.MAX_VALUE);
        } finally {
            matches.wrap(NO_MATCHES);
        }
    }

    /** Returns the row before which all are collected. Blocks that are passed over get one scan with their neighbors. */
    @HotPath
    private int scanBlocks(int coveredRows, boolean listsMatches, ExactScorer out) {
        int collectedRows = 0;
        int skippedBlocks = 0;
        long next = 0;
        while (next < coveredRows) {
            int count = listsMatches ? listMatches((int) next) : listBlock((int) next);
            if (count == 0 || batch[0] >= coveredRows) {
                break;
            }
            int first = batch[0] & -blockRows;
            next = (long) first + blockRows;
            if (count < MIN_ROWS_PER_BLOCK) {
                continue;
            }
            if (collectedRows < first) {
                out.collectRange(collectedRows, first);
                collectedRows = first;
            }
            int retained = retainVisible(searcher.retainPossible(batch, count, out.worstKey()), out);
            if (2 * retained > count) {
                scanner.countBatch(count, 0);
                next += (long) skippedBlocks * blockRows;
                skippedBlocks = Math.min(MAX_SKIPPED_BLOCKS, 2 * skippedBlocks + 1);
                continue;
            }
            scanner.countBatch(count - retained, 0);
            scanner.collectEligible(batch, retained, out);
            collectedRows = (int) next;
            skippedBlocks = 0;
        }
        return collectedRows;
    }

    @HotPath
    private int listBlock(int first) {
        for (int i = 0; i < blockRows; i++) {
            batch[i] = first + i;
        }
        return blockRows;
    }

    /** Lists the matches of the next block that has any. */
    @HotPath
    private int listMatches(int from) {
        matches.advanceIfNeeded(from);
        int count = 0;
        while (matches.hasNext() && (count == 0 || (matches.peekNext() ^ batch[0]) < blockRows)) {
            batch[count++] = matches.next();
        }
        return count;
    }

    @HotPath
    private int retainVisible(int count, ExactScorer out) {
        int visible = 0;
        for (int i = 0; i < count; i++) {
            if (out.isVisible(batch[i])) {
                batch[visible++] = batch[i];
            }
        }
        return visible;
    }
}
