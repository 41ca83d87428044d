package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.benchmarks.process.ChildJvm;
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
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that C2 removes all vector allocations without type profiles. A loop that depends on a profile allocates for the
 * lifetime of any JVM that compiled it too early.
 */
class KernelsWithoutProfilesTest {
    @Test
    void everySimdLoopCompilesToAllocationFreeCode(@TempDir Path directory) throws IOException {
        List<String> options = List.of("-XX:-UseTypeProfile");
        try (ChildJvm jvm =
                ChildJvm.start(Child.class, options, directory.resolve("log"), List.of(directory.toString()))) {
            jvm.await(Duration.ofMinutes(5));

            assertThat(jvm.printed()).anyMatch(line -> line.endsWith("allocation-free: PanamaKernel"));
        }
    }

    /** Calls each SIMD loop until it stops allocating. */
    static final class Child {
        private static final int ROWS = 8;
        private static final int BLOCKS = 2;
        private static final int DIMENSION = 100;
        private static final int CENTRES = 128;
        private static final int NODES = 4;
        private static final int LINKS = 32;
        private static final int GROUPS = 2 * FastScan.GROUP_MULTIPLE;
        private static final int CENTRE_DIMENSION = 4;

        private static final int POWER = 64;

        private static final long MEMORY_BYTES = 4096;

        private Child() {}

        public static void main(String[] arguments) {
            DistanceKernel kernel = Kernels.chosen();
            int stride = DistanceKernel.strideBytes(DIMENSION);
            try (Arena arena = Arena.ofShared();
                    MappedFile rows = MappedFile.create(Path.of(arguments[0], "rows"), (long) ROWS * stride)) {
                rows.zeroFill(0, rows.bytes());
                MemorySegment query = arena.allocate(stride, DistanceKernel.ROW_ALIGNMENT_BYTES);
                float[] scores = new float[ROWS];
                awaitNoAllocation(() -> kernel.squaredDistance(query, rows.memory(), 0, stride, ROWS, scores));
                awaitNoAllocation(() -> kernel.dot(query, rows.memory(), 0, stride, ROWS, scores));
                awaitNoAllocation(() -> scores[0] += kernel.dot(query, rows.memory(), 0, stride)
                        + kernel.squaredDistance(query, rows.memory(), 0, stride));
                checkGraphLoops(arena);

                FastScan scan = Kernels.fastScan();
                MemorySegment table = arena.allocate((long) GROUPS * FastScan.GROUP_BYTES, 64);
                MemorySegment blocks = Arena.ofAuto().allocate((long) BLOCKS * GROUPS * FastScan.GROUP_BYTES, 64);
                short[] sums = new short[BLOCKS * FastScan.ROWS];
                awaitNoAllocation(() -> scan.scan(table, blocks, 0, GROUPS, BLOCKS, sums));
                checkScanLoops(sums);
            }
            System.out.println("allocation-free: " + kernel.getClass().getSimpleName());
        }

        private static void checkGraphLoops(Arena arena) {
            MemorySegment memory = arena.allocate(MEMORY_BYTES, DistanceKernel.ROW_ALIGNMENT_BYTES);
            long at = memory.address();
            long[] addresses = new long[NODES + 1];
            Arrays.fill(addresses, at);
            int[] sums = new int[LINKS];
            awaitNoAllocation(() -> CodeSums.ofLong(at, 2, addresses, 0, NODES, sums));
            awaitNoAllocation(() -> CodeSums.ofShort(at, addresses, 0, NODES, sums));
            awaitNoAllocation(() -> LinkLoads.copy(memory, 0, sums, LINKS));
            int bytes = DistanceKernel.strideBytes(DIMENSION);
            float[] distances = new float[1];
            awaitNoAllocation(() -> distances[0] += RowDistances.byRatio(at, at, 1, bytes)
                    + RowDistances.byRatio(at, at, 1, bytes + DistanceKernel.ROW_ALIGNMENT_BYTES)
                    + RowDistances.scaled(at, 1, at, 1, bytes));
            float[] vector = new float[POWER];
            int[] levels = new int[POWER];
            awaitNoAllocation(() -> levels[0] = LevelRounding.round(vector, LevelRounding.bound(POWER), 1, 1, levels));
            awaitNoAllocation(() -> {
                for (int level = 0; 1 << level < Transforms.lanes(); level++) {
                    Transforms.lanes(vector, 0, POWER, level);
                }
                Transforms.vectors(vector, 0, POWER, POWER / 2);
            });
            long[] products = new long[NODES];
            awaitNoAllocation(() -> {
                products[0] = SignSums.bits(levels, 0, 0);
                SignSums.products(at, DistanceKernel.ROW_ALIGNMENT_BYTES, addresses, NODES, products);
            });
        }

        private static void checkScanLoops(short[] sums) {
            float[] vector = new float[CENTRE_DIMENSION];
            float[] components = new float[CENTRE_DIMENSION * CENTRES];
            float[] known = new float[CENTRES];
            float[] numbers = new float[sums.length];
            int[] picked = new int[sums.length];
            awaitNoAllocation(() -> {
                CentreScores.score(vector, components, known, known);
                SignBounds.pick(sums, numbers, numbers, sums.length, 1, 1, 0, picked);
            });
        }

        private static void awaitNoAllocation(Runnable loop) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long deadlineNs = System.nanoTime() + Duration.ofSeconds(90).toNanos();
            while (System.nanoTime() - deadlineNs < 0) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < 100; i++) {
                    loop.run();
                }
                if (threads.getCurrentThreadAllocatedBytes() == before) {
                    return;
                }
            }
            throw new AssertionError("the loop still allocates after 90 s");
        }
    }
}
