package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.Counters;
import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.WorkMeter;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work that deletes and compactions cause in a graph, and checks the graph that results. */
class IncrementalMaintenanceTest {
    private static final int DIMENSION = 20;
    private static final int POINTS = 2_000;
    private static final int NODES_PER_STEP = 16;
    private static final Column COLUMN = Column.dense(0, DIMENSION, Metric.EUCLIDEAN);

    @TempDir
    Path directory;

    private final Random random = new Random(3);
    private IndexedStore store;
    private float offset;

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 1_500, POINTS})
    @Tag("extended")
    void everyStepOfARepairIsBoundedAndInsertsARow(int deleted) {
        fill(COLUMN);
        delete(deleted);
        Counters<GraphCounter> counters = store.indexer().counters();
        for (int id = POINTS; id < 2 * POINTS; id++) {
            put(id);
            long maintained = counters.get(GraphCounter.MAINTAINED_NODES);
            store.indexer().buildWork(1);
            assertThat(store.indexer().backlog()).isZero();
            assertThat(counters.get(GraphCounter.MAINTAINED_NODES) - maintained).isLessThanOrEqualTo(NODES_PER_STEP);
        }
        assertThat(counters.get(GraphCounter.MAINTAINED_NODES)).isBetween((long) POINTS, 11L * deleted);
        assertThat(TestStores.graphNodes(store.points())).isLessThan(2 * POINTS - deleted * 3 / 4);
        assertSearchable();
    }

    @Test
    @Tag("extended")
    void workersRepairWhileTheyInsert() {
        fill(COLUMN);
        IntStream.range(0, 3 * POINTS).forEach(_ -> put(random.nextInt(POINTS)));
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            workers.add(CompletableFuture.runAsync(
                    () -> {
                        try (GraphIndexer worker = store.indexer().newWorker()) {
                            GraphSearchTest.drain(worker);
                        }
                    },
                    Thread.ofPlatform()::start));
        }
        workers.forEach(CompletableFuture::join);

        assertThat(TestStores.graphNodes(store.points())).isBetween((long) POINTS, POINTS * 6L / 5);
        assertSearchable();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 115})
    @Tag("extended")
    void repairResumesAfterRestart(int steps) {
        fill(COLUMN);
        delete(POINTS / 2);
        store.indexer().buildWork(steps);
        TestStores.checkpoint(store.points(), 1);
        assertThat(store.indexer().isDirty())
                .as("reopening checks reachability")
                .isTrue();
        reopen();
        store.drain();

        assertThat(TestStores.graphNodes(store.points())).isBetween(POINTS / 2L, POINTS * 3L / 5);
        assertSearchable();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 150, 1_400})
    @Tag("extended")
    void compactionRemapsEveryColumn(int deleted) {
        fill(
                COLUMN,
                new Column(1, Column.Kind.DENSE, 120, Metric.COSINE, Datatype.FLOAT16),
                Column.dense(2, 8, Metric.MANHATTAN),
                Column.dense(3, 24, Metric.DOT));
        delete(deleted);

        store = store.compactInto(directory.resolve("target"), false);

        int live = POINTS - deleted;
        assertThat(store.indexers())
                .extracting(indexer -> (int) indexer.counters().get(GraphCounter.REMAPPED_NODES))
                .containsExactly(live, live / 2, live / 2, live / 2);
        assertThat(store.indexers())
                .allSatisfy(indexer -> assertThat(indexer.counters().get(GraphCounter.INSERTIONS))
                        .isLessThan(live / 20));
        assertSearchable();
    }

    @Test
    void rebuildInsertsEveryPoint() {
        fill(COLUMN);

        store = store.compactInto(directory.resolve("target"), true);

        assertThat(store.indexer().counters().get(GraphCounter.REMAPPED_NODES)).isZero();
        assertThat(store.indexer().counters().get(GraphCounter.INSERTIONS)).isEqualTo(POINTS);
    }

    @Test
    void fewSurvivorsAreInsertedWithoutRepairingTheSource() {
        fill(COLUMN);
        IntStream.range(POINTS, POINTS + 270).forEach(this::put);
        store.drain();
        delete(POINTS);
        Counters<GraphCounter> source = store.indexer().counters();

        store = store.compactInto(directory.resolve("target"), false);

        assertThat(source.get(GraphCounter.MAINTAINED_NODES)).isZero();
        assertThat(store.indexer().counters().get(GraphCounter.INSERTIONS)).isEqualTo(270);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    @Tag("extended")
    void remapToleratesASourceThatKeepsChanging(int writesPerStep) {
        fill(COLUMN);
        delete(200);
        try (IndexedStore source = store) {
            StoreCompaction compaction = startCompaction();
            while (store.points().isRestoringGraph(COLUMN)) {
                for (int i = 0; i < writesPerStep; i++) {
                    TestVectors.put(source.points(), random.nextInt(POINTS), 2, vector(DIMENSION));
                }
                source.indexer().buildWork(writesPerStep);
                compaction.copy(100 * StoreCompaction.COPY_COST);
                store.indexer().buildWork(store.indexer().indexedRows() == 0 ? 1 : 100);
            }
            compaction.finish();
        }
        store.drain();

        assertThat(store.indexer().counters().get(GraphCounter.REMAPPED_NODES)).isGreaterThan(POINTS * 3 / 4);
        assertThat(TestStores.graphNodes(store.points()))
                .isBetween(store.points().size(), POINTS * 6L / 5);
        assertSearchable();
    }

    /** The steps end before the remap, and within each of its three passes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 60, 180, 235})
    @Tag("extended")
    void graphIsBuiltIfTheSourceClosesDuringTheRemap(int steps) {
        compactWithSteps(steps);
        store.drain();

        assertThat(store.indexer().counters().get(GraphCounter.INSERTIONS))
                .isEqualTo(store.points().size());
        assertSearchable();
    }

    @Test
    @Tag("extended")
    void crashDuringTheRemapLeavesNoPartialGraph() {
        compactWithSteps(180);
        TestStores.checkpoint(store.points(), 1);
        reopen();

        assertThat(store.indexer().indexedRows()).isZero();
        store.drain();
        assertSearchable();
    }

    @Test
    void remappedGraphSurvivesRestart() {
        compactWithSteps(Integer.MAX_VALUE);
        assertThat(store.indexer().isDirty()).isTrue();
        store.drain();
        store.indexer().checkpoint();
        reopen();
        store.drain();

        assertThat(store.indexer().counters().get(GraphCounter.INSERTIONS)).isZero();
        assertSearchable();
    }

    @Test
    @Tag("extended")
    void remapCentersTheCodesOnDataThatHasDrifted() {
        fill(COLUMN);
        offset = 100;
        IntStream.range(0, POINTS).forEach(this::put);
        store.drain();
        assertSearchable();
        assertThat(estimationError()).as("falls back to exact distances").isZero();

        store = store.compactInto(directory.resolve("target"), false);

        assertThat(store.indexer().counters().get(GraphCounter.REMAPPED_NODES)).isEqualTo(POINTS);
        assertThat(estimationError()).isPositive();
        assertSearchable();
    }

    private float estimationError() {
        try (GraphSearcher searcher = new GraphSearcher(store.points().graph(0).graph())) {
            searcher.begin();
            searcher.prepare(vector(DIMENSION));
            searcher.search(128, 10, WorkMeter.UNLIMITED);
            return searcher.error(0, searcher.estimate(0));
        }
    }

    private void compactWithSteps(int steps) {
        fill(COLUMN);
        delete(200);
        try (IndexedStore _ = store) {
            StoreCompaction compaction = startCompaction();
            compaction.copy(Integer.MAX_VALUE);
            store.indexer().buildWork(steps);
            compaction.finish();
        }
    }

    /** Makes the target the current store. The caller must close the source. */
    private StoreCompaction startCompaction() {
        PointStore source = store.points();
        store = IndexedStore.open(directory.resolve("target"), StoreCompaction.targetManifest(source));
        return new StoreCompaction(source, store.points(), false);
    }

    private void reopen() {
        StoreManifest manifest = store.points().captureManifest(1);
        store.close();
        store = IndexedStore.open(store.points().directory(), manifest);
    }

    private void fill(Column... columns) {
        store = IndexedStore.open(directory.resolve("source"), List.of(columns));
        IntStream.range(0, POINTS).forEach(this::put);
        store.drain();
    }

    /** Points with odd ids have a vector only in the first column. */
    private void put(int id) {
        Row row = new Row().reset(0, id, 1);
        for (Column column : store.points().columns()) {
            if (column.id() == 0 || id % 2 == 0) {
                row.putDense(column, vector(column.dimension()));
            }
        }
        store.points().put(row);
        store.points().publish();
    }

    /** Deletes scattered points, with even and odd ids in turn. */
    private void delete(int count) {
        IntStream.range(0, count).forEach(i -> TestStores.remove(store.points(), 0, i * 773L % POINTS));
    }

    private float[] vector(int dimension) {
        float[] vector = TestVectors.random(random, dimension);
        vector[0] += offset;
        return vector;
    }

    /** Checks recall, and that every graph has a path to each of its live rows. */
    private void assertSearchable() {
        assertThat(store.recall(
                        Stream.generate(() -> vector(DIMENSION)).limit(100).toList(), 48))
                .isGreaterThan(0.98);
        int rows = (int) store.points().rowCount();
        for (Column column : store.points().columns()) {
            StoreGraph graph = store.points().graph(column.id());
            try (GraphSearcher searcher = new GraphSearcher(graph.graph())) {
                assertThat(searcher.begin()).isEqualTo(rows);
                searcher.prepare(vector(column.dimension()));
                searcher.search(rows, rows, WorkMeter.UNLIMITED);
                assertThat(countLive(graph, IntStream.range(0, searcher.count()).map(searcher::row)))
                        .as("reachable rows of %s", column)
                        .isEqualTo(countLive(graph, IntStream.range(0, rows)));
            }
        }
    }

    private static long countLive(StoreGraph graph, IntStream rows) {
        return rows.filter(row -> graph.rows().isLiveAt(row, StoreRows.LATEST)).count();
    }
}
