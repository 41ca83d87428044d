package io.grape.vectors;

import static io.grape.platform.testing.TestScale.scaled;
import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.graph.GraphCounter;
import io.grape.vectors.graph.GraphSearcher;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests graph maintenance under overwrites and deletes, and reopening of a persisted graph. */
@Tag("extended")
class GraphLifecycleTest {
    private static final int DIMENSION = 16;
    /** Increase for a long-running churn test. */
    private static final int POINTS = scaled(1_000);

    private static final int K = 10;
    private static final int EF = 24;

    @TempDir
    Path directory;

    @Test
    void overwritingAllPointsThreeTimesLosesUnderOnePercentRecall() {
        Random random = new Random(11);
        new ChurnFixture(Metric.EUCLIDEAN, graphConfig(), POINTS, () -> clustered(random))
                .assertRecallLossBelowOnePercent(store -> recall(store, new Random(12)), directory);
    }

    @Test
    void maintenanceRemovesDeletedNodesAndKeepsLiveNodesReachable() {
        Random random = new Random(13);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            for (int id = 0; id < POINTS; id++) {
                put(store, id, 1, clustered(random));
            }
            GraphSearchTest.drain(indexer);
            for (int id = 0; id < POINTS - 200; id++) {
                TestStores.remove(store, 0, id);
            }
            GraphSearchTest.drain(indexer);
            // Some deleted nodes may remain: those deleted after the last pass, or too few to trigger one.
            assertThat(TestStores.graphNodes(store)).isBetween(200L, Math.max(350L, POINTS / 16));
            try (GraphSearcher searcher =
                    new GraphSearcher(Objects.requireNonNull(store.graph(0)).graph())) {
                searcher.begin();
                searcher.prepare(clustered(random));
                searcher.search(400, 400, WorkMeter.UNLIMITED);
                int found = searcher.count();
                int live = 0;
                for (int i = 0; i < found; i++) {
                    live += store.writerView().isLive(searcher.row(i)) ? 1 : 0;
                }
                assertThat(live).isBetween(195, 200);
                assertThat(found).isLessThanOrEqualTo((int) TestStores.graphNodes(store));
            }
        }
    }

    @Test
    void indexerSkipsRowsOverwrittenWhileInBacklog() {
        Random random = new Random(16);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            overwriteAll(store, 1, random);
            GraphSearchTest.drain(indexer);
            for (int version = 2; version <= 30; version++) {
                overwriteAll(store, version, random);
            }
            long before = indexer.counters().get(GraphCounter.INSERTIONS);
            GraphSearchTest.drain(indexer);
            long insertedNodes = indexer.counters().get(GraphCounter.INSERTIONS) - before;
            assertThat(indexer.backlog()).isZero();
            // A few nodes are inserted again when their deleted neighbors are removed.
            assertThat(insertedNodes).isBetween(1_000L, 1_300L);
            assertThat(recall(store, new Random(12))).isGreaterThan(0.9);
        }
    }

    /** Otherwise an indexer that falls one turnover behind inserts nothing but deleted rows from then on. */
    @Test
    void indexerSkipsOverwrittenRowsEvenIfMostOfBacklogIsLive() {
        Random random = new Random(17);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            for (int i = 0; i < 2_200; i++) {
                put(store, i % 1_200, i, clustered(random));
            }
            GraphSearchTest.drain(indexer);
            assertThat(indexer.counters().get(GraphCounter.INSERTIONS)).isEqualTo(1_200);
            assertThat(recall(store, new Random(12))).isGreaterThan(0.9);
        }
    }

    @Test
    void scanSkipsRunsOfOverwrittenRows() {
        Random random = new Random(18);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int version = 1; version <= 3; version++) {
                overwriteAll(store, version, random);
            }
            assertThat(searcher.search(buffer(clustered(random)), 0, K)).isEqualTo(K);
            assertThat(searcher.scannedRows()).isLessThan(1_256);
        }
    }

    private static void overwriteAll(PointStore store, int version, Random random) {
        for (int id = 0; id < 1_000; id++) {
            put(store, id, version, clustered(random));
        }
    }

    @Test
    void efGrowsWithFractionOfDeletedNodes() {
        Random random = new Random(17);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig());
                TestSearcher searcher = new TestSearcher(store)) {
            for (int id = 0; id < 1_000; id++) {
                put(store, id, 1, clustered(random));
            }
            GraphSearchTest.drain(indexer);
            searcher.search(buffer(clustered(random)), 0, K, 100);
            assertThat(searcher.ef()).isEqualTo(100);
            // Too few deletions to trigger graph maintenance.
            for (int id = 0; id < 90; id++) {
                TestStores.remove(store, 0, id);
            }
            searcher.search(buffer(clustered(random)), 0, K, 100);
            assertThat(searcher.ef()).isEqualTo(110);
            for (int id = 90; id < 900; id++) {
                TestStores.remove(store, 0, id);
            }
            searcher.search(buffer(clustered(random)), 0, K, 100);
            assertThat(searcher.ef()).as("capped at twice the requested ef").isEqualTo(200);
        }
    }

    @Test
    void rowsAppendedAfterSnapshotIncreaseEfOnlyOnceIndexed() {
        Random random = new Random(18);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig());
                StoreView view = store.newView()) {
            overwriteAll(store, 1, random);
            GraphSearchTest.drain(indexer);
            view.begin();
            for (int id = 1_000; id < 1_500; id++) {
                put(store, id, 1, clustered(random));
            }
            SearchParameters parameters = new SearchParameters().reset().ef(100);
            Column column = store.columns().getFirst();
            DirectBuffer query = buffer(clustered(random));
            assertThat(view.search(column, query, 0, K, parameters).ef()).isEqualTo(100);
            // Like deleted nodes, nodes that the snapshot cannot see take places in the candidate list.
            GraphSearchTest.drain(indexer);
            assertThat(view.search(column, query, 0, K, parameters).ef()).isEqualTo(150);
            view.end();
        }
    }

    @Test
    void reopenedGraphIsSearchableImmediatelyAndIndexesNewRows() {
        Random random = new Random(14);
        double recallBefore;
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.COSINE));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            for (int id = 0; id < POINTS; id++) {
                put(store, id, 1, clustered(random));
            }
            GraphSearchTest.drain(indexer);
            recallBefore = recall(store, new Random(15));
            TestStores.checkpoint(store, 7);
            for (int id = POINTS; id < POINTS + 100; id++) {
                put(store, id, 1, clustered(random));
            }
            GraphSearchTest.drain(indexer);
        }
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.COSINE));
                GraphIndexer indexer = store.newIndexer(0, graphConfig());
                TestSearcher searcher = new TestSearcher(store)) {
            assertThat(TestStores.checkpointPosition(store)).isEqualTo(7);
            assertThat(indexer.backlog())
                    .as("nodes left unreachable by the rollback")
                    .isLessThan(POINTS / 50);
            assertThat(recall(store, new Random(15))).isGreaterThan(recallBefore - 0.02);
            float[] last = clustered(random);
            for (int id = POINTS; id < POINTS + 300; id++) {
                last = clustered(random);
                put(store, id, 2, last);
            }
            GraphSearchTest.drain(indexer);
            assertThat(indexer.backlog()).isZero();
            searcher.search(buffer(last), 0, K, 64);
            assertThat(searcher.isExact()).isFalse();
            assertThat(searcher.idLow(0)).isEqualTo(POINTS + 299);
            assertThat(recall(store, new Random(16))).isGreaterThan(recallBefore - 0.02);
        }
    }

    @Test
    void storeReopenedAtEarlierStateKeepsGraphForRemainingRows() {
        Random random = new Random(21);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            for (int id = 0; id < 600; id++) {
                put(store, id, 1, clustered(random));
                if (id == 399) {
                    TestStores.checkpoint(store, 1);
                }
            }
            GraphSearchTest.drain(indexer);
            indexer.checkpoint();
        }
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            assertThat(store.size()).isEqualTo(400);
            assertThat(indexer.indexedRows()).isEqualTo(400);
            assertThat(indexer.backlog())
                    .as("nodes left unreachable by the rollback")
                    .isLessThan(400 / 5);
            assertThat(recall(store, new Random(22))).isGreaterThan(0.9);
            for (int id = 400; id < 600; id++) {
                put(store, id, 2, clustered(random));
            }
            GraphSearchTest.drain(indexer);
            assertThat(indexer.backlog()).isZero();
            assertThat(recall(store, new Random(22))).isGreaterThan(0.9);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"graph-0", "graph.manifest"})
    void corruptGraphIsRebuilt(String name) throws IOException {
        Random random = new Random(17);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            for (int id = 0; id < 300; id++) {
                put(store, id, 1, clustered(random));
            }
            GraphSearchTest.drain(indexer);
            TestStores.checkpoint(store, 1);
        }
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve(name).toFile(), "rw")) {
            file.seek(20);
            int value = file.read();
            file.seek(20);
            file.write(value + 1);
        }
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            assertThat(indexer.backlog()).isEqualTo(300);
            GraphSearchTest.drain(indexer);
            assertThat(indexer.backlog()).isZero();
            assertThat(recall(store, new Random(18))).isGreaterThan(0.9);
        }
    }

    @Test
    void graphFromAnotherStoreIsDiscarded() throws IOException {
        for (int round = 0; round < 2; round++) {
            Path storeDir = directory.resolve("store-" + round);
            try (PointStore store = TestStores.open(config(storeDir, DIMENSION, Metric.EUCLIDEAN));
                    GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
                Random random = new Random(round);
                for (int id = 0; id < 300; id++) {
                    put(store, id, 1, clustered(random));
                }
                GraphSearchTest.drain(indexer);
                TestStores.checkpoint(store, 1);
            }
        }
        for (String name : new String[] {"graph-0", "graph-1", "graph.manifest"}) {
            java.nio.file.Files.copy(
                    directory.resolve("store-0").resolve(name),
                    directory.resolve("store-1").resolve(name),
                    java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        }
        try (PointStore store = TestStores.open(config(directory.resolve("store-1"), DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            assertThat(indexer.backlog()).isEqualTo(300);
        }
    }

    @Test
    void indexingWithTwoThreadsPreservesRecall() throws InterruptedException {
        Random random = new Random(19);
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig())) {
            for (int id = 0; id < POINTS; id++) {
                put(store, id, 1, clustered(random));
            }
            GraphIndexer worker = indexer.newWorker();
            Thread thread = Thread.ofPlatform().start(() -> {
                while (indexer.backlog() > 0) {
                    worker.buildWork(100);
                }
            });
            while (indexer.backlog() > 0) {
                indexer.buildWork(100);
            }
            thread.join();
            worker.close();
            assertThat(indexer.backlog()).isZero();
            assertThat(recall(store, new Random(20))).isGreaterThan(0.9);
        }
    }

    private static GraphConfig graphConfig() {
        return new GraphConfig(DIMENSION, 256, 64, 64, 1);
    }

    private static double recall(PointStore store, Random random) {
        int hits = 0;
        // Long runs use enough queries to resolve half a percentage point of recall.
        int queries = Math.max(100, POINTS / 50);
        try (TestSearcher approximate = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            for (int query = 0; query < queries; query++) {
                float[] vector = clustered(random);
                exact.search(buffer(vector), 0, K);
                approximate.search(buffer(vector), 0, K, EF);
                assertThat(approximate.isExact()).isFalse();
                for (int i = 0; i < K; i++) {
                    for (int j = 0; j < K; j++) {
                        if (exact.idLow(i) == approximate.idLow(j)) {
                            hits++;
                            assertThat(approximate.score(j)).isEqualTo(exact.score(i));
                            assertThat(approximate.version(j)).isEqualTo(exact.version(i));
                        }
                    }
                }
            }
        }
        return hits / (double) (K * queries);
    }

    private static float[] clustered(Random random) {
        Random centroid = new Random(random.nextInt(20));
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) (centroid.nextGaussian() + 0.5 * random.nextGaussian());
        }
        return vector;
    }
}
