package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds and deletes a second dense vector of each point, and watches the graph of the first. */
@Tag("extended")
class DenseBackfillTest {
    private static final int POINTS = 4_000;
    private static final int EF = 32;
    private static final Column KEPT = Column.dense(0, 24, Metric.EUCLIDEAN);
    private static final Column OTHER = Column.dense(1, 2, Metric.EUCLIDEAN);

    @TempDir
    Path directory;

    private final Random random = new Random(94);
    private final List<float[]> vectors = randomVectors(POINTS);
    private final List<float[]> queries = randomVectors(500);
    private IndexedStore store;
    private double freshRecall;

    @BeforeEach
    void load() {
        store = IndexedStore.open(directory.resolve("first"), List.of(KEPT, OTHER));
        IntStream.range(0, POINTS).forEach(id -> write(id, false));
        GraphSearchTest.drain(store.indexer());
        freshRecall = store.recall(queries, EF);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void unchangedVectorsKeepTheirEdgesWithoutASearch() {
        List<Integer> ids = new ArrayList<>(IntStream.range(0, POINTS).boxed().toList());
        for (int round = 1; round <= 4; round++) {
            long insertions = store.indexer().counters().get(GraphCounter.INSERTIONS);
            for (int i = 0; i < POINTS; i++) {
                write(ids.get(i), round % 2 == 1);
                // Some rounds leave the whole backlog to the end.
                if (round > 2 && i % 50 == 0) {
                    GraphSearchTest.drain(store.indexer());
                }
            }
            GraphSearchTest.drain(store.indexer());

            assertThat(store.indexer().counters().get(GraphCounter.INSERTIONS) - insertions)
                    .isLessThan(POINTS / 50);
            assertEveryPointIsFound();
            Collections.shuffle(ids, random);
        }
        store = store.compactInto(directory.resolve("compacted"), false);
        assertEveryPointIsFound();
    }

    @Test
    void twoIndexingThreadsLoseNoPoint() {
        for (int round = 1; round <= 3; round++) {
            for (int id = 0; id < POINTS; id++) {
                write(id, round % 2 == 1);
            }
        }
        try (GraphIndexer worker = store.indexer().newWorker()) {
            CompletableFuture<Void> other = CompletableFuture.runAsync(() -> GraphSearchTest.drain(worker));
            GraphSearchTest.drain(store.indexer());
            other.join();
        }
        GraphSearchTest.drain(store.indexer());

        assertEveryPointIsFound();
    }

    @Test
    void earlierSnapshotStillFindsAReplacedRow() {
        try (StoreView earlier = store.points().newView().begin()) {
            IntStream.range(0, 100).forEach(id -> write(id, true));
            GraphSearchTest.drain(store.indexer());

            assertThat(IntStream.range(0, 100)).allMatch(id -> isFound(earlier, id));
        }
    }

    @Test
    void crashDuringABackfillLosesNoPoint() {
        store.indexer().checkpoint();
        IntStream.range(0, POINTS / 2).forEach(id -> write(id, true));
        StoreManifest manifest = store.points().captureManifest(1);
        GraphSearchTest.drain(store.indexer());
        store.close();

        store = IndexedStore.open(directory.resolve("first"), manifest);
        GraphSearchTest.drain(store.indexer());

        assertEveryPointIsFound();
    }

    private void assertEveryPointIsFound() {
        assertThat(store.recall(queries, EF)).isGreaterThan(freshRecall - 0.01);
        try (StoreView view = store.points().newView().begin()) {
            assertThat(IntStream.range(0, POINTS).filter(id -> !isFound(view, id)))
                    .isEmpty();
        }
    }

    private boolean isFound(StoreView view, int id) {
        return view.idLow(view.search(KEPT, vectors.get(id), 1, new SearchParameters().ef(4 * EF))
                        .row(0))
                == id;
    }

    private void write(int id, boolean hasOther) {
        Row row = new Row().reset(0, id, 1).putDense(KEPT, vectors.get(id));
        store.points().put(hasOther ? row.putDense(OTHER, TestVectors.random(random, 2)) : row);
        store.points().publish();
    }

    private List<float[]> randomVectors(int count) {
        return Stream.generate(() -> TestVectors.random(random, KEPT.dimension()))
                .limit(count)
                .toList();
    }
}
