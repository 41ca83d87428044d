package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.StoreManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests searches over a large backlog of quantized but unindexed rows. */
@Tag("extended")
class UnindexedSearchTest {
    private static final int K = 10;
    private static final int EF = 64;
    private static final int INDEXED_ROWS = 300;
    private static final int ROWS = 2_600;

    @TempDir
    Path directory;

    @ParameterizedTest(name = "({0} dimensions, {1})")
    @CsvSource({"17, EUCLIDEAN", "40, DOT", "100, COSINE", "384, COSINE"})
    void quantizedBacklogIsPrunedWithHighRecall(int dimension, Metric metric) {
        Random random = new Random(dimension);
        try (PointStore store = TestStores.open(config(directory, dimension, metric));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(dimension));
                TestSearcher searcher = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            fill(store, random, dimension, INDEXED_ROWS);
            GraphSearchTest.drain(indexer);
            fill(store, random, dimension, ROWS);
            quantizeBacklog(indexer);
            hitsForRandomQuery(random, dimension, searcher, exact);
            assertThat(searcher.scannedRows())
                    .as("rows are not quantized before the first search")
                    .isGreaterThanOrEqualTo(ROWS - INDEXED_ROWS);
            quantizeBacklog(indexer);
            assertThat(indexer.indexedRows()).isEqualTo(INDEXED_ROWS);
            int hits = 0;
            int queries = 30;
            for (int i = 0; i < queries; i++) {
                hits += hitsForRandomQuery(random, dimension, searcher, exact);
                assertThat(searcher.isExact()).isFalse();
                if (dimension >= 100) {
                    assertThat(searcher.scannedRows()).isLessThan((ROWS - INDEXED_ROWS) / 2);
                }
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * queries * 98 / 100);
        }
    }

    @Test
    void resultsAreCurrentAndUniqueWhileBacklogGrowsAndDrains() {
        int dimension = 24;
        Random random = new Random(5);
        Map<Long, Long> versions = new HashMap<>();
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(dimension));
                TestSearcher searcher = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            int hits = 0;
            for (int round = 0; round < 60; round++) {
                for (int i = 0; i < 150; i++) {
                    long id = random.nextInt(6_000);
                    if (random.nextInt(6) == 0) {
                        TestStores.remove(store, 0, id);
                        versions.remove(id);
                    } else {
                        put(store, id, round, clustered(random, dimension));
                        versions.put(id, (long) round);
                    }
                }
                // The backlog grows to about 4,000 rows, is fully indexed, and grows again.
                int burst = round % 40 == 39 ? 10_000 : random.nextInt(60);
                for (int remaining = burst; remaining > 0 && indexer.backlog() > 0; remaining -= 50) {
                    indexer.buildWork(Math.min(50, remaining));
                }
                hits += hitsForRandomQuery(random, dimension, searcher, exact);
                for (int i = 0; i < searcher.count(); i++) {
                    assertThat(searcher.version(i)).isEqualTo(versions.get(searcher.idLow(i)));
                }
            }
            assertThat(hits).isGreaterThanOrEqualTo(60 * K * 95 / 100);
        }
    }

    @Test
    void veryLargeBacklogIsSearchedByItsCodes() {
        int dimension = 24;
        Random random = new Random(7);
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(dimension));
                TestSearcher searcher = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            fill(store, random, dimension, INDEXED_ROWS);
            GraphSearchTest.drain(indexer);
            hitsForRandomQuery(random, dimension, searcher, exact);
            fill(store, random, dimension, 20 * ROWS);
            quantizeBacklog(indexer);
            int hits = 0;
            int queries = 50;
            for (int i = 0; i < queries; i++) {
                hits += hitsForRandomQuery(random, dimension, searcher, exact);
                assertThat(searcher.scannedRows()).isLessThan(2 * ROWS);
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * queries * 99 / 100);

            float[] written = clustered(random, dimension);
            put(store, 1_000_000, 1, written);
            indexer.buildWork(0);
            searcher.search(buffer(written), 0, 1, EF);
            assertThat(searcher.idLow(0)).isEqualTo(1_000_000);
        }
    }

    @Test
    void overwrittenRowsDoNotDisplaceLiveCandidates() {
        int dimension = 128;
        Random random = new Random(9);
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(dimension));
                TestSearcher searcher = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            fill(store, random, dimension, INDEXED_ROWS);
            GraphSearchTest.drain(indexer);
            hitsForRandomQuery(random, dimension, searcher, exact);
            float[][] vectors = new float[200][];
            Arrays.setAll(vectors, id -> clustered(random, dimension));
            for (int row = 0; row < 80 * vectors.length; row++) {
                int id = row % vectors.length;
                TestVectors.replaceRow(store, INDEXED_ROWS + id, row, vectors[id]);
                if (id == 0) {
                    // Quantize the rows before they are overwritten.
                    indexer.buildWork(0);
                }
            }
            quantizeBacklog(indexer);
            int hits = 0;
            int queries = 50;
            for (int i = 0; i < queries; i++) {
                hits += hitsForRandomQuery(random, dimension, searcher, exact);
                assertThat(searcher.isExact()).isFalse();
                assertThat(searcher.scannedRows()).isLessThan(indexer.backlog() / 2);
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * queries * 98 / 100);
        }
    }

    @Test
    void rowsRemainSearchableWhileTheBlocksOfIndexedOnesAreFreed() {
        int dimension = 32;
        Random random = new Random(11);
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(dimension));
                TestSearcher searcher = new TestSearcher(store)) {
            fill(store, random, dimension, INDEXED_ROWS);
            GraphSearchTest.drain(indexer);
            List<float[]> written = new ArrayList<>();
            for (int round = 0; round < 600; round++) {
                for (int i = 0; i < 20; i++) {
                    written.add(clustered(random, dimension));
                    put(store, store.rowCount(), 1, written.getLast());
                }
                indexer.buildWork(round < 100 ? 0 : 19);
                int targetIndex = random.nextInt(written.size());
                searcher.search(buffer(written.get(targetIndex)), 0, 2, EF);
                assertThat(searcher.idLow(0))
                        .isEqualTo(INDEXED_ROWS + targetIndex)
                        .isNotEqualTo(searcher.idLow(1));
                assertThat(searcher.scannedRows()).as("round %d", round).isLessThan(round < 60 ? ROWS : 200);
            }
        }
    }

    @Test
    void backlogIsScannedWithoutDiskSpaceForItsCodes() {
        int dimension = 100;
        Random random = new Random(13);
        AtomicLong usableBytes = new AtomicLong(Long.MAX_VALUE);
        PointStoreConfig config = new PointStoreConfig(
                directory,
                List.of(Column.dense(0, dimension, Metric.COSINE)),
                new StoreManifest.Sizes(1 << 12, 1 << 17, Integer.MAX_VALUE),
                1 << 28,
                1 << 13,
                _ -> usableBytes.get(),
                _ -> {});
        try (PointStore store = TestStores.open(config);
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(dimension));
                TestSearcher searcher = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            fill(store, random, dimension, INDEXED_ROWS);
            GraphSearchTest.drain(indexer);
            hitsForRandomQuery(random, dimension, searcher, exact);
            fill(store, random, dimension, ROWS);
            usableBytes.set(0);
            quantizeBacklog(indexer);
            int hits = 0;
            for (int i = 0; i < 30; i++) {
                hits += hitsForRandomQuery(random, dimension, searcher, exact);
                assertThat(searcher.scannedRows()).isGreaterThanOrEqualTo(ROWS - INDEXED_ROWS);
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * 30 * 98 / 100);
            assertThat(indexer.buildWork(10))
                    .as("the last node file has free capacity")
                    .isPositive();
        }
    }

    /** Searches trigger early quantization, but replicas must build the same graph whether or not they are searched. */
    @Test
    void earlyQuantizationDoesNotChangeGraph() throws IOException {
        int dimension = 120;
        for (String replica : List.of("searched", "not")) {
            Random random = new Random(15);
            try (PointStore store = TestStores.open(config(directory.resolve(replica), dimension, Metric.COSINE));
                    GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(dimension));
                    TestSearcher searcher = new TestSearcher(store)) {
                fill(store, random, dimension, INDEXED_ROWS);
                GraphSearchTest.drain(indexer);
                fill(store, random, dimension, ROWS);
                if (replica.equals("searched")) {
                    searcher.search(buffer(clustered(random, dimension)), 0, K, EF);
                }
                quantizeBacklog(indexer);
                assertThat(Files.exists(store.directory().resolve("graph-9"))).isEqualTo(replica.equals("searched"));
                GraphSearchTest.drain(indexer);
            }
        }
        for (int file = 0; file <= ROWS / 256; file++) {
            assertThat(Files.mismatch(
                            directory.resolve("searched/graph-" + file), directory.resolve("not/graph-" + file)))
                    .isEqualTo(-1);
        }
    }

    /** Quantizes the backlog without indexing it. Each cycle quantizes about 1,000 rows. */
    private static void quantizeBacklog(GraphIndexer indexer) {
        for (int round = 0; round < 150; round++) {
            indexer.buildWork(0);
        }
    }

    private static void fill(PointStore store, Random random, int dimension, int upTo) {
        for (long id = store.rowCount(); id < upTo; id++) {
            put(store, id, 1, clustered(random, dimension));
        }
    }

    /** Runs a random query both approximately and exactly, and returns the number of true neighbors found. */
    private static int hitsForRandomQuery(Random random, int dimension, TestSearcher searcher, TestSearcher exact) {
        UnsafeBuffer query = buffer(clustered(random, dimension));
        exact.search(query, 0, K);
        searcher.search(query, 0, K, EF);
        return countHits(searcher, exact);
    }

    private static int countHits(TestSearcher searcher, TestSearcher exact) {
        int hits = 0;
        for (int i = 0; i < searcher.count(); i++) {
            for (int j = 0; j < i; j++) {
                assertThat(searcher.idLow(j)).isNotEqualTo(searcher.idLow(i));
            }
            for (int j = 0; j < exact.count(); j++) {
                if (exact.idLow(j) == searcher.idLow(i)) {
                    hits++;
                    assertThat(searcher.score(i)).isEqualTo(exact.score(j));
                }
            }
        }
        return hits;
    }

    /** Returns a vector from one of 100 clusters. */
    private static float[] clustered(Random random, int dimension) {
        Random centroid = new Random(random.nextInt(100));
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (centroid.nextGaussian() + 0.5 * random.nextGaussian());
        }
        return vector;
    }
}
