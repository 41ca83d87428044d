package io.grape.vectors;

import static io.grape.platform.testing.TestScale.scaled;
import static io.grape.vectors.TestVectors.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Metric;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.roaringbitmap.RoaringBitmap;

/**
 * Runs a writer, two indexers and two searchers concurrently, with approximate, exact and filtered searches. Each
 * result must be a version that was live at some time during the search, with the correct score and no duplicates.
 * Exact search must find every point that was live throughout. Use {@code -Dgrape.test.multiplier=1000} for a
 * long run.
 */
@Tag("extended")
class GraphStressScenario {
    private static final int DIMENSION = 9;
    private static final int IDS = 500;
    private static final int OPERATIONS = scaled(6_000);

    @TempDir
    Path directory;

    /** Version of the last completed write for each id, negated for a delete. */
    private final AtomicLongArray completedVersions = new AtomicLongArray(IDS);

    /** Version of the last started write for each id, negated for a delete. */
    private final AtomicLongArray startedVersions = new AtomicLongArray(IDS);

    private final AtomicBoolean stopped = new AtomicBoolean();

    @Test
    void resultsAreLivePointsWithCorrectScoresUnderConcurrency() throws Exception {
        try (PointStore store = TestStores.open(config(directory, DIMENSION, Metric.EUCLIDEAN, 4L << 30));
                GraphIndexer indexer = store.newIndexer(0, GraphSearchTest.graphConfig(DIMENSION));
                GraphIndexer worker = indexer.newWorker();
                ExecutorService threads = Executors.newFixedThreadPool(4)) {
            List<Future<Integer>> tasks = new ArrayList<>();
            tasks.add(threads.submit(() -> build(indexer)));
            tasks.add(threads.submit(() -> build(worker)));
            tasks.add(threads.submit(() -> search(store, 1)));
            tasks.add(threads.submit(() -> search(store, 2)));
            try {
                write(store);
            } finally {
                stopped.set(true);
            }
            for (Future<Integer> task : tasks) {
                assertThat(task.get()).isPositive();
            }
            GraphSearchTest.drain(indexer);
            assertThat(indexer.backlog()).isZero();
        }
    }

    private void write(PointStore store) {
        Random random = new Random(3);
        for (int version = 1; version <= OPERATIONS; version++) {
            int id = random.nextInt(IDS);
            boolean isDelete = random.nextInt(8) == 0;
            startedVersions.set(id, isDelete ? -version : version);
            if (isDelete) {
                TestStores.remove(store, 0, id);
            } else {
                TestVectors.put(store, id, version, vector(id, version));
            }
            completedVersions.set(id, isDelete ? -version : version);
            if (version % 500 == 0) {
                TestStores.checkpoint(store, version);
            }
            if (version % 16 == 0) {
                Thread.yield();
            }
        }
    }

    private int build(GraphIndexer indexer) {
        int rows = 0;
        while (!stopped.get() || rows == 0) {
            int work = indexer.buildWork(8);
            rows += work;
            if (work == 0) {
                Thread.yield();
                rows += stopped.get() ? 1 : 0;
            }
        }
        return rows;
    }

    private int search(PointStore store, int seed) {
        Random random = new Random(seed);
        SearchParameters searchParams = new SearchParameters();
        long[] versionsBefore = new long[IDS];
        int rounds = 0;
        try (StoreView view = store.newView()) {
            do {
                for (int id = 0; id < IDS; id++) {
                    versionsBefore[id] = completedVersions.get(id);
                }
                float[] query = vector(random.nextInt(IDS), -1);
                int searchType = random.nextInt(4);
                searchParams.reset().ef(60).exact(searchType == 1);
                long filterId = random.nextInt(IDS);
                view.begin();
                if (searchType > 1) {
                    RoaringBitmap rows = new RoaringBitmap();
                    IntStream.of(view.find(0, filterId)).filter(row -> row >= 0).forEach(rows::add);
                    searchParams.filter(
                            RowFilter.of(searchType == 2 ? rows : RoaringBitmap.flip(rows, 0L, view.rowCount())));
                }
                Hits hits = view.search(view.columns().getFirst(), query, searchType == 1 ? IDS : 15, searchParams);
                Set<Long> seen = verifyResults(view, hits, query, versionsBefore);
                view.end();
                if (searchType == 2) {
                    assertThat(seen).isSubsetOf(filterId);
                } else if (searchType == 3) {
                    assertThat(seen).doesNotContain(filterId);
                }
                for (int id = 0; id < IDS && searchType == 1; id++) {
                    if (versionsBefore[id] > 0 && startedVersions.get(id) == versionsBefore[id]) {
                        assertThat(seen).contains((long) id);
                    }
                }
                if (searchType == 2
                        && versionsBefore[(int) filterId] > 0
                        && startedVersions.get((int) filterId) == versionsBefore[(int) filterId]) {
                    assertThat(seen).contains(filterId);
                }
                rounds++;
            } while (!stopped.get());
        }
        return rounds;
    }

    private Set<Long> verifyResults(StoreView view, Hits hits, float[] query, long[] versionsBefore) {
        Set<Long> seen = new HashSet<>();
        for (int i = 0; i < hits.count(); i++) {
            long id = view.idLow(hits.row(i));
            long version = view.version(hits.row(i));
            assertThat(seen.add(id)).isTrue();
            long versionBefore = versionsBefore[(int) id];
            assertThat(version).isGreaterThanOrEqualTo(versionBefore > 0 ? versionBefore : 1 - versionBefore);
            assertThat(version).isLessThanOrEqualTo(Math.abs(startedVersions.get((int) id)));
            double expectedScore = TestVectors.score(Metric.EUCLIDEAN, query, vector(id, version));
            assertThat(Math.abs(hits.score(i) - expectedScore)).isLessThan(1e-3);
        }
        return seen;
    }

    private static float[] vector(long id, long version) {
        return TestVectors.random(new Random(id * 1_000_003 + version), DIMENSION);
    }
}
