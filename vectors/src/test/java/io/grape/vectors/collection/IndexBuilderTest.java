package io.grape.vectors.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexBuilderTest {
    private static final int DIMENSION = 16;

    /** Too few to trigger C2, whose escape analysis would hide allocations. */
    private static final int CYCLES = 200;

    @Test
    void idleCyclesDoNotAllocateBeforeJitCompilation(@TempDir Path directory) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (VectorCollection points = VectorCollection.open(
                PointStoreConfig.of(directory, List.of(Column.dense(0, DIMENSION, Metric.EUCLIDEAN)), 1L << 30),
                IndexConfig.defaults())) {
            IndexBuilder builder = new IndexBuilder();
            IndexWorker worker = builder.newWorker(2);
            builder.add(points);
            long minAllocatedBytes = Long.MAX_VALUE;
            for (int round = 0; round < 3; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int cycle = 0; cycle < CYCLES; cycle++) {
                    builder.doWork();
                    worker.doWork();
                }
                minAllocatedBytes = Math.min(minAllocatedBytes, threads.getCurrentThreadAllocatedBytes() - before);
            }
            assertThat(minAllocatedBytes).isZero();
        }
    }
}
