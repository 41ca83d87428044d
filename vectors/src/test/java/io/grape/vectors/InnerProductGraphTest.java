package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchStrategy;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

/**
 * Compares graph search with exact search under the dot product metric, on clustered vectors whose norms vary
 * severalfold.
 */
@Tag("extended")
class InnerProductGraphTest {
    private static final int DIMENSION = 48;
    private static final int POINTS = 3_000;
    private static final int CLUSTERS = 100;
    private static final int QUERIES = 60;
    private static final int K = 10;
    private static final int EF = 32;

    @TempDir
    Path directory;

    private final Random random = new Random(84);

    @ParameterizedTest(name = "{0} dimensions")
    @ValueSource(ints = {DIMENSION, 160})
    void ranksByInnerProductRatherThanDistance(int dimension) {
        assertThat(recall(dimension, id -> randomVector(dimension), () -> randomVector(dimension)))
                .isGreaterThan(0.93);
    }

    @Test
    void zeroVectorsDoNotReduceRecall() {
        assertThat(recall(
                        DIMENSION,
                        id -> id % 10 == 0 ? new float[DIMENSION] : randomVector(DIMENSION),
                        () -> randomVector(DIMENSION)))
                .isGreaterThan(0.93);
    }

    @Test
    void hugeOutlierDoesNotReduceRecall() {
        assertThat(recall(
                        DIMENSION,
                        id -> scaled(randomVector(DIMENSION), id == 3 ? 1e12f : 1),
                        () -> randomVector(DIMENSION)))
                .isGreaterThan(0.93);
    }

    @ParameterizedTest(name = "scale {0}")
    @ValueSource(floats = {1e-15f, 1e15f})
    void recallIsScaleInvariant(float scale) {
        assertThat(recall(DIMENSION, id -> scaled(randomVector(DIMENSION), scale), () -> randomVector(DIMENSION)))
                .isGreaterThan(0.93);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DOT", "COSINE"})
    void scansOnlyIfTheBestProductsAreNegative(Metric metric) {
        try (PointStore store = TestStores.open(config(directory, DIMENSION, metric));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(DIMENSION));
                TestSearcher searcher = new TestSearcher(store)) {
            fill(store, 0, POINTS, id -> positiveVector());
            GraphSearchTest.drain(indexer);
            for (RowFilter filter : new RowFilter[] {null, RowFilter.of(RoaringBitmap.bitmapOfRange(9, POINTS))}) {
                SearchParameters parameters = new SearchParameters().ef(EF).filter(filter);
                float[] query = positiveVector();
                searcher.search(buffer(query), 0, K, parameters);
                assertThat(searcher.strategy()).isIn(SearchStrategy.GRAPH, SearchStrategy.POST_FILTER);

                searcher.search(buffer(scaled(query, -1)), 0, K, parameters);
                assertThat(searcher.strategy()).isIn(SearchStrategy.EXACT_SCAN, SearchStrategy.QUANTIZED_SCAN);
                float last = searcher.score(K - 1);
                searcher.search(buffer(query), 0, K, parameters.exact(true));
                assertThat(last).isNegative().isEqualTo(searcher.score(K - 1));
            }
        }
    }

    private float[] positiveVector() {
        return TestRows.vector(random, Column.dense(0, DIMENSION, Metric.DOT));
    }

    @Test
    void findsUnindexedRowAndSkipsDeletedRow() {
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.DOT));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(DIMENSION));
                TestSearcher searcher = new TestSearcher(store)) {
            fill(store, 0, 300, id -> randomVector(DIMENSION));
            GraphSearchTest.drain(indexer);
            float[] query = randomVector(DIMENSION);
            searcher.search(buffer(query), 0, 1, EF);
            long bestId = searcher.idLow(0);
            // Enough unindexed rows to trigger quantization under the other metrics.
            fill(store, 300, POINTS, id -> scaled(randomVector(DIMENSION), 1e-3f));
            put(store, POINTS, 1, scaled(query.clone(), 100));
            indexer.buildWork(0);

            searcher.search(buffer(query), 0, 2, EF);
            assertThat(searcher.isExact()).isFalse();
            assertThat(new long[] {searcher.idLow(0), searcher.idLow(1)}).containsExactly(POINTS, bestId);
            TestStores.remove(store, 0, bestId);
            searcher.search(buffer(query), 0, 2, EF);
            assertThat(searcher.idLow(1)).isNotEqualTo(bestId);
        }
    }

    @Test
    void overwritingAllPointsThreeTimesLosesUnderOnePercentRecall() {
        new ChurnFixture(Metric.DOT, graphConfig(DIMENSION), POINTS, () -> randomVector(DIMENSION))
                .assertRecallLossBelowOnePercent(this::recallOfFixedQueries, directory);
    }

    private double recallOfFixedQueries(PointStore store) {
        random.setSeed(1);
        return DoubleStream.generate(() -> recall(store, new SearchParameters().ef(EF), () -> randomVector(DIMENSION)))
                .limit(5)
                .average()
                .orElseThrow();
    }

    private double recall(int dimension, IntFunction<float[]> rows, Supplier<float[]> queries) {
        try (PointStore store = TestStores.open(config(directory, dimension, Metric.DOT));
                GraphIndexer indexer = store.newIndexer(0, graphConfig(dimension))) {
            fill(store, 0, POINTS, rows);
            GraphSearchTest.drain(indexer);
            return recall(store, new SearchParameters().ef(EF), queries);
        }
    }

    private static double recall(PointStore store, SearchParameters searchParams, Supplier<float[]> queries) {
        int hits = 0;
        try (TestSearcher approximate = new TestSearcher(store);
                TestSearcher exact = new TestSearcher(store)) {
            for (int i = 0; i < QUERIES; i++) {
                float[] query = queries.get();
                exact.search(buffer(query), 0, K);
                assertThat(approximate.search(buffer(query), 0, K, searchParams))
                        .isEqualTo(K);
                assertThat(approximate.isExact()).isFalse();
                for (int rank = 0; rank < K; rank++) {
                    hits += approximate.score(rank) >= exact.score(K - 1) ? 1 : 0;
                }
            }
        }
        return hits / (double) (QUERIES * K);
    }

    private static GraphConfig graphConfig(int dimension) {
        return new GraphConfig(dimension, 1024, 64, 64, 1);
    }

    private static void fill(PointStore store, int from, int to, IntFunction<float[]> rows) {
        for (int id = from; id < to; id++) {
            put(store, id, 1, rows.apply(id));
        }
    }

    private float[] randomVector(int dimension) {
        Random centroid = new Random(random.nextInt(CLUSTERS));
        float[] row = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            row[i] = (float) (0.3 + centroid.nextGaussian() + 0.7 * random.nextGaussian());
        }
        return scaled(row, (float) Math.exp(0.3 * random.nextGaussian()));
    }

    private static float[] scaled(float[] row, float factor) {
        for (int i = 0; i < row.length; i++) {
            row[i] *= factor;
        }
        return row;
    }
}
