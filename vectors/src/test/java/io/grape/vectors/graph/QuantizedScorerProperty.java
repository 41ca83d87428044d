package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.segment.DiskBudget;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks rotation, encoding and quantized scoring against float64 reference formulas. */
class QuantizedScorerProperty {
    private static final int NODES = 32;
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT.withOrder(ByteOrder.LITTLE_ENDIAN);

    @Test
    void codesAndNeighborListsAreDisjointAndCacheAligned() {
        for (int dimension : new int[] {1, 4, 64, 100, 112, 113, 128, 384, 512, 784, 1024, 4096}) {
            NodeLayout layout = new NodeLayout(dimension, 1024);
            assertThat(layout.paddedDimension() % 4).isZero();
            assertThat(layout.paddedDimension()).isBetween(dimension, dimension + 3);
            int quantizedEnd = layout.quantizedOffset() + 2 * layout.words();
            assertThat(layout.codeStride() % 64).isZero();
            assertThat(layout.codeStride()).isGreaterThanOrEqualTo(quantizedEnd);
            if (layout.hasBinaryCode()) {
                assertThat(8 * layout.binaryCodeBytes()).isGreaterThanOrEqualTo(layout.paddedDimension());
                assertThat(layout.binaryFactorOffset()).isEqualTo(layout.binaryCodeBytes());
                assertThat(layout.normOffset()).isEqualTo(layout.binaryCodeBytes() + 8);
                assertThat(layout.factorOffset()).isEqualTo(layout.binaryCodeBytes() + 12);
                assertThat(layout.quantizedOffset()).isGreaterThanOrEqualTo(layout.factorOffset() + 4);
            } else {
                assertThat(layout.factorOffset()).isGreaterThanOrEqualTo(quantizedEnd);
                assertThat(layout.normOffset()).isEqualTo(layout.factorOffset() + 4);
                assertThat(layout.codeStride()).isEqualTo(layout.normOffset() + 4);
            }
            assertThat(layout.linksOffset(0) % 64).isZero();
            assertThat(layout.linksOffset(0)).isGreaterThanOrEqualTo(64 + 1024L * layout.codeStride());
            assertThat(layout.fileBytes(0)).isEqualTo(layout.linksOffset(0) + 1024 * 128);
        }
        assertThat(new NodeLayout(100, 16).codeStride()).isEqualTo(64);
        assertThat(new NodeLayout(112, 16).codeStride()).isEqualTo(64);
        assertThat(new NodeLayout(128, 16).codeStride()).isEqualTo(128);
        assertThat(new NodeLayout(384, 16).codeStride()).isEqualTo(256);
        assertThat(new NodeLayout(384, 16).quantizedOffset()).isEqualTo(64);
    }

    @SeededTest(cases = 60)
    void rotationPreservesNormsAndAngles(@Range(min = 1, max = 300) int quarterDimension, long seed) {
        int dimension = 4 * quarterDimension;
        Random random = new Random(seed);
        Rotation rotation = new Rotation(dimension, seed);
        float[] a = gaussian(random, dimension);
        float[] b = gaussian(random, dimension);
        double before = dot(a, b);
        double length = dot(a, a);
        rotation.apply(a);
        rotation.apply(b);
        assertThat(dot(a, a)).isCloseTo(length, within(1e-4 * length));
        assertThat(dot(a, b)).isCloseTo(before, within(1e-4 * dimension));
    }

    @SeededTest(cases = 25)
    void estimatesMatchReferenceAndAreUnbiased(@Range(min = 1, max = 1200) int dimension, long seed)
            throws IOException {
        Random random = new Random(seed);
        int length = new NodeLayout(dimension, 64).paddedDimension();
        float[][] vectors = new float[NODES][];
        for (int node = 0; node < NODES; node++) {
            vectors[node] = gaussian(random, length);
        }
        float[] query = gaussian(random, length);
        double[][] results = score(dimension, vectors, query);
        double meanError = 0;
        for (int node = 0; node < NODES; node++) {
            double normProduct = Math.sqrt(dot(query, query) * dot(vectors[node], vectors[node]));
            // The tolerance allows for quantizing the query to 127 levels.
            assertThat(results[0][node]).isCloseTo(results[1][node], within(0.02 * normProduct + 1e-3));
            double error = (results[0][node] - squaredDistance(query, vectors[node])) / normProduct;
            meanError += error / NODES;
            if (dimension >= 64) {
                assertThat(Math.abs(error)).isLessThan(0.12);
            }
        }
        if (dimension >= 64) {
            assertThat(Math.abs(meanError)).isLessThan(0.03);
        }
    }

    @SeededTest(cases = 25)
    void binaryBoundsMostlyHoldAndRetainNearCandidates(@Range(min = 113, max = 1200) int dimension, long seed)
            throws IOException {
        NodeLayout layout = new NodeLayout(dimension, 64);
        Random random = new Random(seed);
        float[] query = gaussian(random, layout.paddedDimension());
        Path directory = Files.createTempDirectory("codes");
        try (NodeFiles nodes = new NodeFiles(
                        directory, layout, 1, new DiskBudget(1L << 30, path -> Long.MAX_VALUE), GraphMemory.LISTS);
                Arena arena = Arena.ofConfined()) {
            nodes.allocate(0, 0);
            MemorySegment memory = nodes.mappingsAcquire()[0];
            double[] distances = new double[NODES];
            int[] nodeIds = new int[NODES];
            for (int node = 0; node < NODES; node++) {
                float[] vector = node == 0 ? query.clone() : gaussian(random, layout.paddedDimension());
                nodeIds[node] = node;
                distances[node] = squaredDistance(query, vector);
                RaBitQEncoder.encode(vector, 0, memory, nodes.codeOffset(node), layout);
            }
            QuantizedScorer scorer = new QuantizedScorer(nodes, arena, false);
            scorer.prepare(query);
            float[] estimates = new float[NODES + 1];
            assertThat(scorer.score(nodeIds.clone(), NODES, Float.POSITIVE_INFINITY, estimates))
                    .isEqualTo(NODES);
            int[] retained = nodeIds.clone();
            // Only the vector equal to the query has a lower bound below this threshold.
            assertThat(scorer.score(retained, NODES, dimension / 4f, estimates)).isEqualTo(1);
            assertThat(retained[0]).isZero();
            BinaryScorer binaryScorer = new BinaryScorer(layout, arena);
            float maxAbs = 0;
            for (float component : query) {
                maxAbs = Math.max(maxAbs, Math.abs(component));
            }
            int[] quantized = new int[query.length];
            QueryQuantizer.quantize(query, 127 / maxAbs, quantized);
            binaryScorer.prepare(quantized, maxAbs / 127, (float) dot(query, query));
            long[] codes = new long[NODES];
            Arrays.setAll(codes, node -> nodes.codeAddress(nodes.baseAddressesAcquire(), node));
            float[] bounds = binaryScorer.lowerBounds(codes, NODES, BinaryScorer.BOUND_STANDARD_ERRORS);
            int validBounds = 0;
            for (int node = 0; node < NODES; node++) {
                validBounds += bounds[node] <= distances[node] ? 1 : 0;
                assertThat((double) bounds[node]).isGreaterThan(distances[node] - 1.5 * dimension);
            }
            // Each bound holds with 95% probability; the margin keeps the test stable across seeds.
            assertThat(validBounds).isGreaterThan(NODES * 5 / 8);
        } finally {
            Files.delete(directory.resolve("graph-0"));
            Files.delete(directory);
        }
    }

    @Test
    void distanceToCentroidEqualsSquaredQueryNorm() throws IOException {
        assertThat(score(8, new float[][] {new float[8]}, new float[] {3, 4, 0, 0, 0, 0, 0, 0})[0][0])
                .isEqualTo(25);
        assertThat(score(8, new float[][] {new float[8]}, new float[8])[0][0]).isZero();
    }

    /** Returns the scorer's estimates at index 0, and reference values decoded from the stored codes at index 1. */
    private static double[][] score(int dimension, float[][] vectors, float[] query) throws IOException {
        NodeLayout layout = new NodeLayout(dimension, 64);
        Path directory = Files.createTempDirectory("codes");
        try (NodeFiles nodes = new NodeFiles(
                        directory, layout, 1, new DiskBudget(1L << 30, path -> Long.MAX_VALUE), GraphMemory.LISTS);
                Arena arena = Arena.ofConfined()) {
            nodes.allocate(0, 0);
            MemorySegment memory = nodes.mappingsAcquire()[0];
            int[] nodeIds = new int[vectors.length];
            for (int node = 0; node < vectors.length; node++) {
                nodeIds[node] = node;
                RaBitQEncoder.encode(vectors[node], 0, memory, nodes.codeOffset(node), layout);
            }
            QuantizedScorer scorer = new QuantizedScorer(nodes, arena, false);
            scorer.prepare(query);
            float[] estimates = new float[vectors.length + 1];
            scorer.score(nodeIds, vectors.length, Float.POSITIVE_INFINITY, estimates);
            double[][] results = new double[2][vectors.length];
            for (int node = 0; node < vectors.length; node++) {
                long code = nodes.codeOffset(node);
                double product = 0;
                for (int i = 0; i < query.length; i++) {
                    int word = memory.get(SHORT, code + layout.quantizedOffset() + 2L * (i % layout.words()));
                    product += ((word >>> 4 * (i / layout.words()) & 15) - 7.5) * query[i];
                }
                results[0][node] = estimates[node];
                results[1][node] = dot(query, query)
                        + memory.get(NodeFiles.FLOAT, code + layout.normOffset())
                        - 2 * memory.get(NodeFiles.FLOAT, code + layout.factorOffset()) * product;
            }
            return results;
        } finally {
            Files.delete(directory.resolve("graph-0"));
            Files.delete(directory);
        }
    }

    private static float[] gaussian(Random random, int length) {
        float[] vector = new float[length];
        for (int i = 0; i < length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }

    private static double dot(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += (double) a[i] * b[i];
        }
        return sum;
    }

    private static double squaredDistance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += ((double) a[i] - b[i]) * ((double) a[i] - b[i]);
        }
        return sum;
    }
}
