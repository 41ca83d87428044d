package io.grape.vectors;

import static io.grape.vectors.BatchShape.DIMENSION;
import static io.grape.vectors.BatchShape.SMOOTH;
import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.kernel.CodeTiles;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchIndexingTest {
    private static final int LIVE_ROWS = 2_000;
    private static final int ROWS = 7_000;

    /** Too few to form a batch. */
    private static final int TRICKLE_ROWS = 1_000;

    private static final int EF = 24;
    private static final int K = 10;

    @TempDir
    Path directory;

    @BeforeAll
    static void awaitKernels() {
        assumeTrue(
                CodeTiles.isFast()
                        && Kernels.startProbe().join()
                        && CodeTiles.startProbe().join(),
                "batches need SIMD");
    }

    @Test
    void backlogMergesIntoALiveGraphAndIsSearchableThroughout() {
        try (IndexedStore store = withBacklog()) {
            GraphIndexer indexer = store.indexer();
            long steps = 0;
            long lastProgress = 0;
            try (TestSearcher searcher = new TestSearcher(store.points())) {
                for (int id = 0; indexer.buildWork(40) > 0; id = (id + 997) % ROWS) {
                    searcher.search(buffer(SMOOTH.row(id)), 0, 1, 64);
                    assertThat(searcher.idLow(0)).isEqualTo(id);
                    if (indexer.backlog() > 0) {
                        assertThat(indexer.progress()).isGreaterThan(lastProgress);
                    }
                    lastProgress = indexer.progress();
                    steps += indexer.indexedRows() < LIVE_ROWS + TRICKLE_ROWS ? 1 : 0;
                }
            }

            assertThat(steps).as("calls that returned before much was inserted").isGreaterThan(25);
            assertThat(indexer.backlog()).isZero();
            assertThat(hinted(store)).isGreaterThan((ROWS - LIVE_ROWS) * 9 / 10);
            assertThat(lastProgress).as("admits fewer rows than were indexed").isLessThan(2 * ROWS);
            assertThat(store.recall(queries(SMOOTH), 64)).isGreaterThan(0.98);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void graphIsAsGoodAsOneBuiltByInsertionAlsoAfterAThirdIsReplaced(BatchShape shape) {
        int rows = 13_500;
        try (IndexedStore bulk = open("bulk", shape);
                IndexedStore trickled = open("trickled", shape)) {
            for (int id = 0; id < rows; id++) {
                putBoth(bulk, trickled, id, shape.row(id));
                if (id == LIVE_ROWS) {
                    bulk.drain();
                }
            }
            assertEquallyGood(shape, bulk, trickled);

            for (int id = 0; id < rows; id += 3) {
                putBoth(bulk, trickled, id, shape.row(rows + id));
            }
            assertEquallyGood(shape, bulk, trickled);
            assertThat(bulk.indexer().counters().get(GraphCounter.BATCH_WORK)).isPositive();
            assertThat(trickled.indexer().counters().get(GraphCounter.BATCH_WORK))
                    .isZero();
        }
    }

    private static void putBoth(IndexedStore bulk, IndexedStore trickled, int id, float[] vector) {
        put(bulk.points(), id, 1, vector);
        put(trickled.points(), id, 1, vector);
        if (trickled.indexer().backlog() >= TRICKLE_ROWS) {
            trickled.drain();
        }
    }

    private static void assertEquallyGood(BatchShape shape, IndexedStore bulk, IndexedStore trickled) {
        bulk.drain();
        trickled.drain();
        List<float[]> queries = queries(shape);
        double recall = bulk.recall(queries, EF);
        double expected = trickled.recall(queries, EF);
        double cost = (double) visited(bulk, queries) / visited(trickled, queries);
        System.out.printf(
                "%s: recall %.3f against %.3f, cost %.2f, hinted %d%n", shape, recall, expected, cost, hinted(bulk));
        assertThat(recall).isGreaterThan(expected - 0.015);
        assertThat(cost).isLessThan(1.15);
    }

    private static long visited(IndexedStore store, List<float[]> queries) {
        long visited = 0;
        try (TestSearcher searcher = new TestSearcher(store.points())) {
            for (float[] query : queries) {
                searcher.search(buffer(query), 0, K, EF);
                visited += searcher.visitedRows();
            }
        }
        return visited;
    }

    @Test
    void memoryIsChargedToTheBudgetUntilTheBatchIsIndexed() {
        try (IndexedStore store = withBacklog()) {
            long peakBytes = 0;
            while (store.indexer().buildWork(50) > 0) {
                peakBytes = Math.max(peakBytes, store.points().fileBytes());
            }

            assertThat(peakBytes - store.points().fileBytes()).isBetween(400L * (ROWS - LIVE_ROWS), 8L << 20);
        }
    }

    @Test
    @Tag("extended")
    void tightBudgetIsLeftToPointsAndTheGraph() {
        long neededBytes;
        try (PointStore store =
                TestStores.open(TestVectors.config(directory.resolve("ample"), DIMENSION, SMOOTH.metric))) {
            neededBytes = loadAndIndex(store).points().fileBytes();
        }
        long budgetBytes = neededBytes + (1 << 20);
        try (PointStore store = TestStores.open(
                TestVectors.config(directory.resolve("tight"), DIMENSION, SMOOTH.metric, budgetBytes))) {
            IndexedStore indexed = loadAndIndex(store);

            assertThat(indexed.indexer().indexedRows()).isEqualTo(ROWS);
            assertThat(hinted(indexed)).isZero();
        }
    }

    private static IndexedStore loadAndIndex(PointStore store) {
        IntStream.range(0, ROWS).forEach(id -> put(store, id, 1, SMOOTH.row(id)));
        try (GraphIndexer indexer = store.newIndexer(0, GraphConfig.of(DIMENSION))) {
            GraphSearchTest.drain(indexer);
            return new IndexedStore(store, List.of(indexer));
        }
    }

    /** Closing syncs nothing, like a kill. The rounds end in each phase of a batch, and then among its insertions. */
    @Test
    @Tag("extended")
    void indexingResumesAfterAKillAtAnyStep() {
        IndexedStore store = withBacklog();
        TestStores.checkpoint(store.points(), 1);
        for (int steps : new int[] {100, 150, 200, 300, 600, 1_500, 2_000}) {
            while (store.indexer().counters().get(GraphCounter.BATCH_WORK) == 0) {
                assertThat(store.indexer().buildWork(1)).isPositive();
            }
            store.indexer().buildWork(steps / 2 - 30);
            if (steps == 1_500) {
                TestStores.checkpoint(store.points(), 2);
            }
            store.close();
            store = open("store", SMOOTH);
        }
        try (IndexedStore recovered = store) {
            recovered.drain();

            assertThat(recovered.indexer().indexedRows()).isEqualTo(ROWS);
            assertThat(recovered.recall(queries(SMOOTH), 64)).isGreaterThan(0.98);
        }
    }

    @Test
    void codesOfRowsThatAKillLostAreNotTakenForThoseOfTheirSuccessors() {
        try (IndexedStore lost = open("store", SMOOTH)) {
            IntStream.range(0, LIVE_ROWS).forEach(id -> put(lost.points(), id, 1, SMOOTH.row(id)));
            lost.drain();
            TestStores.checkpoint(lost.points(), 1);
            IntStream.range(LIVE_ROWS, ROWS).forEach(id -> put(lost.points(), id, 1, SMOOTH.row(ROWS + id)));
            lost.indexer().buildWork(200);
        }
        try (IndexedStore store = open("store", SMOOTH)) {
            IntStream.range(LIVE_ROWS, 2 * LIVE_ROWS).forEach(id -> put(store.points(), id, 1, SMOOTH.row(id)));
            store.drain();

            assertThat(store.recall(queries(SMOOTH), 64)).isGreaterThan(0.98);
        }
    }

    @Test
    @Tag("extended")
    void anyThreadFinishesTheStepsThatAnotherLeft() {
        try (IndexedStore store = withBacklog()) {
            try (GraphIndexer worker = store.indexer().newWorker()) {
                CompletableFuture<Void> concurrent =
                        CompletableFuture.runAsync(() -> IntStream.range(0, 150).forEach(_ -> worker.buildWork(1)));
                IntStream.range(0, 150).forEach(_ -> store.indexer().buildWork(1));
                concurrent.join();
            }
            store.drain();

            assertThat(hinted(store)).isGreaterThan((ROWS - LIVE_ROWS) * 9 / 10);
            assertThat(store.recall(queries(SMOOTH), 64)).isGreaterThan(0.98);
        }
    }

    @Test
    @Tag("extended")
    void hintsToRowsThatWereDeletedMeanwhileAreIgnored() {
        try (IndexedStore store = withBacklog()) {
            store.indexer().buildWork(200);
            IntStream.range(0, ROWS).filter(id -> id % 4 > 0).forEach(id -> TestStores.remove(store.points(), 0, id));
            store.drain();

            assertThat(store.indexer().backlog()).isZero();
            assertThat(store.recall(queries(SMOOTH), 32)).isGreaterThan(0.97);
        }
    }

    @Test
    void rowsThatKeepTheirVectorsFormNoBatch() {
        try (IndexedStore store = withBacklog()) {
            store.drain();
            long work = store.indexer().counters().get(GraphCounter.BATCH_WORK);
            IntStream.range(0, ROWS).forEach(id -> TestVectors.replaceRow(store.points(), id, 2, SMOOTH.row(id)));

            store.indexer().buildWork(600);

            assertThat(store.indexer().indexedRows()).isEqualTo(ROWS + 600);
            assertThat(store.indexer().counters().get(GraphCounter.BATCH_WORK)).isEqualTo(work);
        }
    }

    private IndexedStore withBacklog() {
        IndexedStore store = open("store", SMOOTH);
        IntStream.range(0, LIVE_ROWS).forEach(id -> put(store.points(), id, 1, SMOOTH.row(id)));
        store.drain();
        IntStream.range(LIVE_ROWS, ROWS).forEach(id -> put(store.points(), id, 1, SMOOTH.row(id)));
        return store;
    }

    private IndexedStore open(String name, BatchShape shape) {
        return IndexedStore.open(directory.resolve(name), List.of(Column.dense(0, DIMENSION, shape.metric)));
    }

    private static long hinted(IndexedStore store) {
        return store.indexer().counters().get(GraphCounter.HINTED_INSERTIONS);
    }

    private static List<float[]> queries(BatchShape shape) {
        return IntStream.rangeClosed(1, 200).mapToObj(i -> shape.row(-i)).toList();
    }
}
