package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.AddressSpace;
import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.kernel.ForcedKernels;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.segment.DiskBudget;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** Checks that the scalar fallbacks give bit-identical results to the SIMD loops. */
class ScalarFallbackProperty {
    private static final int NODES = 32;

    @SeededTest(cases = 40)
    void scalarRotationMatchesSimd(@Range(min = 1, max = 300) int quarterDimension, long seed) {
        Rotation rotation = new Rotation(4 * quarterDimension, seed);
        float[] vector = gaussian(new Random(seed), 4 * quarterDimension);
        ForcedKernels.identical(() -> {
            float[] copy = vector.clone();
            rotation.apply(copy);
            return copy;
        });
    }

    /** Covers both code layouts: binary codes are present only above 112 dimensions. */
    @SeededTest(cases = 40)
    void scalarEstimatesAndBoundsMatchSimd(@Range(min = 1, max = 1200) int dimension, long seed) throws IOException {
        NodeLayout layout = new NodeLayout(dimension, 64);
        Random random = new Random(seed);
        float[] query = gaussian(random, layout.paddedDimension());
        Path directory = Files.createTempDirectory("codes");
        try (NodeFiles nodes = new NodeFiles(
                        directory, layout, 1, new DiskBudget(1L << 30, path -> Long.MAX_VALUE), GraphMemory.LISTS);
                Arena arena = Arena.ofConfined()) {
            nodes.allocate(0, 0);
            MemorySegment memory = nodes.mappingsAcquire()[0];
            int[] nodeIds = new int[NODES];
            for (int node = 0; node < NODES; node++) {
                nodeIds[node] = node;
                RaBitQEncoder.encode(
                        gaussian(random, layout.paddedDimension()), 0, memory, nodes.codeOffset(node), layout);
            }
            ForcedKernels.identical(() -> estimates(nodes, arena, nodeIds, query));
        } finally {
            Files.delete(directory.resolve("graph-0"));
            Files.delete(directory);
        }
    }

    @SeededTest(cases = 40)
    void scalarRowDistancesMatchSimd(@Range(min = 1, max = 40) int cacheLines, long seed) {
        Random random = new Random(seed);
        int bytes = 64 * cacheLines;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment rows = arena.allocate(2L * bytes, 64);
            for (int i = 0; i < 2 * bytes / Float.BYTES; i++) {
                rows.setAtIndex(ValueLayout.JAVA_FLOAT, i, (float) random.nextGaussian());
            }
            long a = rows.address() - AddressSpace.ALL.address();
            for (float scale : new float[] {1, 0.5f, 1e-15f}) {
                float distance = ForcedKernels.identical(() -> Kernels.squaredDistance(a, scale, a + bytes, 1, bytes));
                assertThat(Kernels.squaredDistance(a + bytes, 1, a, scale, bytes))
                        .isEqualTo(distance);
                assertThat(Kernels.squaredDistance(a, scale, a, scale, bytes)).isZero();
            }
        }
    }

    private static float[] estimates(NodeFiles nodes, Arena arena, int[] nodeIds, float[] query) {
        QuantizedScorer scorer = new QuantizedScorer(nodes, arena, false);
        scorer.prepare(query);
        float[] results = new float[2 * NODES + 2];
        int scoredCount = scorer.score(nodeIds.clone(), NODES, Float.POSITIVE_INFINITY, results);
        float[] retainedEstimates = new float[NODES + 1];
        int retainedCount = scorer.score(nodeIds.clone(), NODES - 1, results[0], retainedEstimates);
        System.arraycopy(retainedEstimates, 0, results, scoredCount, retainedCount);
        results[2 * NODES + 1] = retainedCount;
        return results;
    }

    private static float[] gaussian(Random random, int length) {
        float[] vector = new float[length];
        for (int i = 0; i < length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }
}
