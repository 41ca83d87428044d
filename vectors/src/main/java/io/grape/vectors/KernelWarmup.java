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

/**
 * Has the kernels compiled before the first search needs them.
 *
 * <p>Interpreted, an operation of the Vector API makes objects and takes a hundred times as long: a first search over a
 * million rows would spend more than a second on that. The warm-up costs the same whatever the node holds. Rows lie in a
 * mapped file here as they do in a store, since the compiler looks at the kind of memory.
 */
final class KernelWarmup {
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

    private final CompilerWait compiler;
    private final boolean withGraphs;

    /** @param withGraphs false for what exact searches need, and no more */
    KernelWarmup(CompilerWait compiler, boolean withGraphs) {
        this.withGraphs = withGraphs;
        this.compiler = compiler;
    }

    /** Scores rows of a file in an existing directory until the kernels are compiled, and removes the file. */
    void run(Path directory) {
        DistanceKernel kernel = Kernels.chosen();
        int stride = DistanceKernel.strideBytes(DIMENSION);
        Path file = directory.resolve("rows");
        try (Arena arena = Arena.ofShared();
                MappedFile rows = MappedFile.create(file, (long) ROWS * stride)) {
            rows.zeroFill(0, rows.bytes());
            MemorySegment query = arena.allocate(stride, DistanceKernel.ROW_ALIGNMENT_BYTES);
            float[] scores = new float[ROWS];
            compiler.untilCompiled(() -> kernel.squaredDistance(query, rows.memory(), 0, stride, ROWS, scores));
            compiler.untilCompiled(() -> kernel.dot(query, rows.memory(), 0, stride, ROWS, scores));
            // The sums are kept, so that none of it is left out.
            compiler.untilCompiled(() -> scores[0] += kernel.dot(query, rows.memory(), 0, stride)
                    + kernel.squaredDistance(query, rows.memory(), 0, stride));
            Kernels.distancesWarmedUp();
            if (withGraphs) {
                warmUpIndex(arena);
            }
        } finally {
            delete(file);
        }
    }

    private void warmUpIndex(Arena arena) {
        if (Kernels.willUseVectors()) {
            warmUpGraph(arena);
        }
        FastScan scan = Kernels.fastScan();
        MemorySegment table = arena.allocate((long) GROUPS * FastScan.GROUP_BYTES, 64);
        // Codes of a tail do not lie in files.
        MemorySegment blocks = Arena.ofAuto().allocate((long) BLOCKS * GROUPS * FastScan.GROUP_BYTES, 64);
        short[] sums = new short[BLOCKS * FastScan.ROWS];
        compiler.untilCompiled(() -> scan.scan(table, blocks, 0, GROUPS, BLOCKS, sums));
        if (Kernels.willUseVectors()) {
            warmUpTail(sums);
        }
    }

    /** What a search of a graph and a link need: until all of it is compiled, they have plain loops. */
    private void warmUpGraph(Arena arena) {
        MemorySegment memory = arena.allocate(MEMORY_BYTES, DistanceKernel.ROW_ALIGNMENT_BYTES);
        long at = memory.address();
        long[] addresses = new long[NODES + 1];
        Arrays.fill(addresses, at);
        int[] sums = new int[LINKS];
        compiler.untilCompiled(() -> CodeSums.ofLong(at, 2, addresses, 0, NODES, sums));
        compiler.untilCompiled(() -> CodeSums.ofShort(at, addresses, 0, NODES, sums));
        compiler.untilCompiled(() -> LinkLoads.copy(memory, 0, sums, LINKS));
        int bytes = DistanceKernel.strideBytes(DIMENSION);
        float[] distances = new float[1];
        // An odd number of vectors and an even one: what is compiled without a branch is thrown away when it is taken.
        compiler.untilCompiled(() -> distances[0] += RowDistances.byRatio(at, at, 1, bytes)
                + RowDistances.byRatio(at, at, 1, bytes + DistanceKernel.ROW_ALIGNMENT_BYTES)
                + RowDistances.scaled(at, 1, at, 1, bytes));
        float[] vector = new float[POWER];
        int[] levels = new int[POWER];
        compiler.untilCompiled(() -> levels[0] = LevelRounding.round(vector, LevelRounding.bound(POWER), 1, 1, levels));
        compiler.untilCompiled(() -> {
            for (int level = 0; 1 << level < Transforms.lanes(); level++) {
                Transforms.lanes(vector, 0, POWER, level);
            }
            Transforms.vectors(vector, 0, POWER, POWER / 2);
        });
        long[] products = new long[NODES];
        compiler.untilCompiled(() -> {
            products[0] = SignSums.bits(levels, 0, 0);
            SignSums.products(at, DistanceKernel.ROW_ALIGNMENT_BYTES, addresses, NODES, products);
        });
    }

    /** What finds near rows among those that wait to be linked. */
    private void warmUpTail(short[] sums) {
        float[] vector = new float[CENTRE_DIMENSION];
        float[] components = new float[CENTRE_DIMENSION * CENTRES];
        float[] known = new float[CENTRES];
        float[] numbers = new float[sums.length];
        int[] picked = new int[sums.length];
        compiler.untilCompiled(() -> {
            CentreScores.score(vector, components, known, known);
            SignBounds.pick(sums, numbers, numbers, sums.length, 1, 1, 0, picked);
        });
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
