package io.grape.vectors.kernel;

import com.sun.management.ThreadMXBean;
import io.grape.platform.CpuAffinity;
import java.lang.foreign.Arena;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls each SIMD kernel on a background thread, and selects it once it is compiled. The Vector API allocates its
 * vectors unless C2 has mapped every operation to instructions, so the end of allocation shows both that the kernel is
 * compiled and that the CPU supports it. Runs once per process, starting when this class is initialized.
 */
final class KernelProbe {
    private static final Logger LOGGER = LoggerFactory.getLogger(KernelProbe.class);

    /** Calls per kernel and round. C2 omits branches that were never taken, so together they must take all of them. */
    private static final int SHAPES = 12;

    /** About five minutes, because C2 can have a long queue on a busy machine. */
    private static final int MAX_ROUNDS = 15_000;

    private static final long PAUSE_STEP_NS = TimeUnit.MICROSECONDS.toNanos(20);

    /** HotSpot drops a method from its compilation queue if it is not called for 50 ms. */
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int VECTOR_BYTES = SimdSupport.VECTOR_BYTES;
    private static final int INPUT_BYTES = 1 << 15;

    /** Completes with whether every kernel uses SIMD, apart from those of {@link Tiles}. */
    static final CompletableFuture<Boolean> RESULT = start(KernelProbe::candidates);

    /** The kernels of {@link CodeTiles} have their own probe, because most processes never use them. */
    static final class Tiles {
        static final CompletableFuture<Boolean> RESULT = start(KernelProbe::tileCandidates);

        private Tiles() {}
    }

    private KernelProbe() {}

    /** Calls a kernel with one of {@link #SHAPES} small inputs. */
    private interface Exercise {
        void run(MethodHandle implementation, int shape) throws Throwable;
    }

    private record Candidate(Kernel kernel, MethodHandle simd, Exercise exercise) {
        Candidate(Kernel kernel, Exercise exercise) {
            this(kernel, kernel.findIn(SimdKernels.class), exercise);
        }

        boolean selectIfCompiled(ThreadMXBean threads) {
            // Negative while allocation accounting is disabled.
            long allocatedBytes = threads.getCurrentThreadAllocatedBytes();
            try {
                for (int shape = 0; shape < SHAPES; shape++) {
                    exercise.run(simd, shape);
                }
            } catch (Throwable e) {
                throw Kernels.unchecked(e);
            }
            if (allocatedBytes < 0 || threads.getCurrentThreadAllocatedBytes() != allocatedBytes) {
                return false;
            }
            kernel.select(simd);
            return true;
        }
    }

    private static CompletableFuture<Boolean> start(LongFunction<List<Candidate>> candidates) {
        return CompletableFuture.supplyAsync(
                () -> run(candidates),
                task -> CpuAffinity.unboundThreads("grape-kernels")
                        .newThread(task)
                        .start());
    }

    private static boolean run(LongFunction<List<Candidate>> candidates) {
        if (SimdSupport.UNSUPPORTED_REASON != null) {
            LOGGER.warn("Using scalar kernels: {}", SimdSupport.UNSUPPORTED_REASON);
            return false;
        }
        LOGGER.info(
                "Using SIMD kernels once they are compiled: bits={} fma={}",
                VECTOR_BYTES * Byte.SIZE,
                SimdSupport.HAS_FMA);
        long startNs = System.nanoTime();
        try (Arena arena = Arena.ofConfined()) {
            List<Kernel> scalar = probe(
                    candidates.apply(arena.allocate(INPUT_BYTES, VECTOR_BYTES).address()));
            LOGGER.info(
                    "Kernel probe finished: scalar={} elapsedMs={}",
                    scalar,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
            return scalar.isEmpty();
        } catch (RuntimeException | LinkageError e) {
            LOGGER.warn("Using scalar kernels: the probe failed", e);
            throw e;
        }
    }

    /** Returns the kernels that keep their array loops. */
    private static List<Kernel> probe(List<Candidate> candidates) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<Candidate> pending = new ArrayList<>(candidates);
        pending.removeIf(candidate -> !candidate.kernel().isSupported());
        for (int round = 0; round < MAX_ROUNDS && !pending.isEmpty(); round++) {
            pending.removeIf(candidate -> candidate.selectIfCompiled(threads));
            // Early rounds reach the compilation thresholds. Later ones only wait for the compiler.
            LockSupport.parkNanos(Math.min(MAX_PAUSE_NS, round * PAUSE_STEP_NS));
        }
        return candidates.stream()
                .filter(candidate -> !candidate.kernel().selected().equals(candidate.simd()))
                .map(Candidate::kernel)
                .toList();
    }

    /** No kernel branches on the values that it reads, so all inputs are zero. */
    private static List<Candidate> candidates(long zeros) {
        long[] codes = new long[SHAPES];
        Arrays.fill(codes, zeros);
        int[] ints = new int[SHAPES];
        float[] floats = new float[INPUT_BYTES / Float.BYTES];
        float[][] maxima = {new float[VECTOR_BYTES / Float.BYTES], new float[2 * VECTOR_BYTES / Float.BYTES]};
        int[][] weightEnds = {{4, 12, 12}, {0, 4, 8, 8, 8, 12}};
        long[][] counts = {new long[Byte.SIZE * SliceScan.WORDS], new long[2 * Byte.SIZE * SliceScan.WORDS]};
        char[] slices = new char[SHAPES];
        long[] words = new long[SliceScan.WORDS];
        long[] lanes = Kernels.newChecksumLanes();
        return List.of(
                new Candidate(Kernel.INT4_QUERY, (simd, shape) -> {
                    simd.invokeExact(zeros, bytes(shape), codes, 0, shape % 4, ints);
                }),
                new Candidate(Kernel.ROW, (simd, shape) -> {
                    float _ = (float) simd.invokeExact(shape % 3, zeros, 1f, zeros, 1f, bytes(shape));
                }),
                new Candidate(Kernel.FOUR_ROWS, (simd, shape) -> {
                    simd.invokeExact(shape % 2 == 0, zeros, zeros, bytes(shape), shape % 3, floats);
                }),
                new Candidate(Kernel.INT4_WEIGHTS, (simd, shape) -> {
                    int _ = (int) simd.invokeExact(zeros, zeros, bytes(shape), zeros);
                }),
                new Candidate(Kernel.BIT_PLANES, (simd, shape) -> {
                    simd.invokeExact(zeros, bytes(shape), codes, shape % 4, ints);
                }),
                new Candidate(Kernel.HADAMARD, (simd, shape) -> {
                    simd.invokeExact(floats, shape, (VECTOR_BYTES / Float.BYTES) << (shape % 3));
                }),
                new Candidate(Kernel.FAST_SCAN, (simd, shape) -> {
                    int _ = (int) simd.invokeExact(zeros, zeros, FastScan.CODE_ALIGNMENT * (1 + shape), 1f, 1f, 1f);
                }),
                new Candidate(Kernel.COUNT_SLICES, (simd, shape) -> {
                    simd.invokeExact(zeros, slices, weightEnds[shape % 2], counts[shape % 2]);
                }),
                new Candidate(Kernel.COMPARE_COUNTS, (simd, shape) -> {
                    simd.invokeExact(counts[shape % 2], zeros, 1f, 1f, 1f, words);
                }),
                new Candidate(Kernel.MAX_SIM, (simd, shape) -> {
                    simd.invokeExact(shape % 3, zeros, zeros, 1 + shape / 3 * 5, 1 + shape % 4, maxima[shape % 2]);
                }),
                new Candidate(Kernel.MAX_SIGNS, (simd, shape) -> {
                    simd.invokeExact(zeros, zeros, TokenScan.CHUNK_BYTES * (1 + shape % 2), 1 + shape / 2, 1f, floats);
                }),
                new Candidate(Kernel.MAX_CENTROIDS, (simd, shape) -> {
                    int _ = (int) simd.invokeExact(zeros, zeros, 1 + shape);
                }),
                new Candidate(Kernel.GRID_SUMS, (simd, shape) -> {
                    long _ = (long) simd.invokeExact(floats, 0, shape % 3 * VECTOR_BYTES / Float.BYTES, 1f, 1f);
                }),
                new Candidate(Kernel.FLETCHER, (simd, shape) -> {
                    simd.invokeExact(zeros, bytes(shape), lanes);
                }));
    }

    private static List<Candidate> tileCandidates(long zeros) {
        long output = zeros + INPUT_BYTES / 2;
        int[] ints = new int[CodeTiles.MAX_RESULTS * CodeTiles.QUERIES];
        int[] results = ints.clone();
        float[] floats = new float[CodeTiles.MAX_TARGETS];
        float[] sums = new float[CodeTiles.TILE_TARGETS * CodeTiles.QUERIES / 2];
        return List.of(
                new Candidate(Kernel.UNPACK_LEVELS, (simd, shape) -> {
                    simd.invokeExact(ints, bytes(shape) / Float.BYTES, shape, 1f, output);
                }),
                new Candidate(Kernel.MULTIPLY_TILE, (simd, shape) -> {
                    simd.invokeExact(zeros, zeros, 1 + shape % 3, sums);
                }),
                new Candidate(Kernel.KEEP_NEAREST, (simd, shape) -> {
                    simd.invokeExact(sums, floats, ints, floats, shape, 1 + shape % 3, results);
                }));
    }

    /** Returns the size of one, two or three SIMD vectors. */
    private static int bytes(int shape) {
        return (1 + shape / 4) * VECTOR_BYTES;
    }
}
