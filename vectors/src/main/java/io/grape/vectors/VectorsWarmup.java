package io.grape.vectors;

import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.id.IdMap;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the one-time initialization that would otherwise delay the first search and the first store: JIT
 * compilation of the kernels and loading of Chronicle Map.
 *
 * <p>A node runs it on a dedicated thread during startup, so that creating a collection does not stall the apply
 * thread.
 */
public final class VectorsWarmup implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(VectorsWarmup.class);
    private static final long BUDGET_BYTES = 64L << 20;
    private static final int SEGMENT_ROWS = 1024;
    private static final long EXTENT_BYTES = 1 << 20;
    private static final int POINTS = 64;
    private static final int DIMENSION = 100;
    private static final int K = 10;
    private static final long MAX_DURATION_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_SEARCH_DURATION_NS = TimeUnit.SECONDS.toNanos(10);
    private static final String PREFIX = "warm-up-";

    private static final AtomicBoolean KERNELS_WARMED = new AtomicBoolean();

    private final Path parent;

    /**
     * Creates a warm-up task.
     *
     * @param parent existing directory on the data disk, in which a temporary subdirectory is created
     */
    public VectorsWarmup(Path parent) {
        this.parent = parent;
    }

    /** Deletes temporary directories left by processes killed during warm-up. Call before starting a warm-up. */
    public static void removeLeftovers(Path parent) throws IOException {
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path directory : leftovers) {
                IoUtil.delete(directory.toFile(), false);
            }
        }
    }

    /** Configures Chronicle Map. Call it before the first store is opened. */
    public static void initialize() {
        IdMap.registerShutdownHook();
    }

    /**
     * Indexes and searches a small temporary store, so that the JIT starts compiling the SIMD kernels before requests
     * need them. Runs once per process, for at most two seconds.
     *
     * @param withGraphs false to run exact searches only
     * @param isStopped ends the warm-up early
     */
    public void warmUpKernels(boolean withGraphs, BooleanSupplier isStopped) {
        if (Kernels.isSimdEnabled() && KERNELS_WARMED.compareAndSet(false, true)) {
            long deadlineNs = System.nanoTime() + MAX_DURATION_NS;
            BooleanSupplier shouldStop = () -> isStopped.getAsBoolean() || System.nanoTime() - deadlineNs > 0;
            withTempDirectory(directory -> indexAndSearch(config(directory), withGraphs, shouldStop));
        }
        LOGGER.info("Kernel warm-up finished");
    }

    /**
     * Searches the graphs of open stores until the search code is compiled, for at most ten seconds. Only the first call
     * of this method or {@link #warmUpKernels} in a process has an effect.
     *
     * @param isStopped ends the warm-up early
     */
    public static void warmUpSearches(List<PointStore> stores, BooleanSupplier isStopped) {
        if (!Kernels.isSimdEnabled() || !KERNELS_WARMED.compareAndSet(false, true)) {
            return;
        }
        long startNs = System.nanoTime();
        BooleanSupplier shouldStop =
                () -> isStopped.getAsBoolean() || System.nanoTime() - startNs > MAX_SEARCH_DURATION_NS;
        boolean compiled = true;
        for (PointStore store : stores) {
            try {
                compiled = compiled && SearchWarmup.run(store, shouldStop);
            } catch (VectorsException e) {
                // Log replay may drop the store, and checkpoint verification handles corruption.
                LOGGER.info("Search warm-up skipped: directory={} reason=\"{}\"", store.directory(), e.getMessage());
            }
        }
        LOGGER.info(
                "Search warm-up finished: compiled={} elapsedMs={}",
                compiled,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
    }

    private static void indexAndSearch(PointStoreConfig config, boolean withGraphs, BooleanSupplier shouldStop) {
        SplittableRandom random = new SplittableRandom(1);
        UnsafeBuffer vector = new UnsafeBuffer(new byte[DIMENSION * Float.BYTES]);
        try (PointStore store = PointStore.open(config);
                GraphIndexer indexer = store.newIndexer(GraphConfig.of(DIMENSION));
                Searcher searcher = store.newSearcher()) {
            for (int id = 0; id < SEGMENT_ROWS && !shouldStop.getAsBoolean(); id++) {
                for (int i = 0; i < DIMENSION; i++) {
                    vector.putFloat(i * Float.BYTES, random.nextFloat(-1, 1), ByteOrder.LITTLE_ENDIAN);
                }
                store.upsert(0, id, id, vector, 0, vector, 0, 0);
                if (withGraphs) {
                    indexer.buildWork(2);
                }
                searcher.search(vector, 0, K, Searcher.DEFAULT_EF);
            }
        }
    }

    /** Creates, fills, searches, closes and reopens a small store, and removes it. */
    @Override
    public void run() {
        withTempDirectory(directory -> exercise(config(directory)));
        LOGGER.info("Store warm-up finished");
    }

    private void withTempDirectory(Consumer<Path> action) {
        try {
            Path directory = Files.createTempDirectory(parent, PREFIX);
            try {
                action.accept(directory);
            } finally {
                IoUtil.delete(directory.toFile(), false);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static PointStoreConfig config(Path directory) {
        return new PointStoreConfig(
                directory,
                List.of(Column.dense(0, DIMENSION, Metric.COSINE)),
                SEGMENT_ROWS,
                EXTENT_BYTES,
                BUDGET_BYTES,
                SEGMENT_ROWS,
                path -> Files.getFileStore(path).getUsableSpace());
    }

    private static void exercise(PointStoreConfig config) {
        UnsafeBuffer vector = new UnsafeBuffer(new byte[DIMENSION * Float.BYTES]);
        vector.putFloat(0, 1, ByteOrder.LITTLE_ENDIAN);
        for (int round = 0; round < 2; round++) {
            try (PointStore store = PointStore.open(config);
                    Searcher searcher = store.newSearcher();
                    PointReader reader = store.newReader()) {
                for (int i = 0; i < POINTS; i++) {
                    store.upsert(0, i, i, vector, 0, vector, 0, i % 2);
                    reader.get(0, i);
                }
                store.remove(0, 0);
                searcher.search(vector, 0, POINTS);
                store.checkpoint(POINTS);
            }
        }
    }
}
