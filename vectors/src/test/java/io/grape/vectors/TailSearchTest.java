package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests searches over a large backlog of quantized but unindexed rows. */
class TailSearchTest {
    private static final int K = 10;
    private static final int BEAM = 64;
    private static final int LINKED = 300;
    private static final int ROWS = 2_600;

    @TempDir
    Path directory;

    @ParameterizedTest(name = "({0} dimensions, {1})")
    @CsvSource({"3, EUCLIDEAN", "40, EUCLIDEAN", "100, COSINE", "384, COSINE"})
    void ofALongTailOnlyRowsThatMayBeNearAreComparedAndNoneIsLost(int dimension, Metric metric) {
        Random random = new Random(dimension);
        try (PointStore store = PointStore.open(config(directory, dimension, metric));
                GraphIndexer indexer = store.newIndexer(GraphSearchTest.graphConfig(dimension));
                Searcher searcher = store.newSearcher();
                Searcher exact = store.newSearcher()) {
            fill(store, random, dimension, LINKED);
            GraphSearchTest.drain(indexer);
            fill(store, random, dimension, ROWS);
            code(indexer);
            hitsOfNext(random, dimension, searcher, exact);
            assertThat(searcher.scanned())
                    .as("rows are not quantized before the first search")
                    .isGreaterThanOrEqualTo(ROWS - LINKED);
            code(indexer);
            assertThat(indexer.indexed()).isEqualTo(LINKED);
            int hits = 0;
            int queries = 30;
            for (int i = 0; i < queries; i++) {
                hits += hitsOfNext(random, dimension, searcher, exact);
                assertThat(searcher.exact()).isFalse();
                if (dimension >= 100) {
                    assertThat(searcher.scanned()).isLessThan((ROWS - LINKED) / 2);
                }
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * queries * 98 / 100);
        }
    }

    @Test
    void rowsAreFoundOnceAndAsTheyAreWhileTheTailGrowsAndIsLinkedAndPointsAreReplaced() {
        int dimension = 24;
        Random random = new Random(5);
        Map<Long, Long> versions = new HashMap<>();
        try (PointStore store = PointStore.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(GraphSearchTest.graphConfig(dimension));
                Searcher searcher = store.newSearcher();
                Searcher exact = store.newSearcher()) {
            int hits = 0;
            for (int turn = 0; turn < 60; turn++) {
                for (int i = 0; i < 150; i++) {
                    long id = random.nextInt(6_000);
                    if (random.nextInt(6) == 0) {
                        store.delete(0, id, turn);
                        versions.remove(id);
                    } else {
                        put(store, id, turn, near(random, dimension));
                        versions.put(id, (long) turn);
                    }
                }
                // The backlog grows to about 4,000 rows, is fully indexed, and grows again.
                int burst = turn % 40 == 39 ? 10_000 : random.nextInt(60);
                for (int left = burst; left > 0 && indexer.backlog() > 0; left -= 50) {
                    indexer.buildWork(Math.min(50, left));
                }
                hits += hitsOfNext(random, dimension, searcher, exact);
                for (int i = 0; i < searcher.count(); i++) {
                    assertThat(searcher.version(i)).isEqualTo(versions.get(searcher.idLeast(i)));
                }
            }
            assertThat(hits).isGreaterThanOrEqualTo(60 * K * 95 / 100);
        }
    }

    @Test
    void ofAVeryLongTailMostIsFoundNearTheQuery() {
        int dimension = 16;
        Random random = new Random(7);
        try (PointStore store = PointStore.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(GraphSearchTest.graphConfig(dimension));
                Searcher searcher = store.newSearcher();
                Searcher exact = store.newSearcher()) {
            fill(store, random, dimension, LINKED);
            GraphSearchTest.drain(indexer);
            hitsOfNext(random, dimension, searcher, exact);
            fill(store, random, dimension, 20 * ROWS);
            code(indexer);
            int hits = 0;
            int queries = 50;
            for (int i = 0; i < queries; i++) {
                hits += hitsOfNext(random, dimension, searcher, exact);
                assertThat(searcher.scanned()).isLessThan(2 * ROWS);
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * queries * 90 / 100);

            // A newly written row is found because it is in the same cluster as the query.
            float[] written = near(random, dimension);
            put(store, 1_000_000, 1, written);
            indexer.buildWork(0);
            searcher.search(buffer(written), 0, 1, BEAM);
            assertThat(searcher.idLeast(0)).isEqualTo(1_000_000);
        }
    }

    @Test
    void rowsOfPointsThatAreReplacedAgainAndAgainDoNotTakeThePlacesOfOthers() {
        int dimension = 128;
        Random random = new Random(9);
        try (PointStore store = PointStore.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(GraphSearchTest.graphConfig(dimension));
                Searcher searcher = store.newSearcher();
                Searcher exact = store.newSearcher()) {
            fill(store, random, dimension, LINKED);
            GraphSearchTest.drain(indexer);
            hitsOfNext(random, dimension, searcher, exact);
            float[][] vectors = new float[200][];
            Arrays.setAll(vectors, id -> near(random, dimension));
            for (int row = 0; row < 80 * vectors.length; row++) {
                int id = row % vectors.length;
                put(store, LINKED + id, row, vectors[id]);
                if (id == 0) {
                    // Quantize the rows before they are overwritten.
                    indexer.buildWork(0);
                }
            }
            code(indexer);
            int hits = 0;
            int queries = 50;
            for (int i = 0; i < queries; i++) {
                hits += hitsOfNext(random, dimension, searcher, exact);
                assertThat(searcher.exact()).isFalse();
                assertThat(searcher.scanned()).isLessThan(indexer.backlog() / 2);
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * queries * 98 / 100);
        }
    }

    @Test
    void everyRowIsFoundWhileTheTailIsCodedAgainAroundNewCentres() {
        int dimension = 32;
        Random random = new Random(11);
        try (PointStore store = PointStore.open(config(directory, dimension, Metric.EUCLIDEAN));
                GraphIndexer indexer = store.newIndexer(GraphSearchTest.graphConfig(dimension));
                Searcher searcher = store.newSearcher()) {
            fill(store, random, dimension, LINKED);
            GraphSearchTest.drain(indexer);
            List<float[]> written = new ArrayList<>();
            // Centroids are trained at about 1,300 rows and retrained at four times that number.
            for (int turn = 0; turn < 600; turn++) {
                for (int i = 0; i < 20; i++) {
                    written.add(near(random, dimension));
                    put(store, store.rowCount(), 1, written.getLast());
                }
                indexer.buildWork(0);
                int wanted = random.nextInt(written.size());
                searcher.search(buffer(written.get(wanted)), 0, 2, BEAM);
                assertThat(searcher.idLeast(0)).isEqualTo(LINKED + wanted).isNotEqualTo(searcher.idLeast(1));
                assertThat(searcher.scanned()).as("round %d", turn).isLessThan(turn < 60 ? ROWS : 200);
            }
        }
    }

    @Test
    void aTailHasSignsEvenIfTheDiskHasNoRoomForItsNodes() {
        int dimension = 100;
        Random random = new Random(13);
        AtomicLong usableBytes = new AtomicLong(Long.MAX_VALUE);
        PointStoreConfig config = new PointStoreConfig(
                directory,
                new VectorShape(dimension, Metric.COSINE),
                1 << 12,
                1 << 17,
                1 << 28,
                1 << 13,
                _ -> usableBytes.get());
        try (PointStore store = PointStore.open(config);
                GraphIndexer indexer = store.newIndexer(GraphSearchTest.graphConfig(dimension));
                Searcher searcher = store.newSearcher();
                Searcher exact = store.newSearcher()) {
            fill(store, random, dimension, LINKED);
            GraphSearchTest.drain(indexer);
            hitsOfNext(random, dimension, searcher, exact);
            fill(store, random, dimension, ROWS);
            usableBytes.set(0);
            code(indexer);
            int hits = 0;
            for (int i = 0; i < 30; i++) {
                hits += hitsOfNext(random, dimension, searcher, exact);
                assertThat(searcher.scanned()).isLessThan(ROWS / 4);
            }
            assertThat(hits).isGreaterThanOrEqualTo(K * 30 * 98 / 100);
            assertThat(indexer.buildWork(10)).as("the last node file has free capacity").isPositive();
        }
    }

    /** Searches trigger early quantization, but replicas must build the same graph whether or not they are searched. */
    @Test
    void codesThatWereWrittenEarlyLeaveTheGraphAsItWouldHaveBeen() throws IOException {
        int dimension = 120;
        for (String replica : List.of("searched", "not")) {
            Random random = new Random(15);
            try (PointStore store = PointStore.open(config(directory.resolve(replica), dimension, Metric.COSINE));
                    GraphIndexer indexer = store.newIndexer(GraphSearchTest.graphConfig(dimension));
                    Searcher searcher = store.newSearcher()) {
                fill(store, random, dimension, LINKED);
                GraphSearchTest.drain(indexer);
                fill(store, random, dimension, ROWS);
                if (replica.equals("searched")) {
                    searcher.search(buffer(near(random, dimension)), 0, K, BEAM);
                }
                code(indexer);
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

    /**
     * Quantizes the backlog without indexing it. The first cycles train centroids; each later cycle quantizes about
     * 1,000 rows.
     */
    private static void code(GraphIndexer indexer) {
        for (int turn = 0; turn < 150; turn++) {
            indexer.buildWork(0);
        }
    }

    private static void fill(PointStore store, Random random, int dimension, int upTo) {
        for (long id = store.rowCount(); id < upTo; id++) {
            put(store, id, 1, near(random, dimension));
        }
    }

    /** Runs a random query both approximately and exactly, and returns the number of true neighbors found. */
    private static int hitsOfNext(Random random, int dimension, Searcher searcher, Searcher exact) {
        UnsafeBuffer query = buffer(near(random, dimension));
        exact.search(query, 0, K);
        searcher.search(query, 0, K, BEAM);
        return hits(searcher, exact);
    }

    private static int hits(Searcher searcher, Searcher exact) {
        int hits = 0;
        for (int i = 0; i < searcher.count(); i++) {
            for (int j = 0; j < i; j++) {
                assertThat(searcher.idLeast(j)).isNotEqualTo(searcher.idLeast(i));
            }
            for (int j = 0; j < exact.count(); j++) {
                if (exact.idLeast(j) == searcher.idLeast(i)) {
                    hits++;
                    assertThat(searcher.score(i)).isEqualTo(exact.score(j));
                }
            }
        }
        return hits;
    }

    /** Returns a vector from one of 100 clusters. */
    private static float[] near(Random random, int dimension) {
        Random centre = new Random(random.nextInt(100));
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (centre.nextGaussian() + 0.5 * random.nextGaussian());
        }
        return vector;
    }
}
