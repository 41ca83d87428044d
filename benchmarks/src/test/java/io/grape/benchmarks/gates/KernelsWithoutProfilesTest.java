package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.testbed.process.Subprocess;
import io.grape.vectors.graph.simd.BinaryDotProduct;
import io.grape.vectors.graph.simd.CentroidKernel;
import io.grape.vectors.graph.simd.HadamardKernel;
import io.grape.vectors.graph.simd.Int4DotProduct;
import io.grape.vectors.graph.simd.LowerBoundFilter;
import io.grape.vectors.graph.simd.NeighborCopyKernel;
import io.grape.vectors.graph.simd.QuantizationKernel;
import io.grape.vectors.graph.simd.RowDistanceKernel;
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
 * Checks that C2 removes all vector allocations without type profiles. A loop that depends on a profile allocates for
 * the lifetime of any JVM that compiled it too early.
 */
class KernelsWithoutProfilesTest {
    @Test
    void everySimdLoopCompilesToAllocationFreeCode(@TempDir Path directory) throws IOException {
        List<String> options = List.of("-XX:-UseTypeProfile");
        try (Subprocess jvm =
                Subprocess.startJava(Child.class, options, directory.resolve("log"), List.of(directory.toString()))) {
            String output = jvm.awaitExit(Duration.ofMinutes(5));

            assertThat(output.lines().toList()).anyMatch(line -> line.endsWith("allocation-free: PanamaKernel"));
        }
    }

    /** Calls each SIMD loop until it stops allocating. */
    static final class Child {
        private static final int ROWS = 8;
        private static final int BLOCKS = 2;
        private static final int DIMENSION = 100;
        private static final int CENTROIDS = 128;
        private static final int NODES = 4;
        private static final int NEIGHBORS = 32;
        private static final int GROUPS = 2 * FastScan.GROUP_MULTIPLE;
        private static final int CENTROID_DIMENSION = 4;

        private static final int TRANSFORM_LENGTH = 64;

        private static final long MEMORY_BYTES = 4096;

        private Child() {}

        public static void main(String[] arguments) {
            DistanceKernel kernel = Kernels.distanceKernel();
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
                short[] sums = new short[BLOCKS * FastScan.BLOCK_ROWS];
                awaitNoAllocation(() -> scan.scan(table, blocks, 0, GROUPS, BLOCKS, sums));
                checkScanLoops(sums);
            }
            System.out.println("allocation-free: " + kernel.getClass().getSimpleName());
        }

        private static void checkGraphLoops(Arena arena) {
            MemorySegment memory = arena.allocate(MEMORY_BYTES, DistanceKernel.ROW_ALIGNMENT_BYTES);
            long address = memory.address();
            long[] addresses = new long[NODES + 1];
            Arrays.fill(addresses, address);
            int[] sums = new int[NEIGHBORS];
            awaitNoAllocation(() -> Int4DotProduct.multiBlock(address, 2, addresses, 0, NODES, sums));
            awaitNoAllocation(() -> Int4DotProduct.singleBlock(address, addresses, 0, NODES, sums));
            awaitNoAllocation(() -> sums[0] = Int4DotProduct.ofCodes(address, address, address, 128));
            awaitNoAllocation(() -> NeighborCopyKernel.copy(memory, 0, sums, NEIGHBORS));
            int bytes = DistanceKernel.strideBytes(DIMENSION);
            float[] distances = new float[1];
            awaitNoAllocation(() -> distances[0] += RowDistanceKernel.sumByRatio(address, address, 1, bytes)
                    + RowDistanceKernel.sumByRatio(address, address, 1, bytes + DistanceKernel.ROW_ALIGNMENT_BYTES)
                    + RowDistanceKernel.dot(address, address, bytes)
                    + RowDistanceKernel.manhattan(address, address, bytes)
                    + RowDistanceKernel.squaredWithScales(address, 1, address, 1, bytes));
            float[] vector = new float[TRANSFORM_LENGTH];
            int[] codes = new int[TRANSFORM_LENGTH];
            awaitNoAllocation(() -> codes[0] =
                    QuantizationKernel.quantize(vector, QuantizationKernel.loopBound(TRANSFORM_LENGTH), 1, 1, codes));
            awaitNoAllocation(() -> {
                for (int level = 0; 1 << level < HadamardKernel.lanes(); level++) {
                    HadamardKernel.lanes(vector, 0, TRANSFORM_LENGTH, level);
                }
                HadamardKernel.butterflyAcrossVectors(vector, 0, TRANSFORM_LENGTH, TRANSFORM_LENGTH / 2);
            });
            long[] products = new long[NODES];
            awaitNoAllocation(() -> {
                products[0] = BinaryDotProduct.packBitPlane(codes, 0, 0);
                BinaryDotProduct.compute(address, DistanceKernel.ROW_ALIGNMENT_BYTES, addresses, NODES, products);
            });
        }

        private static void checkScanLoops(short[] sums) {
            float[] vector = new float[CENTROID_DIMENSION];
            float[] centroids = new float[CENTROID_DIMENSION * CENTROIDS];
            float[] scores = new float[CENTROIDS];
            float[] factors = new float[sums.length];
            int[] selected = new int[sums.length];
            awaitNoAllocation(() -> {
                CentroidKernel.score(vector, centroids, scores);
                LowerBoundFilter.select(sums, factors, factors, sums.length, 1, 1, 0, selected);
            });
        }

        private static void awaitNoAllocation(Runnable loop) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long deadlineNs = System.nanoTime() + Duration.ofSeconds(90).toNanos();
            while (System.nanoTime() - deadlineNs < 0) {
                long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < 100; i++) {
                    loop.run();
                }
                if (threads.getCurrentThreadAllocatedBytes() == allocatedBefore) {
                    return;
                }
            }
            throw new AssertionError("the loop still allocates after 90 s");
        }
    }
}
