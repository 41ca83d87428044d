package io.grape.vectors;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.roaringbitmap.RoaringBitmap;

/**
 * Manual benchmark of filtered search on clustered data. For increasingly restrictive filters, prints the CPU time
 * and recall@10 of the strategy that the searcher chooses, and the CPU time of exact search. The two are interleaved.
 *
 * <p>Usage: {@code FilterMeasurement rows dimension ef}
 */
final class FilterMeasurement {
    private static final int K = 10;
    private static final int QUERIES = 200;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private FilterMeasurement() {}

    public static void main(String[] arguments) throws Exception {
        int rows = Integer.parseInt(arguments[0]);
        int dimension = Integer.parseInt(arguments[1]);
        int ef = Integer.parseInt(arguments[2]);
        Path directory = Files.createTempDirectory("filter");
        PointStoreConfig config =
                PointStoreConfig.of(directory, List.of(Column.dense(0, dimension, Metric.EUCLIDEAN)), 16L << 30);
        IndexConfig index = new IndexConfig(true, 1, Long.MAX_VALUE, _ -> GraphConfig.of(dimension));
        try (VectorCollection collection = VectorCollection.of(TestStores.open(config), index);
                TestSearcher searcher = new TestSearcher(collection.points())) {
            Random random = new Random(1);
            for (int row = 0; row < rows; row++) {
                TestStores.upsert(
                        collection.points(), 0, row, 1, clustered(random, dimension), 0, TestVectors.NO_PAYLOAD, 0, 0);
            }
            long workCount = 1;
            while (workCount > 0) {
                workCount = collection.buildWork(1_000);
            }
            System.out.printf("%d rows, %d dimensions, ef %d%n", rows, dimension, ef);
            for (double selectivity :
                    new double[] {1, 0.5, 0.3, 0.2, 0.1, 0.07, 0.05, 0.03, 0.02, 0.01, 0.005, 0.001}) {
                measure(searcher, selectivity, rows, dimension, ef);
            }
        }
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    private static void measure(TestSearcher searcher, double selectivity, int rows, int dimension, int ef) {
        Random random = new Random(2);
        RoaringBitmap allowed = new RoaringBitmap();
        for (int row = 0; row < rows; row++) {
            if (random.nextDouble() < selectivity) {
                allowed.add(row);
            }
        }
        SearchParameters searchParams = new SearchParameters();
        long bestDefaultNs = Long.MAX_VALUE;
        long bestExactNs = Long.MAX_VALUE;
        int hits = 0;
        int graphSearches = 0;
        for (int round = 0; round < 4; round++) {
            Random queries = new Random(3);
            long defaultTotalNs = 0;
            long exactTotalNs = 0;
            hits = 0;
            graphSearches = 0;
            for (int query = 0; query < QUERIES; query++) {
                UnsafeBuffer vector = clustered(queries, dimension);
                long start = THREADS.getCurrentThreadCpuTime();
                searcher.search(
                        vector,
                        0,
                        K,
                        searchParams.reset().filter(RowFilter.of(allowed)).ef(ef));
                defaultTotalNs += THREADS.getCurrentThreadCpuTime() - start;
                graphSearches += searcher.isExact() ? 0 : 1;
                Set<Long> found = new HashSet<>();
                for (int i = 0; i < searcher.count(); i++) {
                    found.add(searcher.idLow(i));
                }
                start = THREADS.getCurrentThreadCpuTime();
                searcher.search(vector, 0, K, searchParams.exact(true));
                exactTotalNs += THREADS.getCurrentThreadCpuTime() - start;
                for (int i = 0; i < searcher.count(); i++) {
                    hits += found.contains(searcher.idLow(i)) ? 1 : 0;
                }
            }
            bestDefaultNs = Math.min(bestDefaultNs, defaultTotalNs);
            bestExactNs = Math.min(bestExactNs, exactTotalNs);
        }
        System.out.printf(
                "selectivity %.3f: default %.1f us (graph used in %d of %d), recall@10 %.4f; exact %.1f us%n",
                selectivity,
                bestDefaultNs / 1e3 / QUERIES,
                graphSearches,
                QUERIES,
                hits / (double) (K * QUERIES),
                bestExactNs / 1e3 / QUERIES);
    }

    private static UnsafeBuffer clustered(Random random, int dimension) {
        Random centroid = new Random(random.nextInt(200));
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (centroid.nextGaussian() + 0.7 * random.nextGaussian());
        }
        return TestVectors.buffer(vector);
    }
}
