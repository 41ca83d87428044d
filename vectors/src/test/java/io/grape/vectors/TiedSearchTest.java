package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchStrategy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

/** Pages through rows with equal scores, whose 128-bit ids are unrelated to the order of insertion. */
@Tag("extended")
class TiedSearchTest {
    private static final int ROWS = 8_000;
    private static final int[] COPIES = {2, 7, 12, 15, 25, 30, 30, 45, 60, 90, 400};
    private static final int PAGE = 7;

    /** Small enough that the first pages follow the edges between ties, while later ones scan. */
    private static final int EF = 21;

    private final Random random = new Random(Long.getLong("grape.test.seed", 1));
    private final List<String> mismatches = new ArrayList<>();
    private int comparedQueries;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"EUCLIDEAN, 4", "COSINE, 24", "DOT, 24", "MANHATTAN, 8"})
    void pagesOverCopiesEqualTheExactRanking(Metric metric, int dimension) {
        List<float[]> vectors = new ArrayList<>();
        List<float[]> queries = new ArrayList<>();
        for (int copies : COPIES) {
            float[] vector = TestVectors.random(random, dimension);
            vectors.addAll(Collections.nCopies(copies, vector));
            queries.add(vector.clone());
            queries.getLast()[0] += copies % 2 * 0.15f;
        }
        Stream.generate(() -> TestVectors.random(random, dimension))
                .limit(ROWS - vectors.size())
                .forEach(vectors::add);
        Collections.shuffle(vectors, random);
        checkPages(metric, vectors, queries);
    }

    @ParameterizedTest
    @CsvSource({"COSINE, 0", "DOT, 1", "EUCLIDEAN, 1"})
    void pagesOverDistinctVectorsWithOneScoreEqualTheExactRanking(Metric metric, float queryLength) {
        List<float[]> vectors = new ArrayList<>();
        for (int row = 0; row < ROWS / 4; row++) {
            float[] corner = new float[64];
            for (int i = 0; i < corner.length; i++) {
                corner[i] = i == 0 || random.nextBoolean() ? 1 : -1;
            }
            vectors.add(corner);
        }
        float[] query = new float[64];
        query[0] = queryLength;
        checkPages(metric, vectors, List.of(query));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copiesAreFoundWithoutAScan(boolean removesRows) {
        int dimension = 128;
        float[] few = TestVectors.random(random, dimension);
        float[] many = TestVectors.random(random, dimension);
        try (PointStore store = TestStores.open(
                        PointStoreConfig.of(directory, List.of(Column.dense(0, dimension, Metric.COSINE)), 1L << 30));
                GraphIndexer indexer = store.newIndexer(0, new GraphConfig(dimension, 4_096, 48, 256, 1));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int row = 0; row < ROWS; row++) {
                float[] vector = row % 500 == 0 ? few : row % 100 == 1 ? many : TestVectors.random(random, dimension);
                TestStores.upsert(store, 0, row, 1, buffer(vector), 0, TestVectors.NO_PAYLOAD, 0, 0);
            }
            GraphSearchTest.drain(indexer);
            for (int row = 2; removesRows && row < ROWS; row += 5) {
                TestStores.remove(store, 0, row);
            }
            GraphSearchTest.drain(indexer);

            // A search that interrupts the one building the index of copies must not wait for it, or miss any.
            try (TestSearcher other = new TestSearcher(store)) {
                int[] charges = {0};
                searcher.search(
                        buffer(many), 0, 3, new SearchParameters().ef(32).meter(_ -> {
                                    if (++charges[0] % 2_000 == 0) {
                                        assertThat(other.search(buffer(many), 0, 5, 32))
                                                .isEqualTo(5);
                                        assertThat(IntStream.range(0, 5).mapToLong(other::idLow))
                                                .containsExactly(1L, 101L, 201L, 301L, 401L);
                                    }
                                }));
                assertThat(charges[0]).isGreaterThan(ROWS);
            }

            searcher.search(buffer(few), 0, 3, 16);
            assertThat(IntStream.range(0, 3).mapToLong(searcher::idLow)).containsExactly(0L, 500L, 1000L);
            assertThat(searcher.strategy()).isEqualTo(SearchStrategy.GRAPH);
            assertThat(searcher.scannedRows()).isLessThan(ROWS / 4);

            searcher.search(buffer(many), 0, 3, 32);
            assertThat(IntStream.range(0, 3).mapToLong(searcher::idLow)).containsExactly(1L, 101L, 201L);
            assertThat(searcher.strategy()).isEqualTo(SearchStrategy.GRAPH);
            assertThat(searcher.scannedRows()).isLessThan(ROWS / 20);
        }
    }

    @Test
    void scaledCopiesAreRankedExactly() {
        int dimension = 16;
        float[] direction = TestVectors.random(random, dimension);
        try (PointStore store = TestStores.open(
                        PointStoreConfig.of(directory, List.of(Column.dense(0, dimension, Metric.COSINE)), 1L << 30));
                GraphIndexer indexer = store.newIndexer(0, new GraphConfig(dimension, 4_096, 48, 256, 1));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int row = 0; row < ROWS / 4; row++) {
                float scale = random.nextFloat(1, 100);
                float[] scaled = new float[dimension];
                for (int i = 0; i < dimension; i++) {
                    scaled[i] = scale * direction[i];
                }
                TestStores.upsert(store, 0, row, 1, buffer(scaled), 0, TestVectors.NO_PAYLOAD, 0, 0);
            }
            GraphSearchTest.drain(indexer);
            searcher.search(buffer(direction), 0, PAGE, new SearchParameters().exact(true));
            long[] exact = IntStream.range(0, PAGE).mapToLong(searcher::idLow).toArray();

            searcher.search(buffer(direction), 0, PAGE, 64);

            assertThat(IntStream.range(0, PAGE).mapToLong(searcher::idLow).toArray())
                    .isEqualTo(exact);
        }
    }

    @Test
    void nearDuplicatesWhoseCosinesRoundToOneValueAreNotScanned() {
        int dimension = 4;
        try (PointStore store = TestStores.open(
                        PointStoreConfig.of(directory, List.of(Column.dense(0, dimension, Metric.COSINE)), 1L << 30));
                GraphIndexer indexer = store.newIndexer(0, new GraphConfig(dimension, 4_096, 48, 256, 1));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int row = 0; row < ROWS; row++) {
                float[] vector = {1, random.nextFloat(1e-4f), random.nextFloat(1e-4f), random.nextFloat(1e-4f)};
                TestStores.upsert(store, 0, row, 1, buffer(vector), 0, TestVectors.NO_PAYLOAD, 0, 0);
            }
            GraphSearchTest.drain(indexer);

            assertThat(searcher.search(buffer(new float[] {1, 5e-5f, 5e-5f, 5e-5f}), 0, PAGE, 64))
                    .isEqualTo(PAGE);
            assertThat(searcher.score(PAGE - 1)).isEqualTo(searcher.score(0));
            assertThat(searcher.strategy()).isEqualTo(SearchStrategy.GRAPH);
            assertThat(searcher.visitedRows()).isLessThan(ROWS / 2);
        }
    }

    @Test
    void filteredSearchWithoutTiesDoesNotLookForThem() {
        int dimension = 8;
        try (PointStore store = TestStores.open(PointStoreConfig.of(
                        directory, List.of(Column.dense(0, dimension, Metric.EUCLIDEAN)), 1L << 30));
                GraphIndexer indexer = store.newIndexer(0, new GraphConfig(dimension, 4_096, 48, 256, 1));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int row = 0; row < ROWS; row++) {
                TestStores.upsert(
                        store,
                        0,
                        row,
                        1,
                        buffer(TestVectors.random(random, dimension)),
                        0,
                        TestVectors.NO_PAYLOAD,
                        0,
                        0);
            }
            GraphSearchTest.drain(indexer);
            RowFilter matches = RowFilter.of(RoaringBitmap.bitmapOf(
                    IntStream.range(0, ROWS).filter(row -> row % 5 < 2).toArray()));
            for (int i = 0; i < 100; i++) {
                searcher.search(
                        buffer(TestVectors.random(random, dimension)),
                        0,
                        6,
                        new SearchParameters().ef(6).filter(matches));
                assertThat(searcher.strategy()).isEqualTo(SearchStrategy.POST_FILTER);
                assertThat(searcher.scannedRows()).isZero();
            }
        }
    }

    private void checkPages(Metric metric, List<float[]> vectors, List<float[]> queries) {
        int dimension = vectors.getFirst().length;
        long[] ids = random.longs(vectors.size()).toArray();
        try (PointStore store = TestStores.open(
                        PointStoreConfig.of(directory, List.of(Column.dense(0, dimension, metric)), 1L << 30));
                GraphIndexer indexer = store.newIndexer(0, new GraphConfig(dimension, 4_096, 48, 256, 1));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int row = 0; row < ids.length; row++) {
                TestStores.upsert(
                        store, ids[row] % 2, ids[row], 1, buffer(vectors.get(row)), 0, TestVectors.NO_PAYLOAD, 0, 0);
            }
            while (indexer.indexedRows() < ids.length / 2) {
                assertThat(indexer.buildWork(100)).isPositive();
            }
            indexer.expectSearches();
            IntStream.range(0, 40).forEach(_ -> indexer.buildWork(0));
            checkFilters("backlog", searcher, queries, ids.length);
            GraphSearchTest.drain(indexer);
            checkFilters("indexed", searcher, queries, ids.length);
            for (int row = 0; row < ids.length; row += 3) {
                TestStores.remove(store, ids[row] % 2, ids[row]);
            }
            checkFilters("deleted", searcher, queries, ids.length);
            GraphSearchTest.drain(indexer);
            checkFilters("repaired", searcher, queries, ids.length);
        }
        assertThat(comparedQueries).isPositive();
        assertThat(mismatches).isEmpty();
    }

    private void checkFilters(String state, TestSearcher searcher, List<float[]> queries, int rows) {
        for (double selectivity : new double[] {1, 0.9, 0.25}) {
            RowFilter matches = RowFilter.of(RoaringBitmap.bitmapOf(IntStream.range(0, rows)
                    .filter(_ -> random.nextDouble() < selectivity)
                    .toArray()));
            SearchParameters parameters = new SearchParameters().ef(EF).filter(selectivity == 1 ? null : matches);
            for (float[] query : queries) {
                String label = state + ", selectivity " + selectivity + ", query " + queries.indexOf(query);
                checkQuery(label, searcher, query, parameters);
            }
        }
    }

    /** Compares the pages up to the end of the first tie, after which an approximate search may miss rows. */
    private void checkQuery(String label, TestSearcher searcher, float[] query, SearchParameters parameters) {
        int count = searcher.search(buffer(query), 0, 14 * PAGE, parameters.exact(true));
        int end = 1;
        while (end < PAGE && searcher.score(end) != searcher.score(end - 1)) {
            end++;
        }
        if (end == PAGE) {
            return;
        }
        while (end < count && searcher.score(end) == searcher.score(end - 1)) {
            end++;
        }
        comparedQueries++;
        long[] expected = IntStream.range(0, end).mapToLong(searcher::idLow).toArray();
        for (int rank = 0; rank < end; rank++) {
            if (rank % PAGE == 0) {
                searcher.search(buffer(query), 0, rank + PAGE, parameters.exact(false));
            }
            if (searcher.idLow(rank) != expected[rank]) {
                mismatches.add("%s: rank %d of %d by %s".formatted(label, rank, end, searcher.strategy()));
                return;
            }
        }
    }
}
