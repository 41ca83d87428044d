package io.grape.vectors;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

/**
 * Manual benchmark of crash recovery. Uses a small {@code efConstruction} to keep the build short.
 *
 * <p>First run {@code OpeningMeasurement build directory rows dimension overwrites}, which indexes the overwrites and
 * halts without checkpointing them. Then run {@code OpeningMeasurement open directory rows dimension}, which prints
 * the time to open the store in a cold JVM, the number of unreachable nodes, the time to reindex them, and the search
 * latency before and after.
 */
final class OpeningMeasurement {
    private static final int K = 10;
    private static final int BEAM = 64;
    private static final int QUERIES = 1_000;

    private OpeningMeasurement() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[1]);
        int rows = Integer.parseInt(arguments[2]);
        int dimension = Integer.parseInt(arguments[3]);
        PointStoreConfig config =
                PointStoreConfig.of(directory, new VectorShape(dimension, Metric.EUCLIDEAN), 16L << 30);
        GraphConfig usual = GraphConfig.of(dimension);
        GraphConfig graph = new GraphConfig(dimension, usual.nodesPerFile(), 32, usual.firstRows(), usual.seed());
        if (arguments[0].equals("build")) {
            Files.createDirectories(directory);
            build(config, graph, rows, dimension, Integer.parseInt(arguments[4]));
        } else {
            open(config, graph, dimension);
        }
    }

    private static void build(PointStoreConfig config, GraphConfig graph, int rows, int dimension, int changes) {
        PointStore store = PointStore.open(config);
        GraphIndexer indexer = store.newIndexer(graph);
        Random random = new Random(1);
        for (int row = 0; row < rows; row++) {
            TestVectors.put(store, row, 1, clustered(random, dimension));
        }
        drain(indexer);
        store.checkpoint(1);
        for (int i = 0; i < changes; i++) {
            TestVectors.put(store, random.nextInt(rows), 2, clustered(random, dimension));
        }
        drain(indexer);
        System.out.printf("%d rows, %d indexed after the checkpoint%n", rows, changes);
        Runtime.getRuntime().halt(0);
    }

    private static void open(PointStoreConfig config, GraphConfig graph, int dimension) {
        long start = System.nanoTime();
        try (PointStore store = PointStore.open(config)) {
            long opened = System.nanoTime();
            try (GraphIndexer indexer = store.newIndexer(graph);
                    Searcher searcher = store.newSearcher()) {
                long ready = System.nanoTime();
                System.out.printf("store opened in %.1f ms, graph in %.1f ms%n", ms(start, opened), ms(opened, ready));
                System.out.printf("unreachable nodes: %d of %d%n", indexer.backlog(), indexer.indexed());
                search(searcher, dimension);
                search(searcher, dimension);
                long begun = System.nanoTime();
                drain(indexer);
                System.out.printf("reindexed in %.1f ms%n", ms(begun, System.nanoTime()));
                search(searcher, dimension);
                store.checkpoint(2);
            }
        }
    }

    private static void search(Searcher searcher, int dimension) {
        Random random = new Random(2);
        long[] times = new long[QUERIES];
        for (int i = 0; i < QUERIES; i++) {
            var query = TestVectors.buffer(clustered(random, dimension));
            long start = System.nanoTime();
            searcher.search(query, 0, K, BEAM);
            times[i] = System.nanoTime() - start;
        }
        Arrays.sort(times);
        System.out.printf(
                "searches: p50 %.1f us, p99 %.1f us%n", times[QUERIES / 2] / 1e3, times[QUERIES * 99 / 100] / 1e3);
    }

    private static void drain(GraphIndexer indexer) {
        int done = 1;
        while (done > 0) {
            done = indexer.buildWork(1_000);
        }
    }

    private static double ms(long from, long to) {
        return (to - from) / 1e6;
    }

    private static float[] clustered(Random random, int dimension) {
        Random centre = new Random(random.nextInt(1_000));
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (centre.nextGaussian() + 0.5 * random.nextGaussian());
        }
        return vector;
    }
}
