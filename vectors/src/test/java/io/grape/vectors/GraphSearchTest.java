package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GraphSearchTest {
    private static final int K = 10;
    private static final int EF = 96;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"COSINE", "EUCLIDEAN"})
    void graphSearchHasHighRecallAndExactScores(Metric metric) {
        int dimension = 24;
        Random random = new Random(2);
        try (PointStore store = TestStores.open(config(directory, dimension, metric));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(dimension));
                TestSearcher approximate = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            for (int id = 0; id < 600; id++) {
                put(store, id, 1, clustered(random, dimension, id % 20));
            }
            drain(indexer);
            assertThat(recall(approximate, exact, random, dimension)).isGreaterThan(0.95);
        }
    }

    /** The smaller outlier is detectable only after the larger one has been excluded. */
    @Test
    void earlyOutliersDoNotReduceRecall() {
        int dimension = 24;
        Random random = new Random(2);
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(dimension));
                TestSearcher approximate = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            for (int id = 0; id < 600; id++) {
                float[] vector = clustered(random, dimension, id % 20);
                vector[0] += id == 3 ? 1e15f : 0;
                vector[1] += id == 8 ? 1e7f : 0;
                put(store, id, 1, vector);
            }
            drain(indexer);
            assertThat(recall(approximate, exact, random, dimension)).isGreaterThan(0.95);
        }
    }

    @Test
    void recallIsHighOnWordEmbeddings() throws IOException {
        int rows = 800;
        int dimension = 100;
        float[][] words = readWordVectors(rows + 40, dimension);
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.COSINE));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(dimension));
                TestSearcher approximate = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            for (int id = 0; id < rows; id++) {
                put(store, id, 1, words[id]);
            }
            drain(indexer);
            int hits = 0;
            for (int query = rows; query < words.length; query++) {
                hits += countHits(approximate, exact, buffer(words[query]), EF);
            }
            assertThat(hits / (double) (K * 40)).isGreaterThan(0.98);
        }
    }

    @Test
    void scansUnindexedRowsAndSkipsDeletedRows() {
        int dimension = 8;
        Random random = new Random(4);
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(dimension));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int id = 0; id < 500; id++) {
                put(store, id, 1, TestVectors.random(random, dimension));
            }
            assertThat(indexer.buildWork(400)).isEqualTo(400);
            assertThat(indexer.backlog()).isEqualTo(100);
            float[] target = TestVectors.random(random, dimension);
            put(store, 1_000, 1, target);
            assertThat(searcher.search(buffer(target), 0, 3, 64)).isEqualTo(3);
            assertThat(searcher.isExact()).isFalse();
            assertThat(searcher.idLow(0)).isEqualTo(1_000);
            assertThat(searcher.scannedRows()).isEqualTo(101);
            drain(indexer);
            searcher.search(buffer(target), 0, 3, 64);
            assertThat(searcher.idLow(0)).isEqualTo(1_000);
            assertThat(searcher.scannedRows()).isZero();
            put(store, 1_000, 2, TestVectors.random(random, dimension));
            TestStores.remove(store, 0, searcher.idLow(1));
            long deleted = searcher.idLow(1);
            searcher.search(buffer(target), 0, 400, 500);
            Set<Long> seen = new HashSet<>();
            for (int i = 0; i < searcher.count(); i++) {
                assertThat(seen.add(searcher.idLow(i))).isTrue();
                assertThat(searcher.idLow(i)).isNotEqualTo(deleted);
                assertThat(searcher.version(i)).isEqualTo(searcher.idLow(i) == 1_000 ? 2 : 1);
            }
        }
    }

    @Test
    void fallsBackToExactSearchWhenGraphYieldsTooFewResults() {
        try (PointStore store = TestStores.open(config(directory, 2, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(2));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int id = 0; id < 300; id++) {
                put(store, id, 1, id, 0);
            }
            drain(indexer);
            for (int id = 0; id < 250; id++) {
                TestStores.remove(store, 0, id);
            }
            assertThat(searcher.search(buffer(0, 0), 0, 50, 50)).isEqualTo(50);
            assertThat(searcher.idLow(0)).isEqualTo(250);
            assertThat(searcher.isExact()).isTrue();
        }
    }

    @Test
    void indexesDuplicateAndZeroVectors() {
        try (PointStore store = TestStores.open(config(directory, 3, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(3));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int id = 0; id < 400; id++) {
                put(store, id, 1, id % 3 == 0 ? 0 : 1, 0, 0);
            }
            drain(indexer);
            assertThat(searcher.search(buffer(1, 0, 0), 0, 20, 64)).isEqualTo(20);
            assertThat(searcher.score(19)).isZero();
            assertThat(searcher.search(buffer(0, 0, 0), 0, 20, 64)).isEqualTo(20);
        }
    }

    @Test
    void searchIsExactWithoutGraph() {
        try (PointStore store = TestStores.open(config(directory, 2, Metric.DOT));
                TestSearcher searcher = new TestSearcher(store)) {
            put(store, 1, 1, 1, 1);
            assertThat(searcher.search(buffer(1, 1), 0, 1, 10)).isEqualTo(1);
            assertThat(searcher.isExact()).isTrue();
        }
    }

    @Test
    void searchStillWorksWhenGraphExceedsBudget() {
        try (PointStore store = TestStores.open(config(directory, 8, Metric.EUCLIDEAN, 300_000));
                GraphIndexer indexer = store.newIndexer(0, new GraphConfig(8, 1 << 14, 64, 1, 1));
                TestSearcher searcher = new TestSearcher(store)) {
            put(store, 1, 1, new float[8]);
            assertThatThrownBy(() -> indexer.buildWork(1))
                    .isInstanceOfSatisfying(
                            VectorsException.class, e -> assertThat(e.reason()).isEqualTo(Reason.BUDGET_EXCEEDED));
            assertThat(searcher.search(buffer(new float[8]), 0, 1, 10)).isEqualTo(1);
        }
    }

    static void drain(GraphIndexer indexer) {
        while (indexer.buildWork(100) > 0) {
            assertThat(indexer.backlog()).isNotNegative();
        }
    }

    static GraphConfig graphConfig(int dimension) {
        return new GraphConfig(dimension, 256, 40, 16, 1);
    }

    private static double recall(TestSearcher approximate, TestSearcher exact, Random random, int dimension) {
        int hits = 0;
        int queries = 30;
        for (int i = 0; i < queries; i++) {
            hits += countHits(approximate, exact, buffer(clustered(random, dimension, i % 20)), EF);
        }
        return hits / (double) (K * queries);
    }

    private static int countHits(TestSearcher approximate, TestSearcher exact, UnsafeBuffer query, int ef) {
        exact.search(query, 0, K);
        approximate.search(query, 0, K, ef);
        assertThat(approximate.isExact()).isFalse();
        int hits = 0;
        for (int i = 0; i < K; i++) {
            for (int j = 0; j < K; j++) {
                if (exact.idLow(i) == approximate.idLow(j)) {
                    hits++;
                    assertThat(approximate.score(j)).isEqualTo(exact.score(i));
                }
            }
        }
        return hits;
    }

    private static float[] clustered(Random random, int dimension, int cluster) {
        Random centroid = new Random(cluster);
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (centroid.nextGaussian() + 0.5 * random.nextGaussian());
        }
        return vector;
    }

    /**
     * Reads data/glove-20k.gvec. After a 64-byte header, each row is a float32 scale followed by signed 16-bit
     * values.
     */
    static float[][] readWordVectors(int rows, int dimension) throws IOException {
        ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(Path.of("../data/glove-20k.gvec")))
                .order(ByteOrder.LITTLE_ENDIAN);
        int length = Float.BYTES + Short.BYTES * dimension;
        float[][] words = new float[rows][dimension];
        for (int row = 0; row < rows; row++) {
            int offset = 64 + row * length;
            float scale = file.getFloat(offset);
            for (int i = 0; i < dimension; i++) {
                words[row][i] = scale * file.getShort(offset + Float.BYTES + Short.BYTES * i);
            }
        }
        return words;
    }
}
