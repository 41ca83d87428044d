package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.query.SearchParameters;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares graph search with exact search under the dot product metric, on clustered vectors whose norms vary
 * severalfold.
 */
class InnerProductGraphTest {
    private static final int DIMENSION = 48;
    private static final int POINTS = 3_000;
    private static final int CENTRES = 100;
    private static final int QUERIES = 60;
    private static final int K = 10;
    private static final int BEAM = 32;

    @TempDir
    Path directory;

    private final Random random = new Random(84);

    @ParameterizedTest(name = "{0} dimensions")
    @ValueSource(ints = {DIMENSION, 160})
    void findsTheLargestProductsAndNotTheNearestRows(int dimension) {
        assertThat(recall(dimension, id -> row(dimension), () -> row(dimension)))
                .isGreaterThan(0.93);
    }

    @Test
    void rowsWithoutLengthDoNotHideTheOthers() {
        assertThat(recall(DIMENSION, id -> id % 10 == 0 ? new float[DIMENSION] : row(DIMENSION), () -> row(DIMENSION)))
                .isGreaterThan(0.93);
    }

    @Test
    void neitherDoesOneHugeRow() {
        assertThat(recall(DIMENSION, id -> scaled(row(DIMENSION), id == 3 ? 1e12f : 1), () -> row(DIMENSION)))
                .isGreaterThan(0.93);
    }

    @ParameterizedTest(name = "scale {0}")
    @ValueSource(floats = {1e-15f, 1e15f})
    void theUnitOfLengthDoesNotMatter(float unit) {
        assertThat(recall(DIMENSION, id -> scaled(row(DIMENSION), unit), () -> row(DIMENSION)))
                .isGreaterThan(0.93);
    }

    @Test
    void aRowThatIsNotLinkedYetIsFoundAndOneThatIsDeletedIsNot() {
        try (PointStore store = PointStore.open(config(directory, DIMENSION, Metric.DOT));
                GraphIndexer indexer = store.newIndexer(graphConfig(DIMENSION));
                Searcher searcher = store.newSearcher()) {
            fill(store, 0, 300, id -> row(DIMENSION));
            GraphSearchTest.drain(indexer);
            float[] query = row(DIMENSION);
            searcher.search(buffer(query), 0, 1, BEAM);
            long best = searcher.idLeast(0);
            // Enough unindexed rows to trigger quantization under the other metrics.
            fill(store, 300, POINTS, id -> scaled(row(DIMENSION), 1e-3f));
            put(store, POINTS, 1, scaled(query.clone(), 100));
            indexer.codeTail();

            searcher.search(buffer(query), 0, 2, BEAM);
            assertThat(searcher.exact()).isFalse();
            assertThat(new long[] {searcher.idLeast(0), searcher.idLeast(1)}).containsExactly(POINTS, best);
            store.delete(0, best, 2);
            searcher.search(buffer(query), 0, 2, BEAM);
            assertThat(searcher.idLeast(1)).isNotEqualTo(best);
        }
    }

    @Test
    void threeTurnoversOfAllPointsCostLessThanAPointOfRecall() {
        new Turnovers(Metric.DOT, graphConfig(DIMENSION), POINTS, () -> row(DIMENSION))
                .assertCostLessThanAPointOf(this::recallOfFixedQueries, directory);
    }

    private double recallOfFixedQueries(PointStore store) {
        random.setSeed(1);
        return DoubleStream.generate(() -> recall(store, new SearchParameters().beam(BEAM), () -> row(DIMENSION)))
                .limit(5)
                .average()
                .orElseThrow();
    }

    private double recall(int dimension, IntFunction<float[]> rows, Supplier<float[]> queries) {
        try (PointStore store = PointStore.open(config(directory, dimension, Metric.DOT));
                GraphIndexer indexer = store.newIndexer(graphConfig(dimension))) {
            fill(store, 0, POINTS, rows);
            GraphSearchTest.drain(indexer);
            return recall(store, new SearchParameters().beam(BEAM), queries);
        }
    }

    private static double recall(PointStore store, SearchParameters how, Supplier<float[]> queries) {
        int found = 0;
        try (Searcher near = store.newSearcher();
                Searcher exact = store.newSearcher()) {
            for (int i = 0; i < QUERIES; i++) {
                float[] query = queries.get();
                exact.search(buffer(query), 0, K);
                assertThat(near.search(buffer(query), 0, K, how)).isEqualTo(K);
                assertThat(near.exact()).isFalse();
                for (int place = 0; place < K; place++) {
                    found += near.score(place) >= exact.score(K - 1) ? 1 : 0;
                }
            }
        }
        return found / (double) (QUERIES * K);
    }

    private static GraphConfig graphConfig(int dimension) {
        return new GraphConfig(dimension, 1024, 64, 64, 1);
    }

    private static void fill(PointStore store, int from, int to, IntFunction<float[]> rows) {
        for (int id = from; id < to; id++) {
            put(store, id, 1, rows.apply(id));
        }
    }

    private float[] row(int dimension) {
        Random centre = new Random(random.nextInt(CENTRES));
        float[] row = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            row[i] = (float) (0.3 + centre.nextGaussian() + 0.7 * random.nextGaussian());
        }
        return scaled(row, (float) Math.exp(0.3 * random.nextGaussian()));
    }

    private static float[] scaled(float[] row, float by) {
        for (int i = 0; i < row.length; i++) {
            row[i] *= by;
        }
        return row;
    }
}
