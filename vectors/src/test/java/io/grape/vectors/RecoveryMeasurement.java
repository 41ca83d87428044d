package io.grape.vectors;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Manual benchmark of crash recovery. Uses a small {@code efConstruction} to keep the build short.
 *
 * <p>First run {@code RecoveryMeasurement build directory rows dimension overwrites}, which indexes the overwrites and
 * halts without checkpointing them. Then run {@code RecoveryMeasurement open directory rows dimension}, which prints
 * the time to open the store in a cold JVM, the number of unreachable nodes, the time to reindex them, and the search
 * latency before and after.
 */
final class RecoveryMeasurement {
    private static final int K = 10;
    private static final int EF = 64;
    private static final int QUERIES = 1_000;

    private RecoveryMeasurement() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[1]);
        int rows = Integer.parseInt(arguments[2]);
        int dimension = Integer.parseInt(arguments[3]);
        PointStoreConfig config =
                PointStoreConfig.of(directory, List.of(Column.dense(0, dimension, Metric.EUCLIDEAN)), 16L << 30);
        GraphConfig defaults = GraphConfig.of(dimension);
        GraphConfig graph =
                new GraphConfig(dimension, defaults.nodesPerFile(), 32, defaults.trainingRows(), defaults.seed());
        if (arguments[0].equals("build")) {
            Files.createDirectories(directory);
            build(config, graph, rows, dimension, Integer.parseInt(arguments[4]));
        } else {
            open(config, graph, dimension);
        }
    }

    private static void build(PointStoreConfig config, GraphConfig graph, int rows, int dimension, int overwrites) {
        PointStore store = TestStores.open(config);
        GraphIndexer indexer = store.newIndexer(0, graph);
        Random random = new Random(1);
        for (int row = 0; row < rows; row++) {
            TestVectors.put(store, row, 1, clustered(random, dimension));
        }
        drain(indexer);
        TestStores.checkpoint(store, 1);
        for (int i = 0; i < overwrites; i++) {
            TestVectors.put(store, random.nextInt(rows), 2, clustered(random, dimension));
        }
        drain(indexer);
        System.out.printf("%d rows, %d indexed after the checkpoint%n", rows, overwrites);
        Runtime.getRuntime().halt(0);
    }

    private static void open(PointStoreConfig config, GraphConfig graph, int dimension) {
        long startNs = System.nanoTime();
        try (PointStore store = TestStores.open(config)) {
            long storeOpenedNs = System.nanoTime();
            try (GraphIndexer indexer = store.newIndexer(0, graph);
                    TestSearcher searcher = new TestSearcher(store)) {
                long graphOpenedNs = System.nanoTime();
                System.out.printf(
                        "store opened in %.1f ms, graph in %.1f ms%n",
                        elapsedMs(startNs, storeOpenedNs), elapsedMs(storeOpenedNs, graphOpenedNs));
                System.out.printf("unreachable nodes: %d of %d%n", indexer.backlog(), indexer.indexedRows());
                search(searcher, dimension);
                search(searcher, dimension);
                long reindexStartNs = System.nanoTime();
                drain(indexer);
                System.out.printf("reindexed in %.1f ms%n", elapsedMs(reindexStartNs, System.nanoTime()));
                search(searcher, dimension);
                TestStores.checkpoint(store, 2);
            }
        }
    }

    private static void search(TestSearcher searcher, int dimension) {
        Random random = new Random(2);
        long[] latenciesNs = new long[QUERIES];
        for (int i = 0; i < QUERIES; i++) {
            var query = TestVectors.buffer(clustered(random, dimension));
            long startNs = System.nanoTime();
            searcher.search(query, 0, K, EF);
            latenciesNs[i] = System.nanoTime() - startNs;
        }
        Arrays.sort(latenciesNs);
        System.out.printf(
                "searches: p50 %.1f us, p99 %.1f us%n",
                latenciesNs[QUERIES / 2] / 1e3, latenciesNs[QUERIES * 99 / 100] / 1e3);
    }

    private static void drain(GraphIndexer indexer) {
        int workCount = 1;
        while (workCount > 0) {
            workCount = indexer.buildWork(1_000);
        }
    }

    private static double elapsedMs(long fromNs, long toNs) {
        return (toNs - fromNs) / 1e6;
    }

    private static float[] clustered(Random random, int dimension) {
        Random centroid = new Random(random.nextInt(1_000));
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (centroid.nextGaussian() + 0.5 * random.nextGaussian());
        }
        return vector;
    }
}
