package io.grape.vectors.unindexed;

import io.grape.vectors.graph.simd.CentroidKernel;
import io.grape.vectors.graph.simd.LowerBoundFilter;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.JitWarmup;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the kernels of {@link UnindexedScanner} compiled in the background. Nothing else uses them, so the first searches
 * of a quantized backlog would otherwise run them uncompiled, for seconds. Thread-safe.
 */
public final class ScanWarmup {
    private static final Logger LOGGER = LoggerFactory.getLogger(ScanWarmup.class);
    private static final long MAX_DURATION_NS = TimeUnit.MINUTES.toNanos(1);
    /** Leaves the processor to searches and to the compiler. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int BLOCKS = 2;
    private static final int ROWS = BLOCKS * FastScan.BLOCK_ROWS;
    private static final int GROUPS = 2 * FastScan.GROUP_MULTIPLE;
    private static final int CENTROID_DIMENSION = 8;

    private final Executor executor;
    private final BooleanSupplier isStopped;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean finished;

    /**
     * @param executor runs the warm-up, which takes at most a minute
     * @param isStopped ends the warm-up early
     */
    public ScanWarmup(Executor executor, BooleanSupplier isStopped) {
        this.executor = executor;
        this.isStopped = isStopped;
    }

    /** Returns whether the warm-up has finished. The first call starts it. Requires SIMD. */
    public boolean poll() {
        if (!finished && started.compareAndSet(false, true)) {
            executor.execute(this::run);
        }
        return finished;
    }

    private void run() {
        long startNs = System.nanoTime();
        // The arenas are of the same kinds as in a search, because compiled code is specialized for them.
        try (Arena arena = Arena.ofShared()) {
            MemorySegment table = arena.allocate((long) GROUPS * FastScan.GROUP_BYTES);
            UnindexedCodes.Chunk chunk = new UnindexedCodes.Chunk(GROUPS * FastScan.GROUP_BYTES);
            FastScan kernel = Kernels.fastScan();
            short[] sums = new short[ROWS];
            int[] selected = new int[ROWS];
            float[] query = new float[CENTROID_DIMENSION];
            float[] centroids = new float[CENTROID_DIMENSION * Centroids.COUNT];
            float[] scores = new float[Centroids.COUNT];
            for (int row = 0; row < ROWS; row++) {
                chunk.offsets[row] = row;
            }
            boolean compiled = JitWarmup.repeatUntilCompiled(
                    () -> {
                        CentroidKernel.score(query, centroids, scores);
                        kernel.scan(table, chunk.blocks, 0, GROUPS, BLOCKS, sums);
                        LowerBoundFilter.select(sums, chunk.offsets, chunk.factors, ROWS, 1, 0, ROWS / 4f, selected);
                        LockSupport.parkNanos(PAUSE_NS);
                    },
                    () -> isStopped.getAsBoolean() || System.nanoTime() - startNs > MAX_DURATION_NS);
            LOGGER.info(
                    "Backlog scan warm-up finished: compiled={} elapsedMs={}",
                    compiled,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        } finally {
            finished = true;
        }
    }
}
