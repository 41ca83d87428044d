package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reopens a store at a state older than its graph's neighbor lists, as happens after a crash. Closing simulates the
 * crash because it does not checkpoint. Searches must find all points of the recovered state, both before and after
 * reindexing.
 */
class GraphRecoveryTest {
    private static final int DIMENSION = 8;
    private static final int EF = 48;
    private static final int POINTS = 600;

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void findsPointsRemovedFromGraphAfterCheckpoint() {
        crashAfter((store, indexer) -> {
            for (int id = 0; id < 450; id++) {
                TestStores.remove(store, 0, id);
            }
            GraphSearchTest.drain(indexer);
        });
        assertAllAreFound();
    }

    @Test
    @Tag("extended")
    void findsPointsReachableOnlyThroughRolledBackNodes() {
        crashAfter((store, indexer) -> {
            for (int id = POINTS; id < 4 * POINTS; id++) {
                put(store, id, 1, vector(id));
            }
            GraphSearchTest.drain(indexer);
        });
        assertAllAreFound();
    }

    @Test
    @Tag("extended")
    void findsPointsRepeatedlyOverwrittenAfterCheckpoint() {
        crashAfter((store, indexer) -> {
            for (int round = 0; round < 4; round++) {
                for (int id = 0; id < POINTS; id++) {
                    put(store, id, 2 + round, vector(id + (round + 1) * POINTS));
                }
                GraphSearchTest.drain(indexer);
            }
        });
        assertAllAreFound();
    }

    @Test
    void findsPointsWhoseDeletionBeforeIndexingWasRolledBack() {
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            fill(store, 0, 500);
            GraphSearchTest.drain(indexer);
            fill(store, 500, POINTS);
            TestStores.checkpoint(store, 1);
            for (int id = 500; id < POINTS; id++) {
                TestStores.remove(store, 0, id);
            }
            GraphSearchTest.drain(indexer);
            indexer.checkpoint();
            assertThat(indexer.isDirty()).isFalse();
        }
        assertAllAreFound();
    }

    @Test
    @Tag("extended")
    void recoversFromRepeatedCrashesDuringReindexing() {
        crashAfter((store, indexer) -> {
            for (int id = 0; id < 450; id++) {
                TestStores.remove(store, 0, id);
            }
            GraphSearchTest.drain(indexer);
        });
        for (int round = 0; round < 3; round++) {
            try (PointStore store = open();
                    GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
                long previousBacklog = indexer.backlog();
                assertThat(previousBacklog).isPositive();
                while (indexer.backlog() == previousBacklog) {
                    assertThat(indexer.buildWork(40)).isPositive();
                }
                assertThat(indexer.backlog()).isEqualTo(previousBacklog - 40);
                assertThat(countFound(store)).isEqualTo(POINTS);
                if (round == 1) {
                    TestStores.checkpoint(store, 2);
                    assertThat(indexer.isDirty()).isTrue();
                }
            }
        }
        assertAllAreFound();
    }

    /**
     * The store reopens at its latest state, but the graph checkpoint covers only deleted rows, whose neighbor lists
     * have been cleared.
     */
    @Test
    void reindexesWhenAllCheckpointedNodesAreDeleted() {
        StoreManifest manifest;
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            fill(store, 0, POINTS);
            GraphSearchTest.drain(indexer);
            indexer.checkpoint();
            for (int round = 0; round < 4; round++) {
                fill(store, 0, POINTS);
                GraphSearchTest.drain(indexer);
            }
            manifest = store.captureManifest(1);
        }
        GraphConfig defaultEfConfig = new GraphConfig(DIMENSION, 256, 128, 64, 1);
        try (PointStore store =
                        PointStore.open(config(directory, DIMENSION, Metric.EUCLIDEAN), manifest, Runnable::run);
                GraphIndexer indexer = store.newIndexer(0, defaultEfConfig)) {
            assertThat(indexer.indexedRows()).isEqualTo(POINTS);
            GraphSearchTest.drain(indexer);
            assertThat(countFound(store)).isEqualTo(POINTS);
        }
    }

    /** The lists of the last nodes are buffered, so a crash leaves them older than the others. */
    @Test
    @Tag("slow")
    void largeGraphKeepsItsLastNodesThroughACheckpointAndACrash() {
        int points = (1 << 18) + POINTS;
        GraphConfig config = new GraphConfig(DIMENSION, 1 << 16, 32, 64, 1);
        for (int run = 0; run < 3; run++) {
            try (PointStore store = open();
                    GraphIndexer indexer = store.newIndexer(0, config)) {
                if (run == 0) {
                    fill(store, 0, points);
                    GraphSearchTest.drain(indexer);
                    TestStores.checkpoint(store, 1);
                    continue;
                }
                assertThat(indexer.isDirty()).isEqualTo(run == 2);
                assertThat(indexer.indexedRows()).isEqualTo(points);
                assertThat(indexer.backlog()).as("nodes to reinsert").isLessThan(POINTS / 2);
                try (TestSearcher searcher = new TestSearcher(store)) {
                    for (int id = points - POINTS; id < points; id++) {
                        searcher.search(buffer(vector(id)), 0, 1, 256);
                        assertThat(searcher.idLow(0)).isEqualTo(id);
                    }
                }
                fill(store, points, points + 10 * POINTS);
                GraphSearchTest.drain(indexer);
            }
        }
    }

    @Test
    void cleanCheckpointNeedsNoRecovery() {
        Path dirtyMarker = directory.resolve("graph.changed");
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            fill(store, 0, POINTS);
            GraphSearchTest.drain(indexer);
            assertThat(dirtyMarker).exists();
            TestStores.checkpoint(store, 1);
            assertThat(dirtyMarker).doesNotExist();
        }
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            assertThat(indexer.backlog()).isZero();
            assertThat(countFound(store)).isEqualTo(POINTS);
            GraphSearchTest.drain(indexer);
            assertThat(indexer.isDirty()).isFalse();
            put(store, POINTS, 1, vector(POINTS));
            GraphSearchTest.drain(indexer);
            assertThat(dirtyMarker).exists();
            TestStores.checkpoint(store, 2);
            assertThat(indexer.isDirty()).isFalse();
        }
        assertThat(Files.exists(dirtyMarker)).isFalse();
    }

    private void crashAfter(BiConsumer<PointStore, GraphIndexer> changes) {
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            fill(store, 0, POINTS);
            GraphSearchTest.drain(indexer);
            TestStores.checkpoint(store, 1);
            changes.accept(store, indexer);
            assertThat(indexer.isDirty()).isTrue();
        }
    }

    private void assertAllAreFound() {
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            assertThat(store.size()).isEqualTo(POINTS);
            assertThat(countFound(store)).as("before reindexing").isEqualTo(POINTS);
            for (long previousBacklog = indexer.backlog();
                    indexer.buildWork(30) > 0;
                    previousBacklog = indexer.backlog()) {
                if (indexer.backlog() != previousBacklog) {
                    assertThat(countFound(store)).as("during reindexing").isEqualTo(POINTS);
                }
            }
            assertThat(indexer.backlog()).isZero();
            assertThat(countFound(store)).as("after reindexing").isEqualTo(POINTS);
            TestStores.checkpoint(store, 1);
            assertThat(indexer.isDirty()).isFalse();
        }
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            assertThat(indexer.backlog()).isZero();
            assertThat(countFound(store)).as("after another restart").isEqualTo(POINTS);
        }
    }

    /**
     * Counts the points that rank first in a search for their own vector, and asserts that results have no
     * duplicates.
     */
    private static int countFound(PointStore store) {
        int found = 0;
        try (TestSearcher searcher = new TestSearcher(store)) {
            for (int id = 0; id < POINTS; id++) {
                assertThat(searcher.search(buffer(vector(id)), 0, 10, EF)).isEqualTo(10);
                // A search may scan only if the graph reaches too few rows to fill the results.
                assertThat(searcher.isExact() && searcher.visitedRows() >= 10).isFalse();
                found += searcher.idLow(0) == id ? 1 : 0;
                for (int i = 1; i < searcher.count(); i++) {
                    for (int j = 0; j < i; j++) {
                        assertThat(searcher.idLow(i)).isNotEqualTo(searcher.idLow(j));
                    }
                }
            }
        }
        return found;
    }

    private PointStore open() {
        return TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
    }

    private static void fill(PointStore store, int from, int to) {
        for (int id = from; id < to; id++) {
            put(store, id, 1, vector(id));
        }
    }

    private static GraphConfig graphConfig() {
        return new GraphConfig(DIMENSION, 256, 64, 64, 1);
    }

    /** Returns a vector from one of 20 clusters. */
    private static float[] vector(int id) {
        Random centroid = new Random(id % 20);
        Random noise = new Random(id * 31L + 7);
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) (centroid.nextGaussian() + 0.5 * noise.nextGaussian());
        }
        return vector;
    }
}
