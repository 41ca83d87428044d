package io.grape.vectors;

import static io.grape.vectors.TestVectors.config;
import static io.grape.vectors.VectorCollectionTest.DIMENSION;
import static io.grape.vectors.VectorCollectionTest.drain;
import static io.grape.vectors.VectorCollectionTest.fill;
import static io.grape.vectors.VectorCollectionTest.indexConfig;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.JavaCommand;
import io.grape.vectors.collection.IndexBuilder;
import io.grape.vectors.collection.IndexingPolicy;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Metric;
import io.grape.vectors.unindexed.ScanWarmup;
import java.io.BufferedReader;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the index builder reports that the node is ready to serve searches. Each duty cycle indexes one row. */
class SearchReadinessTest {
    @TempDir
    Path directory;

    @Test
    void readyWhenBacklogIsSmall() {
        IndexBuilder builder = new IndexBuilder();
        assertThat(builder.isReadyForSearches())
                .as("before the first duty cycle")
                .isFalse();
        try (VectorCollection collection = open(100, 10_000)) {
            builder.add(collection);
            builder.doWork();
            assertThat(builder.isReadyForSearches()).isTrue();

            fill(collection, 0, 2_000);
            builder.doWork();
            assertThat(builder.isReadyForSearches()).as("2,000 unindexed rows").isFalse();
            drain(builder);
            assertThat(builder.isReadyForSearches()).isTrue();

            fill(collection, 2_000, 2_100);
            builder.doWork();
            assertThat(builder.isReadyForSearches()).as("100 unindexed rows").isTrue();
        }
    }

    /** A busy node may never clear its backlog. It must still become ready, or other nodes would serve all searches. */
    @Test
    void readyOnceLargeBacklogIsQuantized() {
        IndexBuilder builder = new IndexBuilder();
        try (VectorCollection collection = open(100, 100_000)) {
            builder.add(collection);
            fill(collection, 0, 8_000);
            runCycles(builder, 2_000);
            assertThat(builder.isReadyForSearches())
                    .as("quantization has not been requested")
                    .isFalse();

            builder.expectSearches();
            runCycles(builder, 100);
            assertThat(builder.isReadyForSearches()).isTrue();
            assertThat(collection.backlogRows()).isGreaterThan(5_000);
        }
    }

    @Test
    void backlogIsScannedExactlyUntilTheScanKernelsAreCompiled() {
        List<Runnable> background = new ArrayList<>();
        AtomicInteger rounds = new AtomicInteger();
        ScanWarmup warmup = new ScanWarmup(background::add, () -> rounds.incrementAndGet() > 3);
        IndexBuilder builder = new IndexBuilder(IndexingPolicy.IMMEDIATE, warmup::poll);
        try (VectorCollection collection = open(100, 100_000);
                Searcher searcher = collection.newSearcher()) {
            builder.add(collection);
            fill(collection, 0, 4_000);
            runCycles(builder, 300);
            assertThat(background).as("no warm-up without searches").isEmpty();

            scannedRows(searcher);
            runCycles(builder, 20);
            assertThat(scannedRows(searcher)).isEqualTo(collection.backlogRows());
            assertThat(background).hasSize(1);

            background.getFirst().run();
            runCycles(builder, 20);
            assertThat(scannedRows(searcher)).isLessThan(collection.backlogRows() / 2);
        }
    }

    @Test
    void backlogNeedsNoOtherDistanceKernelThanTheGraph() {
        Set<Method> called = new HashSet<>();
        DistanceKernel recording = (DistanceKernel) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DistanceKernel.class}, (_, method, arguments) -> {
                    called.add(method);
                    return method.invoke(Kernels.distanceKernel(), arguments);
                });
        try (VectorCollection collection = open(100, 100_000);
                Searcher searcher = collection.points().newSearcher(recording)) {
            fill(collection, 0, 300);
            drain(collection);
            assertThat(scannedRows(searcher)).isZero();
            Set<Method> withoutBacklog = Set.copyOf(called);

            fill(collection, 300, 400);
            assertThat(scannedRows(searcher)).isEqualTo(100);
            assertThat(called).isEqualTo(withoutBacklog);
        }
    }

    @Test
    void searchWarmUpSkipsStoresWithoutGraphAndCanBeStopped() {
        try (VectorCollection collection = open(100, 100_000)) {
            fill(collection, 0, 300);
            assertThat(SearchWarmup.run(collection.points(), () -> true)).isTrue();
            drain(collection);

            AtomicInteger checks = new AtomicInteger();
            assertThat(SearchWarmup.run(collection.points(), () -> checks.incrementAndGet() > 3))
                    .isFalse();
        }
    }

    /** Uses a new JVM, because coverage probes and the profiles of other tests can keep compiled SIMD code allocating. */
    @Test
    void searchWarmUpEndsWhenCompiled() throws Exception {
        Process child = new ProcessBuilder(JavaCommand.of(WarmUpProcess.class.getName(), List.of("-Xmx256m")))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = child.inputReader()) {
            assertThat(output.lines()).contains("compiled=true");
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    static final class WarmUpProcess {
        private WarmUpProcess() {}

        public static void main(String[] arguments) {
            try (VectorCollection collection = VectorCollection.open(
                    config(Path.of("store").toAbsolutePath(), DIMENSION, Metric.EUCLIDEAN),
                    indexConfig(DIMENSION, 100, 100_000))) {
                fill(collection, 0, 300);
                drain(collection);
                long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
                System.out.println(
                        "compiled=" + SearchWarmup.run(collection.points(), () -> System.nanoTime() - deadlineNs > 0));
            }
        }
    }

    private static long scannedRows(Searcher searcher) {
        searcher.search(new UnsafeBuffer(new byte[DIMENSION * Float.BYTES]), 0, 10, Searcher.DEFAULT_EF);
        return searcher.scannedRows();
    }

    @Test
    void notReadyUntilGraphSearchIsWarmedUp() {
        IndexBuilder builder = new IndexBuilder();
        builder.expectSearches();
        try (VectorCollection collection = open(100, 100_000)) {
            builder.add(collection);
            fill(collection, 0, 8_000);
            runCycles(builder, 500);
            assertThat(builder.isReadyForSearches()).isFalse();
            runCycles(builder, 1_000);
            assertThat(builder.isReadyForSearches()).isTrue();
        }
    }

    @Test
    void reopenedGraphIsReadyOnceItsPagesAreLoaded() {
        try (VectorCollection collection = open(100, 100_000)) {
            fill(collection, 0, 2_000);
            drain(collection);
            collection.checkpoint(1);
        }
        IndexBuilder builder = new IndexBuilder();
        try (VectorCollection collection = open(100, 100_000)) {
            builder.add(collection);
            runCycles(builder, 200);
            assertThat(builder.isReadyForSearches())
                    .as("graph pages are still loading")
                    .isFalse();
            drain(builder);
            assertThat(builder.isReadyForSearches()).isTrue();
        }
    }

    private static void runCycles(IndexBuilder builder, int cycles) {
        for (int i = 0; i < cycles; i++) {
            builder.doWork();
        }
    }

    private VectorCollection open(int minRows, int maxUnindexedRows) {
        return VectorCollection.open(
                config(directory, DIMENSION, Metric.EUCLIDEAN), indexConfig(DIMENSION, minRows, maxUnindexedRows));
    }
}
