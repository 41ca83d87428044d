package io.grape.vectors;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Manual benchmark that prints upsert latency, scan throughput and allocated bytes.
 *
 * <p>Usage: {@code ScanMeasurement rows dimension}
 */
final class ScanMeasurement {
    private static final int ROUNDS = 60;

    private ScanMeasurement() {}

    public static void main(String[] arguments) throws Exception {
        int rows = Integer.parseInt(arguments[0]);
        int dimension = Integer.parseInt(arguments[1]);
        Path parent = Files.createTempDirectory("scan");
        long start = System.nanoTime();
        IdMap.loadClasses();
        Kernels.startProbe().join();
        System.out.printf("warm-up %.0f ms%n", (System.nanoTime() - start) / 1e6);
        for (Metric metric : Metric.values()) {
            measure(parent.resolve(metric.name()), Column.dense(0, dimension, metric), rows);
        }
    }

    private static void measure(Path directory, Column column, int rows) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long start = System.nanoTime();
        try (PointStore store = TestStores.open(PointStoreConfig.of(directory, List.of(column), 4L << 30));
                TestSearcher searcher = new TestSearcher(store)) {
            double openMs = (System.nanoTime() - start) / 1e6;
            Random random = new Random(1);
            UnsafeBuffer vector = new UnsafeBuffer(new byte[column.vectorBytes()]);
            long[] putNs = new long[rows];
            long allocated = 0;
            for (int i = 0; i < rows; i++) {
                fill(vector, column.dimension(), random);
                long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
                long operationStartNs = System.nanoTime();
                TestStores.upsert(store, 0, i, i, vector, 0, vector, 0, 16);
                putNs[i] = System.nanoTime() - operationStartNs;
                if (i >= rows / 2) {
                    allocated += threads.getCurrentThreadAllocatedBytes() - allocatedBefore;
                }
            }
            Arrays.sort(putNs);
            System.out.printf(
                    "%s open %.1f ms; upsert p50 %.1f p99 %.1f p99.9 %.1f max %.0f us, %.1f B%n",
                    column.metric(),
                    openMs,
                    putNs[rows / 2] / 1e3,
                    putNs[(int) (rows * 0.99)] / 1e3,
                    putNs[(int) (rows * 0.999)] / 1e3,
                    putNs[rows - 1] / 1e3,
                    allocated / (rows / 2.0));
            long[] searchNs = new long[ROUNDS];
            for (int round = 0; round < 2 * ROUNDS; round++) {
                fill(vector, column.dimension(), random);
                long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
                long operationStartNs = System.nanoTime();
                searcher.search(vector, 0, 10);
                searchNs[round % ROUNDS] = System.nanoTime() - operationStartNs;
                allocated = threads.getCurrentThreadAllocatedBytes() - allocatedBefore;
            }
            Arrays.sort(searchNs);
            double p50 = searchNs[ROUNDS / 2];
            System.out.printf(
                    "  search min %.3f p50 %.3f ms max %.3f ms, %.1f GB/s of vectors, %.0f M rows/s, %d B%n",
                    searchNs[0] / 1e6,
                    p50 / 1e6,
                    searchNs[ROUNDS - 1] / 1e6,
                    rows * (double) column.vectorBytes() / searchNs[0],
                    rows * 1e3 / searchNs[0],
                    allocated);
        }
    }

    private static void fill(UnsafeBuffer vector, int dimension, Random random) {
        for (int i = 0; i < dimension; i++) {
            vector.putFloat(i << 2, random.nextFloat() - 0.5f, ByteOrder.LITTLE_ENDIAN);
        }
    }
}
