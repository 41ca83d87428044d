package io.grape.vectors.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.StoreCompaction;
import io.grape.vectors.TestStores;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexBuilderTest {
    private static final int DIMENSION = 16;

    /** Too few to trigger C2, whose escape analysis would hide allocations. */
    private static final int CYCLES = 200;

    @Test
    @Tag("extended")
    void compactedCopyCatchesUpWhileWritesKeepTheBuilderBusy(@TempDir Path directory) {
        Column column = Column.dense(0, DIMENSION, Metric.EUCLIDEAN);
        Random random = new Random(62);
        IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
        try (VectorCollection source = VectorCollection.of(
                TestStores.open(PointStoreConfig.of(directory.resolve("old"), List.of(column), 1L << 30)),
                TestStores.DEFAULT_INDEX)) {
            builder.add(source);
            append(source.points(), column, 2_100, random);
            source.buildWork(2_000);
            PointStore copy = PointStore.open(
                    PointStoreConfig.of(directory.resolve("new"), List.of(), 1L << 30),
                    StoreCompaction.targetManifest(source.points()),
                    Runnable::run);
            try (VectorCollection target = VectorCollection.of(copy, TestStores.DEFAULT_INDEX)) {
                StoreCompaction compaction = new StoreCompaction(source.points(), copy, false);
                builder.add(target);
                for (int cycle = 0; cycle < 1_000; cycle++) {
                    append(source.points(), column, 1, random);
                    compaction.copy(Integer.MAX_VALUE);
                    builder.doWork();
                }
                assertThat(source.unindexedRows()).isPositive();
                assertThat(target.unindexedRows()).isLessThanOrEqualTo(source.unindexedRows());
            }
        }
    }

    private static void append(PointStore store, Column column, int points, Random random) {
        float[] vector = new float[DIMENSION];
        for (int point = 0; point < points; point++) {
            for (int i = 0; i < DIMENSION; i++) {
                vector[i] = random.nextFloat();
            }
            store.put(new Row().reset(0, random.nextLong(), 1).putDense(column, vector));
        }
        store.publish();
    }

    @Test
    void idleCyclesDoNotAllocateBeforeJitCompilation(@TempDir Path directory) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (VectorCollection points = VectorCollection.of(
                TestStores.open(PointStoreConfig.of(
                        directory, List.of(Column.dense(0, DIMENSION, Metric.EUCLIDEAN)), 1L << 30)),
                TestStores.DEFAULT_INDEX)) {
            IndexBuilder builder = new IndexBuilder(TestStores.IMMEDIATE);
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
