package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.AddressSpace;
import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.segment.DiskBudget;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.Supplier;

/** Checks that the scalar fallbacks give bit-identical results to the SIMD loops. */
class WithoutVectorsProperty {
    private static final int NODES = 32;

    @SeededTest(cases = 40)
    void aRotationIsTheSame(@Range(min = 1, max = 300) int quarter, long seed) {
        Rotation rotation = new Rotation(4 * quarter, seed);
        float[] vector = gaussian(new Random(seed), 4 * quarter);
        float[] rotated = vector.clone();
        rotation.apply(rotated);
        assertThat(without(() -> {
                    float[] again = vector.clone();
                    rotation.apply(again);
                    return again;
                }))
                .isEqualTo(rotated);
    }

    /** Covers both code layouts: binary codes are present only above 112 dimensions. */
    @SeededTest(cases = 40)
    void estimatesAndBoundsAreTheSame(@Range(min = 1, max = 1200) int dimension, long seed)
            throws IOException {
        NodeLayout layout = new NodeLayout(dimension, 64);
        Random random = new Random(seed);
        float[] query = gaussian(random, layout.paddedDimension());
        Path directory = Files.createTempDirectory("codes");
        try (NodeFiles nodes = new NodeFiles(directory, layout, 1, new DiskBudget(1L << 30, path -> Long.MAX_VALUE));
                Arena arena = Arena.ofConfined()) {
            nodes.prepare(0, 0);
            MemorySegment memory = nodes.memoriesAcquire()[0];
            int[] numbers = new int[NODES];
            for (int node = 0; node < NODES; node++) {
                numbers[node] = node;
                NodeCode.write(gaussian(random, layout.paddedDimension()), memory, nodes.codeOffset(node), layout);
                if (random.nextBoolean()) {
                    NodeFiles.neighbourRelease(memory, nodes.linksOffset(0), node, random.nextInt(NODES));
                } else {
                    NodeFiles.spareRelease(memory, nodes.linksOffset(0), node, random.nextInt(NODES));
                }
            }
            float[][] estimates = {
                estimates(nodes, arena, numbers, query), without(() -> estimates(nodes, arena, numbers, query))
            };
            assertThat(estimates[1]).isEqualTo(estimates[0]);
            assertThat(without(() -> neighbours(memory, nodes.linksOffset(0))))
                    .isEqualTo(neighbours(memory, nodes.linksOffset(0)));
        } finally {
            Files.delete(directory.resolve("graph-0"));
            Files.delete(directory);
        }
    }

    @SeededTest(cases = 40)
    void distancesOfRowsAreTheSame(@Range(min = 1, max = 40) int lines, long seed) {
        Random random = new Random(seed);
        int bytes = 64 * lines;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment rows = arena.allocate(2L * bytes, 64);
            for (int i = 0; i < 2 * bytes / Float.BYTES; i++) {
                rows.setAtIndex(ValueLayout.JAVA_FLOAT, i, (float) random.nextGaussian());
            }
            long a = rows.address() - AddressSpace.ALL.address();
            for (float scale : new float[] {1, 0.5f, 1e-15f}) {
                float with = RowDistance.squared(a, scale, a + bytes, 1, bytes);
                float without = without(() -> RowDistance.squared(a, scale, a + bytes, 1, bytes));
                assertThat(without).isEqualTo(with);
                assertThat(without(() -> RowDistance.squared(a, scale, a, scale, bytes)))
                        .isZero();
            }
        }
    }

    private static float[] estimates(NodeFiles nodes, Arena arena, int[] numbers, float[] query) {
        CodeScan scan = new CodeScan(nodes, arena, false);
        scan.prepare(query);
        float[] all = new float[2 * NODES + 2];
        int left = scan.scan(numbers.clone(), NODES, Float.POSITIVE_INFINITY, all);
        float[] near = new float[NODES + 1];
        int nearer = scan.scan(numbers.clone(), NODES - 1, all[0], near);
        System.arraycopy(near, 0, all, left, nearer);
        all[2 * NODES + 1] = nearer;
        return all;
    }

    private static int[] neighbours(MemorySegment memory, long links) {
        int[] neighbours = new int[NodeLayout.DEGREE];
        NodeFiles.neighbours(memory, links, neighbours);
        return neighbours;
    }

    private static <T> T without(Supplier<T> work) {
        assertThat(Kernels.usesVectors()).isTrue();
        Kernels.useScalarLoops(true);
        try {
            assertThat(Kernels.usesVectors()).isFalse();
            return work.get();
        } finally {
            Kernels.useScalarLoops(false);
        }
    }

    private static float[] gaussian(Random random, int length) {
        float[] vector = new float[length];
        for (int i = 0; i < length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }
}
