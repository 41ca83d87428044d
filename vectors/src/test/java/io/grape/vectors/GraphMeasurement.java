package io.grape.vectors;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Manual benchmark of graph construction and search. Prints the CPU time of the build, then recall@10 and
 * single-threaded queries per CPU second for a range of {@code ef} values.
 *
 * <p>Usage: {@code GraphMeasurement base queries truth dimension metric efConstruction threads}. The vector files
 * hold raw little-endian float32 rows. The ground truth file lists the 100 nearest row numbers for each query.
 */
final class GraphMeasurement {
    private static final int K = 10;
    private static final int GROUND_TRUTH_K = 100;
    private static final int ROUNDS = 4;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private GraphMeasurement() {}

    public static void main(String[] arguments) throws Exception {
        int dimension = Integer.parseInt(arguments[3]);
        Column column = Column.dense(0, dimension, Metric.valueOf(arguments[4]));
        GraphConfig defaults = GraphConfig.of(dimension);
        GraphConfig config = new GraphConfig(
                dimension,
                defaults.nodesPerFile(),
                Integer.parseInt(arguments[5]),
                defaults.trainingRows(),
                defaults.seed());
        FloatBuffer base = map(arguments[0]).asFloatBuffer();
        FloatBuffer queries = map(arguments[1]).asFloatBuffer();
        IntBuffer groundTruth = map(arguments[2]).asIntBuffer();
        Path directory = Files.createTempDirectory("graph");
        try (PointStore store = TestStores.open(PointStoreConfig.of(directory, List.of(column), 16L << 30));
                GraphIndexer indexer = store.newIndexer(0, config);
                TestSearcher searcher = new TestSearcher(store)) {
            UnsafeBuffer vector = new UnsafeBuffer(new byte[column.vectorBytes()]);
            int rows = base.capacity() / dimension;
            for (int row = 0; row < rows; row++) {
                fill(vector, base, row, dimension);
                TestStores.upsert(store, 0, row, 1, vector, 0, vector, 0, 0);
            }
            build(indexer, Integer.parseInt(arguments[6]), rows);
            System.out.printf("total file size %d MiB%n", store.fileBytes() >> 20);
            for (int ef : new int[] {20, 30, 40, 60, 80, 100, 140, 200, 300, 400, 500, 600, 800, 1200}) {
                measure(searcher, queries, groundTruth, dimension, ef);
            }
            long start = System.nanoTime();
            TestStores.checkpoint(store, 1);
            System.out.printf("checkpoint %.0f ms%n", (System.nanoTime() - start) / 1e6);
        }
        long start = System.nanoTime();
        try (PointStore store = TestStores.open(PointStoreConfig.of(directory, List.of(column), 16L << 30));
                GraphIndexer indexer = store.newIndexer(0, config)) {
            System.out.printf("open %.1f ms, backlog %d%n", (System.nanoTime() - start) / 1e6, indexer.backlog());
        }
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    private static void build(GraphIndexer indexer, int threads, int rows) throws Exception {
        long[] cpuNs = new long[threads];
        List<Thread> workers = new ArrayList<>();
        long startNs = System.nanoTime();
        for (int i = 1; i < threads; i++) {
            int workerIndex = i;
            GraphIndexer worker = indexer.newWorker();
            workers.add(Thread.ofPlatform().start(() -> {
                cpuNs[workerIndex] = drain(worker);
                worker.close();
            }));
        }
        cpuNs[0] = drain(indexer);
        long totalCpuNs = cpuNs[0];
        for (int i = 1; i < threads; i++) {
            workers.get(i - 1).join();
            totalCpuNs += cpuNs[i];
        }
        System.out.printf(
                "build %d rows, %d threads: total CPU %.1f s, wall %.1f s%n",
                rows, threads, totalCpuNs / 1e9, (System.nanoTime() - startNs) / 1e9);
    }

    private static long drain(GraphIndexer indexer) {
        long start = THREADS.getCurrentThreadCpuTime();
        long rows = 0;
        for (int work = indexer.buildWork(1000); work > 0; work = indexer.buildWork(1000)) {
            rows += work;
        }
        return rows == 0 ? 0 : THREADS.getCurrentThreadCpuTime() - start;
    }

    private static void measure(
            TestSearcher searcher, FloatBuffer queries, IntBuffer groundTruth, int dimension, int ef) {
        int count = groundTruth.capacity() / GROUND_TRUTH_K;
        UnsafeBuffer vector = new UnsafeBuffer(new byte[dimension * Float.BYTES]);
        long bestNs = Long.MAX_VALUE;
        long allocated = 0;
        int hits = 0;
        for (int round = 0; round < ROUNDS; round++) {
            hits = 0;
            allocated = THREADS.getCurrentThreadAllocatedBytes();
            long start = THREADS.getCurrentThreadCpuTime();
            for (int q = 0; q < count; q++) {
                fill(vector, queries, q, dimension);
                searcher.search(vector, 0, K, ef);
                for (int i = 0; i < searcher.count(); i++) {
                    for (int j = 0; j < K; j++) {
                        hits += groundTruth.get(q * GROUND_TRUTH_K + j) == searcher.idLow(i) ? 1 : 0;
                    }
                }
            }
            bestNs = Math.min(bestNs, THREADS.getCurrentThreadCpuTime() - start);
            allocated = THREADS.getCurrentThreadAllocatedBytes() - allocated;
        }
        System.out.printf(
                "ef %d: recall@10 %.4f, %.0f queries per CPU second, %.1f B allocated per query%n",
                ef, hits / (double) (K * count), count * 1e9 / bestNs, allocated / (double) count);
    }

    private static void fill(UnsafeBuffer vector, FloatBuffer rows, int row, int dimension) {
        for (int i = 0; i < dimension; i++) {
            vector.putFloat(i << 2, rows.get(row * dimension + i), ByteOrder.LITTLE_ENDIAN);
        }
    }

    private static java.nio.MappedByteBuffer map(String file) throws Exception {
        try (FileChannel channel = FileChannel.open(Path.of(file))) {
            java.nio.MappedByteBuffer buffer = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            buffer.order(ByteOrder.LITTLE_ENDIAN);
            return buffer;
        }
    }
}
