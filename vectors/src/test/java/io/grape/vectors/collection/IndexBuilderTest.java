package io.grape.vectors.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.StoreCompaction;
import io.grape.vectors.TestStores;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.kernel.CodeTiles;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.Row;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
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

    @Test
    void loadIsOnlyQuantizedUntilItEndsAndThenFormsOneBatch(@TempDir Path directory) {
        assumeTrue(CodeTiles.isFast() && Kernels.startProbe().join(), "batches need SIMD");
        Column column = Column.dense(0, 64, Metric.EUCLIDEAN);
        AtomicBoolean isLoading = new AtomicBoolean(true);
        IndexBuilder builder = new IndexBuilder(new IndexingPolicy() {
            @Override
            public boolean mayIndex(long unindexedBytes, long maxUnindexedBytes) {
                return true;
            }

            @Override
            public boolean expectsMoreRows(long quantizedBytes, long maxUnindexedBytes) {
                return isLoading.get();
            }
        });
        IndexConfig config = new IndexConfig(true, 2_000, 4_000L * column.vectorBytes(), GraphConfig::of);
        try (VectorCollection points = VectorCollection.of(
                TestStores.open(PointStoreConfig.of(directory, List.of(column), 1L << 30)), config)) {
            builder.add(points);
            IndexWorker worker = builder.newWorker(2);
            append(points.points(), column, 7_000, new Random(1));
            while (builder.doWork() + worker.doWork() > 0) {
                assertThat(points.batchWork()).isZero();
            }
            assertThat(points.backlogRows()).isGreaterThan(5_000);
            assertThat(points.isBacklogFull())
                    .as("searches read only the signs")
                    .isFalse();

            isLoading.set(false);
            while (builder.doWork() + worker.doWork() > 0) {
                assertThat(points.isBacklogFull()).isFalse();
            }

            assertThat(points.batchWork()).isPositive();
            assertThat(points.backlogRows()).isZero();
        }
    }

    private static void append(PointStore store, Column column, int points, Random random) {
        float[] vector = new float[column.dimension()];
        for (int point = 0; point < points; point++) {
            for (int i = 0; i < vector.length; i++) {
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
