package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.SearchPlanner;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.roaringbitmap.RoaringBitmap;

/** Tests filters, score limits and work meters, using exact search as the reference. */
class SearchParametersTest {
    private static final int DIMENSION = 12;
    private static final int POINTS = 900;
    private static final int K = 8;

    @TempDir
    Path directory;

    private final SearchParameters searchParams = new SearchParameters();

    @ParameterizedTest
    @EnumSource(Metric.class)
    void scoreLimitIsInclusive(Metric metric) {
        try (PointStore store = populatedStore(metric);
                TestSearcher searcher = new TestSearcher(store)) {
            for (int query = 0; query < 20; query++) {
                float[] vector = TestVectors.random(new Random(-query), DIMENSION);
                List<Long> all = ids(searcher, searcher.search(buffer(vector), 0, 40));
                float limit = searcher.score(11);
                searchParams.reset().exact(true).scoreLimit(limit);
                assertThat(ids(searcher, searcher.search(buffer(vector), 0, 40, searchParams)))
                        .isEqualTo(all.subList(0, 12));
                float stricterLimit = !metric.largerIsNearer() ? Math.nextDown(limit) : Math.nextUp(limit);
                searchParams.scoreLimit(stricterLimit);
                assertThat(ids(searcher, searcher.search(buffer(vector), 0, 40, searchParams)))
                        .isEqualTo(all.subList(0, 11));
            }
        }
    }

    @Test
    void defaultEfGrowsWithLargeGraphs() {
        assertThat(LongStream.of(0, 50_000, 400_000, 50_000_000).map(nodes -> SearchPlanner.defaultEf(10, nodes)))
                .containsExactly(128L, 128L, 256L, 1280L);
        assertThat(SearchPlanner.defaultEf(100, 400_000)).isEqualTo(400);
        assertThat(SearchPlanner.defaultEf(Searcher.MAX_K, 400_000)).isEqualTo(Searcher.MAX_K);
    }

    @Test
    void negativeDistanceLimitMatchesNothing() {
        try (PointStore store = populatedStore(Metric.EUCLIDEAN);
                TestSearcher searcher = new TestSearcher(store)) {
            searchParams.reset().scoreLimit(-0.5f);
            assertThat(searcher.search(buffer(new float[DIMENSION]), 0, K, searchParams))
                    .isZero();
            assertThat(searcher.isExact()).isTrue();
        }
    }

    @Test
    void scoreLimitDoesNotTriggerExactFallback() {
        try (PointStore store = populatedStore(Metric.EUCLIDEAN);
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                TestSearcher searcher = new TestSearcher(store)) {
            GraphSearchTest.drain(indexer);
            float[] vector = vector(5);
            searchParams.reset().scoreLimit(0.001f);
            assertThat(ids(searcher, searcher.search(buffer(vector), 0, K, searchParams)))
                    .containsExactly(5L);
            assertThat(searcher.isExact()).isFalse();
            assertThat(searcher.scannedRows()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void deniedIdsAreExcluded(boolean exact) {
        try (PointStore store = populatedStore(Metric.EUCLIDEAN);
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                TestSearcher searcher = new TestSearcher(store)) {
            indexer.buildWork(POINTS - 100);
            float[] query = TestVectors.random(new Random(78), DIMENSION);
            List<Long> deniedIds = expectedIds(store, query, 5, id -> true);
            RoaringBitmap rows = RoaringBitmap.bitmapOfRange(0, POINTS);
            deniedIds.forEach(id -> rows.remove(id.intValue()));
            searchParams.reset().exact(exact).ef(200).filter(RowFilter.of(rows));
            List<Long> found = ids(searcher, searcher.search(buffer(query), 0, K, searchParams));
            List<Long> expected = expectedIds(store, query, K, id -> !deniedIds.contains(id));
            if (exact) {
                assertThat(found).isEqualTo(expected);
            } else {
                assertThat(found).hasSize(K).doesNotContainAnyElementsOf(deniedIds);
                assertThat(found.stream().filter(expected::contains).count()).isGreaterThanOrEqualTo(K - 1);
            }
        }
    }

    @Test
    void deletedNeighborhoodDoesNotHideResults() {
        try (PointStore store = TestStores.open(config(directory, 2, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(2));
                TestSearcher searcher = new TestSearcher(store)) {
            for (int id = 0; id < 300; id++) {
                put(store, id, 1, id, 0);
            }
            GraphSearchTest.drain(indexer);
            for (int id = 0; id < 250; id++) {
                TestStores.remove(store, 0, id);
            }
            searchParams.reset().ef(K);
            assertThat(ids(searcher, searcher.search(buffer(0, 0), 0, K, searchParams)))
                    .containsExactly(250L, 251L, 252L, 253L, 254L, 255L, 256L, 257L);
        }
    }

    @ParameterizedTest(name = "1 in {0} rows allowed")
    @CsvSource({"1", "2", "3", "9", "50", "400", "2000"})
    @Tag("extended")
    void rowFilterWorksAtAnySelectivity(int stride) {
        try (PointStore store = populatedStore(Metric.EUCLIDEAN);
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                TestSearcher searcher = new TestSearcher(store)) {
            GraphSearchTest.drain(indexer);
            RoaringBitmap rows = new RoaringBitmap();
            try (StoreView view = store.newView().begin()) {
                for (int id = 0; id < POINTS; id += stride) {
                    rows.add(view.find(0, id));
                }
            }
            rows.add(POINTS + 5_000);
            int hits = 0;
            int maxHits = 0;
            for (int query = 0; query < 20; query++) {
                float[] vector = TestVectors.random(new Random(query + 1_000), DIMENSION);
                List<Long> expected = expectedIds(store, vector, K, id -> id % stride == 0);
                List<Long> found = ids(
                        searcher,
                        searcher.search(
                                buffer(vector),
                                0,
                                K,
                                searchParams.reset().ef(24).filter(RowFilter.of(rows))));
                assertThat(found).hasSameSizeAs(expected).allMatch(id -> id % stride == 0);
                if (searcher.isExact()) {
                    assertThat(found).isEqualTo(expected);
                }
                hits += (int) found.stream().filter(expected::contains).count();
                maxHits += expected.size();
                assertThat(ids(searcher, searcher.search(buffer(vector), 0, K, searchParams.exact(true))))
                        .isEqualTo(expected);
            }
            assertThat(hits).isGreaterThan(maxHits * 9 / 10);
        }
    }

    @Test
    void emptyRowFilterMatchesNothing() {
        try (PointStore store = populatedStore(Metric.EUCLIDEAN);
                TestSearcher searcher = new TestSearcher(store)) {
            assertThat(searcher.search(
                            buffer(vector(1)), 0, K, searchParams.reset().filter(RowFilter.of(new RoaringBitmap()))))
                    .isZero();
        }
    }

    @Test
    void exactScanChargesMeterAndCanBeCancelled() {
        try (PointStore store = populatedStore(Metric.EUCLIDEAN);
                TestSearcher searcher = new TestSearcher(store)) {
            searchParams.reset().exact(true).meter(_ -> {
                throw new IllegalStateException("cancelled");
            });
            assertThatThrownBy(() -> searcher.search(buffer(vector(1)), 0, K, searchParams))
                    .hasMessage("cancelled");
            assertThat(searcher.scannedRows()).isLessThan(POINTS);

            long[] charged = {0};
            assertThat(searcher.search(buffer(vector(1)), 0, K, searchParams.meter(bytes -> charged[0] += bytes)))
                    .isEqualTo(K);
            assertThat(charged[0]).isGreaterThanOrEqualTo((long) POINTS * DIMENSION * Float.BYTES);
        }
    }

    @Test
    void outOfRangeEfIsRejected() {
        try (PointStore store = populatedStore(Metric.EUCLIDEAN);
                TestSearcher searcher = new TestSearcher(store)) {
            for (int ef : new int[] {-1, Searcher.MAX_K + 1}) {
                assertThatThrownBy(() -> searcher.search(
                                buffer(vector(1)), 0, 1, searchParams.reset().ef(ef)))
                        .isInstanceOfSatisfying(
                                VectorsException.class,
                                e -> assertThat(e.reason()).isEqualTo(Reason.INVALID_EF));
            }
        }
    }

    private PointStore populatedStore(Metric metric) {
        PointStore store = TestStores.open(config(directory, DIMENSION, metric));
        for (int id = 0; id < POINTS; id++) {
            put(store, id, 1, vector(id));
        }
        return store;
    }

    private static float[] vector(long id) {
        return TestVectors.random(new Random(id), DIMENSION);
    }

    /** Returns the reference result: an exact search over all points, filtered afterwards. */
    private static List<Long> expectedIds(PointStore store, float[] query, int k, LongPredicate allowed) {
        try (TestSearcher searcher = new TestSearcher(store)) {
            return ids(searcher, searcher.search(buffer(query), 0, POINTS)).stream()
                    .filter(allowed::test)
                    .limit(k)
                    .toList();
        }
    }

    private static List<Long> ids(TestSearcher searcher, int count) {
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(searcher.idLow(i));
        }
        return ids;
    }
}
