package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests indexing across large gaps in sequence numbers, which occur in long-lived or compacted stores. */
class SequenceGapTest {
    private static final int ROWS = 400;
    private static final int OLD_ROWS = 300;
    private static final long GAP = 1L << 40;

    @TempDir
    Path directory;

    /** Collinear rows with one large sequence gap. Row 0 is deleted in the middle of the gap. */
    private static final class RowsWithSequenceGap extends CollinearRows {
        private long lookupCount;

        RowsWithSequenceGap(Arena arena) {
            super(arena, ROWS);
        }

        @Override
        public long sequence() {
            return createdAt(ROWS - 1);
        }

        @Override
        public long deletedAt(int row) {
            assertThat(lookupCount++).as("row lookups").isLessThan(1_000_000);
            return row == 0 ? GAP / 2 : LATEST;
        }

        @Override
        public int deletionCount(long sequence) {
            return sequence < GAP / 2 ? 0 : 1;
        }

        @Override
        public int deletedRow(int index) {
            return 0;
        }

        @Override
        public long createdAt(int row) {
            return row < OLD_ROWS ? row + 1 : GAP + row;
        }
    }

    @Test
    void indexingCostIsIndependentOfSequenceGaps() {
        try (Arena arena = Arena.ofConfined();
                VectorGraph graph = VectorGraph.open(
                        directory,
                        GraphConfig.of(1),
                        new RowsWithSequenceGap(arena),
                        new DiskBudget(1L << 30, path -> Long.MAX_VALUE));
                GraphInserter inserter = graph.newInserter()) {
            int indexed = 0;
            while (indexed < ROWS && (inserter.consolidate() || inserter.insertNext())) {
                indexed = graph.indexedAcquire();
            }
            assertThat(indexed).isEqualTo(ROWS);
        }
    }
}
