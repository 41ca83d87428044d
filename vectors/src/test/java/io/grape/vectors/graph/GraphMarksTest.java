package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests indexing across large gaps in sequence numbers, which occur in long-lived or compacted stores. */
class GraphMarksTest {
    private static final int ROWS = 400;
    private static final int OLD_ROWS = 300;
    private static final long GAP = 1L << 40;

    @TempDir
    Path directory;

    /** Collinear rows with one large sequence gap. Row 0 is deleted in the middle of the gap. */
    private static final class OldAndNew extends RowsOnALine {
        private long looks;

        OldAndNew(Arena arena) {
            super(arena, ROWS);
        }

        @Override
        public long sequence() {
            return createdAt(ROWS - 1);
        }

        @Override
        public long endedAt(int row) {
            assertThat(looks++).as("row lookups").isLessThan(1_000_000);
            return row == 0 ? GAP / 2 : NOW;
        }

        @Override
        public long createdAt(int row) {
            return row < OLD_ROWS ? row + 1 : GAP + row;
        }
    }

    @Test
    void linkingTakesNoLongerForOperationsThatLeftNoRow() {
        try (Arena arena = Arena.ofConfined();
                VectorGraph graph = VectorGraph.open(
                        directory,
                        GraphConfig.of(1),
                        new OldAndNew(arena),
                        new DiskBudget(1L << 30, path -> Long.MAX_VALUE));
                Linker linker = graph.newLinker()) {
            GraphSweep sweep = graph.newSweep(linker);
            int linked = 0;
            while (linked < ROWS && (linker.linkNext() || sweep.passMark())) {
                linked = graph.indexedAcquire();
            }
            assertThat(linked).isEqualTo(ROWS);
        }
    }
}
