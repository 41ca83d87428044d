package io.grape.vectors.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorShape;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexBuilderTest {
    private static final int DIMENSION = 16;

    /** Too few to trigger C2, whose escape analysis would hide allocations. */
    private static final int TURNS = 200;

    @Test
    void idleTurnsMakeNoGarbageBeforeTheyAreCompiled(@TempDir Path directory) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (VectorCollection points = VectorCollection.open(
                PointStoreConfig.of(directory, new VectorShape(DIMENSION, Metric.EUCLIDEAN), 1L << 30),
                IndexConfig.of(DIMENSION))) {
            IndexBuilder builder = new IndexBuilder();
            IndexHelper helper = builder.newHelper(2);
            builder.add(points);
            long least = Long.MAX_VALUE;
            for (int round = 0; round < 3; round++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int turn = 0; turn < TURNS; turn++) {
                    builder.doWork();
                    helper.doWork();
                }
                least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            }
            assertThat(least).isZero();
        }
    }
}
