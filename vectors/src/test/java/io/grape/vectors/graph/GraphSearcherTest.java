package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.segment.DiskBudget;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a search sees of a graph that is being built. */
class GraphSearcherTest {
    private static final int ROWS = 400;
    private static final int INDEXED_ROWS = 300;

    @AutoClose
    private final Arena arena = Arena.ofConfined();

    @TempDir
    private Path directory;

    @AutoClose
    private VectorGraph graph;

    @BeforeEach
    void buildPartOfGraph() {
        DiskBudget budget = new DiskBudget(1L << 30, path -> Long.MAX_VALUE);
        graph = VectorGraph.open(directory, GraphConfig.of(1), new CollinearRows(arena, ROWS), budget);
        insert(INDEXED_ROWS);
    }

    @Test
    void nodeCountExcludesNodesInsertedAfterSearchBegan() {
        try (GraphSearcher searcher = new GraphSearcher(graph)) {
            assertThat(searcher.begin()).isEqualTo(INDEXED_ROWS);
            insert(10);
            assertThat(searcher.nodeCount()).isEqualTo(INDEXED_ROWS);
        }
    }

    @Test
    void nodeCountExcludesNodesBeyondUnfinishedInsertion() {
        try (GraphSearcher searcher = new GraphSearcher(graph);
                GraphInserter stalled = graph.newInserter()) {
            graph.claim(stalled);
            insert(10);
            assertThat(searcher.begin()).isEqualTo(INDEXED_ROWS);
            assertThat(searcher.nodeCount()).isBetween(INDEXED_ROWS - 1L, (long) INDEXED_ROWS);
        }
    }

    private void insert(int count) {
        try (GraphInserter inserter = graph.newInserter()) {
            for (int i = 0; i < count; i++) {
                assertThat(inserter.insertNext()).isTrue();
            }
        }
    }
}
