package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchStrategy;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

/** Compares filtered search with brute force. A small {@code ef} lets the planner use the graph on few rows. */
@Tag("extended")
class FilteredSearchTest {
    private static final int ROWS = 14_000;
    private static final int UNINDEXED_ROWS = 1_500;
    private static final int DIMENSION = 20;
    private static final int QUERIES = 30;
    private static final int K = 10;
    private static final int EF = 32;
    private static final float[][] VECTORS = new float[ROWS][];

    private static PointStore store;
    private static GraphIndexer indexer;
    private static TestSearcher searcher;

    private final Random random = new Random(2);

    @BeforeAll
    static void load(@TempDir Path directory) {
        store = TestStores.open(
                PointStoreConfig.of(directory, List.of(Column.dense(0, DIMENSION, Metric.EUCLIDEAN)), 1L << 30));
        indexer = store.newIndexer(0, new GraphConfig(DIMENSION, 4_096, 48, 256, 1));
        Random random = new Random(1);
        for (int row = 0; row < ROWS; row++) {
            VECTORS[row] = TestVectors.random(random, DIMENSION);
            TestVectors.put(store, row, 1, VECTORS[row]);
        }
        indexer.buildWork(ROWS - UNINDEXED_ROWS);
        indexer.expectSearches();
        IntStream.range(0, 20).forEach(i -> indexer.buildWork(0));
        searcher = new TestSearcher(store);
    }

    @AfterAll
    static void close() {
        searcher.close();
        indexer.close();
        store.close();
    }

    @ParameterizedTest
    @CsvSource({
        "0.0001, EXACT_SCAN",
        "0.001, EXACT_SCAN",
        "0.01, EXACT_SCAN",
        "0.1, QUANTIZED_SCAN",
        "0.28, ACORN",
        "0.5, POST_FILTER",
        "0.99, POST_FILTER"
    })
    void independentFilterKeepsRecall(double selectivity, SearchStrategy expected) {
        assertThat(checkRecall(query -> RowFilter.of(randomRows(selectivity)))).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.0001, 0.001, 0.01, 0.1, 0.28, 0.5, 0.99})
    void filterThatExcludesTheNeighborhoodKeepsRecall(double selectivity) {
        checkRecall(query -> RowFilter.of(RoaringBitmap.bitmapOfUnordered(byDistance(IntStream.range(0, ROWS), query)
                .skip((long) ((1 - selectivity) * ROWS))
                .toArray())));
    }

    @Test
    void filterThatSelectsARegionKeepsRecall() {
        RoaringBitmap region = RoaringBitmap.bitmapOf(
                IntStream.range(0, ROWS).filter(row -> VECTORS[row][0] > 0.6).toArray());
        checkRecall(query -> RowFilter.of(region));
    }

    @Test
    void expensivePredicateIsAppliedAfterTheGraphSearch() {
        assertThat(checkRecall(query -> new Predicate(randomRows(0.1), ROWS / 10)))
                .containsExactly(SearchStrategy.POST_FILTER);
    }

    @ParameterizedTest
    @CsvSource({"0, 14000", "0.001, 14000", "0.1, 14000", "0.9, 0"})
    void wrongEstimateLosesNoResults(double selectivity, long estimate) {
        checkRecall(query -> new Predicate(randomRows(selectivity), estimate));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.1, 0.28, 0.99})
    void searcherIsReusableAfterTheMeterCancels(double selectivity) {
        RowFilter filter = RowFilter.of(randomRows(selectivity));
        int[] calls = {0};
        SearchParameters cancelled = new SearchParameters()
                .ef(EF)
                .filter(filter)
                .meter(bytes -> {
                    if (++calls[0] == 3) {
                        throw new IllegalStateException("cancelled");
                    }
                });
        assertThatThrownBy(() -> searcher.search(buffer(VECTORS[0]), 0, K, cancelled))
                .hasMessage("cancelled");
        checkRecall(query -> filter);
    }

    private Set<SearchStrategy> checkRecall(Function<float[], RowFilter> filters) {
        Set<SearchStrategy> strategies = EnumSet.noneOf(SearchStrategy.class);
        long hits = 0;
        long expected = 0;
        for (int i = 0; i < QUERIES; i++) {
            float[] query = TestVectors.random(random, DIMENSION);
            RowFilter filter = filters.apply(query);
            int[] truth = byDistance(filter.rows().stream(), query).limit(K).toArray();
            int count = searcher.search(
                    buffer(query), 0, K, new SearchParameters().ef(EF).filter(filter));
            RoaringBitmap found = new RoaringBitmap();
            IntStream.range(0, count).forEach(rank -> found.add((int) searcher.idLow(rank)));
            assertThat(found.stream()).hasSize(truth.length).allMatch(filter::test);
            hits += IntStream.of(truth).filter(found::contains).count();
            expected += truth.length;
            strategies.add(searcher.strategy());
        }
        assertThat((double) hits).as("hits with %s", strategies).isGreaterThanOrEqualTo(0.95 * expected);
        return strategies;
    }

    private static IntStream byDistance(IntStream rows, float[] query) {
        record Scored(int row, double distance) {}
        return rows.mapToObj(row -> new Scored(row, TestVectors.score(Metric.EUCLIDEAN, query, VECTORS[row])))
                .sorted(Comparator.comparingDouble(Scored::distance))
                .mapToInt(Scored::row);
    }

    private RoaringBitmap randomRows(double selectivity) {
        return RoaringBitmap.bitmapOf(IntStream.range(0, ROWS)
                .filter(row -> random.nextDouble() < selectivity)
                .toArray());
    }

    /** A filter without an index. */
    private record Predicate(RoaringBitmap rows, long estimate) implements RowFilter {
        @Override
        public boolean isExact() {
            return false;
        }

        @Override
        public boolean test(int row) {
            return rows.contains(row);
        }
    }
}
