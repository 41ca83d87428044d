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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reopens a store at a state older than its graph's neighbor lists, as happens after a crash. Closing simulates the
 * crash because it does not checkpoint. Searches must find all points of the recovered state, both before and after
 * reindexing.
 */
class GraphDeathTest {
    private static final int DIMENSION = 8;
    private static final int BEAM = 48;
    private static final int POINTS = 600;

    @TempDir
    Path directory;

    @Test
    void whatASweepHadTakenOutIsFoundAtOnce() {
        dieAfter((store, indexer) -> {
            for (int id = 0; id < 450; id++) {
                store.delete(0, id, 2);
            }
            GraphSearchTest.drain(indexer);
        });
        assertAllAreFound();
    }

    @Test
    void whatWasLedToFromNodesThatAreNotKnownAnyMoreIsFoundAtOnce() {
        dieAfter((store, indexer) -> {
            for (int id = POINTS; id < 4 * POINTS; id++) {
                put(store, id, 1, vector(id));
            }
            GraphSearchTest.drain(indexer);
        });
        assertAllAreFound();
    }

    @Test
    void whatWasReplacedAndSweptAgainAndAgainIsFoundAtOnce() {
        dieAfter((store, indexer) -> {
            for (int turn = 0; turn < 4; turn++) {
                for (int id = 0; id < POINTS; id++) {
                    put(store, id, 2 + turn, vector(id + POINTS));
                }
                GraphSearchTest.drain(indexer);
            }
        });
        assertAllAreFound();
    }

    @Test
    void whatDiedBeforeItWasLinkedIsFoundInAStateThatItLivesIn() {
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(graphConfig())) {
            fill(store, 0, 500);
            GraphSearchTest.drain(indexer);
            fill(store, 500, POINTS);
            store.checkpoint(1);
            for (int id = 500; id < POINTS; id++) {
                store.delete(0, id, 2);
            }
            GraphSearchTest.drain(indexer);
            indexer.checkpoint();
            assertThat(indexer.isChanged()).isFalse();
        }
        assertAllAreFound();
    }

    @Test
    void aSecondDeathBeforeAllIsLinkedAgainIsAsGoodAsTheFirst() {
        dieAfter((store, indexer) -> {
            for (int id = 0; id < 450; id++) {
                store.delete(0, id, 2);
            }
            GraphSearchTest.drain(indexer);
        });
        for (int turn = 0; turn < 3; turn++) {
            try (PointStore store = open();
                    GraphIndexer indexer = store.newIndexer(graphConfig())) {
                long before = indexer.backlog();
                assertThat(before).isPositive();
                while (indexer.backlog() == before) {
                    assertThat(indexer.buildWork(40)).isPositive();
                }
                assertThat(indexer.backlog()).isEqualTo(before - 40);
                assertThat(found(store)).isEqualTo(POINTS);
                if (turn == 1) {
                    store.checkpoint(2);
                    assertThat(indexer.isChanged()).isTrue();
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
    void whatReplacedAllRowsOfTheGraphIsFoundWhenItIsLinkedAgain() {
        StoreManifest image;
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(graphConfig())) {
            fill(store, 0, POINTS);
            GraphSearchTest.drain(indexer);
            indexer.checkpoint();
            for (int turn = 0; turn < 4; turn++) {
                fill(store, 0, POINTS);
                GraphSearchTest.drain(indexer);
            }
            image = store.image(1);
        }
        GraphConfig usualBeam = new GraphConfig(DIMENSION, 256, 128, 64, 1);
        try (PointStore store = PointStore.open(config(directory, DIMENSION, Metric.EUCLIDEAN), image, Runnable::run);
                GraphIndexer indexer = store.newIndexer(usualBeam)) {
            assertThat(indexer.indexed()).isEqualTo(POINTS);
            GraphSearchTest.drain(indexer);
            assertThat(found(store)).isEqualTo(POINTS);
        }
    }

    @Test
    void whatWasCheckpointedWhileNobodyChangedItIsTakenAsItIs() {
        Path mark = directory.resolve("graph.changed");
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(graphConfig())) {
            fill(store, 0, POINTS);
            GraphSearchTest.drain(indexer);
            assertThat(mark).exists();
            store.checkpoint(1);
            assertThat(mark).doesNotExist();
        }
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(graphConfig())) {
            assertThat(indexer.backlog()).isZero();
            assertThat(found(store)).isEqualTo(POINTS);
            GraphSearchTest.drain(indexer);
            assertThat(indexer.isChanged()).isFalse();
            put(store, POINTS, 1, vector(POINTS));
            GraphSearchTest.drain(indexer);
            assertThat(mark).exists();
            store.checkpoint(2);
            assertThat(indexer.isChanged()).isFalse();
        }
        assertThat(Files.exists(mark)).isFalse();
    }

    private void dieAfter(BiConsumer<PointStore, GraphIndexer> changes) {
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(graphConfig())) {
            fill(store, 0, POINTS);
            GraphSearchTest.drain(indexer);
            store.checkpoint(1);
            changes.accept(store, indexer);
            assertThat(indexer.isChanged()).isTrue();
        }
    }

    private void assertAllAreFound() {
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(graphConfig())) {
            assertThat(store.size()).isEqualTo(POINTS);
            assertThat(found(store)).as("before reindexing").isEqualTo(POINTS);
            for (long before = indexer.backlog(); indexer.buildWork(30) > 0; before = indexer.backlog()) {
                if (indexer.backlog() != before) {
                    assertThat(found(store)).as("during reindexing").isEqualTo(POINTS);
                }
            }
            assertThat(indexer.backlog()).isZero();
            assertThat(found(store)).as("after reindexing").isEqualTo(POINTS);
            store.checkpoint(1);
            assertThat(indexer.isChanged()).isFalse();
        }
        try (PointStore store = open();
                GraphIndexer indexer = store.newIndexer(graphConfig())) {
            assertThat(indexer.backlog()).isZero();
            assertThat(found(store)).as("after another restart").isEqualTo(POINTS);
        }
    }

    /**
     * Counts the points that rank first in a search for their own vector, and asserts that results have no
     * duplicates.
     */
    private static int found(PointStore store) {
        int found = 0;
        try (Searcher searcher = store.newSearcher()) {
            for (int id = 0; id < POINTS; id++) {
                assertThat(searcher.search(buffer(vector(id)), 0, 10, BEAM)).isEqualTo(10);
                assertThat(searcher.exact()).isFalse();
                found += searcher.idLeast(0) == id ? 1 : 0;
                for (int i = 1; i < searcher.count(); i++) {
                    for (int j = 0; j < i; j++) {
                        assertThat(searcher.idLeast(i)).isNotEqualTo(searcher.idLeast(j));
                    }
                }
            }
        }
        return found;
    }

    private PointStore open() {
        return PointStore.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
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
        Random centre = new Random(id % 20);
        Random own = new Random(id * 31L + 7);
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) (centre.nextGaussian() + 0.5 * own.nextGaussian());
        }
        return vector;
    }
}
