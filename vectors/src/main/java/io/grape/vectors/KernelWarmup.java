package io.grape.vectors;

import io.grape.vectors.graph.simd.CentreScores;
import io.grape.vectors.graph.simd.CodeSums;
import io.grape.vectors.graph.simd.LevelRounding;
import io.grape.vectors.graph.simd.LinkLoads;
import io.grape.vectors.graph.simd.RowDistances;
import io.grape.vectors.graph.simd.SignBounds;
import io.grape.vectors.graph.simd.SignSums;
import io.grape.vectors.graph.simd.Transforms;
import io.grape.vectors.kernel.DistanceKernel;
import io.grape.vectors.kernel.FastScan;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.segment.MappedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Has the kernels compiled before the first search needs them.
 *
 * <p>Interpreted, an operation of the Vector API makes objects and takes a hundred times as long: a first search over a
 * million rows would spend more than a second on that. The warm-up costs the same whatever the node holds. Rows lie in a
 * mapped file here as they do in a store, since the compiler looks at the kind of memory.
 */
final class KernelWarmup {
    /** Enough for the compiler to have come to an end: what is compiled runs through the rest in milliseconds. */
    private static final int CALLS = 10_000;

    /** What is compiled takes a microsecond or two. */
    private static final long COMPILED_NS = 20_000;

    /** Between two pauses, or one call if that takes longer: the first ones take milliseconds each. */
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Then the compiler is not going to come. */
    private static final int MOST_PAUSES = 1_000;

    // Enough for a few turns of each loop at every width, and no more: the compiler comes after so many calls, however
    // long they are.
    private static final int ROWS = 8;
    private static final int BLOCKS = 2;
    private static final int DIMENSION = 100;
    private static final int CENTRES = 128;
    private static final int NODES = 4;
    private static final int LINKS = 32;
    private static final int GROUPS = 2 * FastScan.GROUP_MULTIPLE;
    private static final int CENTRE_DIMENSION = 4;

    /** Components that a rotation mixes, of the usual dimensions. */
    private static final int POWER = 64;

    private static final long MEMORY_BYTES = 4096;

    private KernelWarmup() {}

    /** Scores rows of a file in an existing directory until the kernels are compiled, and removes the file. */
    static void run(Path directory) {
        DistanceKernel kernel = Kernels.chosen();
        int stride = DistanceKernel.strideBytes(DIMENSION);
        Path file = directory.resolve("rows");
        try (Arena arena = Arena.ofShared();
                MappedFile rows = MappedFile.create(file, (long) ROWS * stride)) {
            rows.zeroFill(0, rows.bytes());
            MemorySegment query = arena.allocate(stride, DistanceKernel.ROW_ALIGNMENT_BYTES);
            float[] scores = new float[ROWS];
            untilCompiled(() -> kernel.squaredDistance(query, rows.memory(), 0, stride, ROWS, scores));
            untilCompiled(() -> kernel.dot(query, rows.memory(), 0, stride, ROWS, scores));
            // The sums are kept, so that none of it is left out.
            untilCompiled(() -> scores[0] += kernel.dot(query, rows.memory(), 0, stride)
                    + kernel.squaredDistance(query, rows.memory(), 0, stride));
            Kernels.distancesWarmedUp();
            if (Kernels.willUseVectors()) {
                warmUpGraph(arena);
            }
            FastScan scan = Kernels.fastScan();
            MemorySegment table = arena.allocate((long) GROUPS * FastScan.GROUP_BYTES, 64);
            // Codes of a tail do not lie in files.
            MemorySegment blocks = Arena.ofAuto().allocate((long) BLOCKS * GROUPS * FastScan.GROUP_BYTES, 64);
            short[] sums = new short[BLOCKS * FastScan.ROWS];
            untilCompiled(() -> scan.scan(table, blocks, 0, GROUPS, BLOCKS, sums));
            if (Kernels.willUseVectors()) {
                warmUpTail(sums);
            }
        } finally {
            delete(file);
        }
    }

    /** What a search of a graph and a link need: until all of it is compiled, they have plain loops. */
    private static void warmUpGraph(Arena arena) {
        MemorySegment memory = arena.allocate(MEMORY_BYTES, DistanceKernel.ROW_ALIGNMENT_BYTES);
        long at = memory.address();
        long[] addresses = new long[NODES + 1];
        Arrays.fill(addresses, at);
        int[] sums = new int[LINKS];
        untilCompiled(() -> CodeSums.ofLong(at, 2, addresses, 0, NODES, sums));
        untilCompiled(() -> CodeSums.ofShort(at, addresses, 0, NODES, sums));
        untilCompiled(() -> LinkLoads.copy(memory, 0, sums, LINKS));
        int bytes = DistanceKernel.strideBytes(DIMENSION);
        float[] distances = new float[1];
        untilCompiled(() ->
                distances[0] += RowDistances.byRatio(at, at, 1, bytes) + RowDistances.scaled(at, 1, at, 1, bytes));
        float[] vector = new float[POWER];
        int[] levels = new int[POWER];
        untilCompiled(() -> levels[0] = LevelRounding.round(vector, LevelRounding.bound(POWER), 1, 1, levels));
        untilCompiled(() -> {
            for (int level = 0; 1 << level < Transforms.lanes(); level++) {
                Transforms.lanes(vector, 0, POWER, level);
            }
            Transforms.vectors(vector, 0, POWER, POWER / 2);
        });
        long[] products = new long[NODES];
        untilCompiled(() -> {
            products[0] = SignSums.bits(levels, 0, 0);
            SignSums.products(at, DistanceKernel.ROW_ALIGNMENT_BYTES, addresses, NODES, products);
        });
    }

    /** What finds near rows among those that wait to be linked. */
    private static void warmUpTail(short[] sums) {
        float[] vector = new float[CENTRE_DIMENSION];
        float[] components = new float[CENTRE_DIMENSION * CENTRES];
        float[] known = new float[CENTRES];
        float[] numbers = new float[sums.length];
        int[] picked = new int[sums.length];
        untilCompiled(() -> {
            CentreScores.score(vector, components, known, known);
            SignBounds.pick(sums, numbers, numbers, sums.length, 1, 1, 0, picked);
        });
    }

    /**
     * Calls again and again, and waits two thirds of the time where the compiler is behind: until it has come to an end a call takes a hundred
     * times as long, and more calls would only keep it from its work.
     */
    private static void untilCompiled(Runnable call) {
        int pauses = 0;
        int calls = 0;
        while (calls < CALLS) {
            long beganNs = System.nanoTime();
            int before = calls;
            long takenNs;
            do {
                call.run();
                calls++;
                takenNs = System.nanoTime() - beganNs;
            } while (takenNs < TURN_NS && calls < CALLS);
            boolean isSlow = takenNs > (calls - before) * COMPILED_NS;
            if (isSlow && pauses < MOST_PAUSES) {
                LockSupport.parkNanos(2 * takenNs);
                pauses++;
            }
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
