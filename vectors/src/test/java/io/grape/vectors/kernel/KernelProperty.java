package io.grape.vectors.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Field;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import jdk.incubator.vector.VectorSpecies;
import org.junit.jupiter.api.Test;

/** Compares the SIMD and scalar kernels with each other, bit for bit, and with float64 results. */
class KernelProperty {
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final int ROWS = 8;

    @SeededTest(cases = 150)
    void simdAndScalarAgreeOnEveryDimension(@Range(min = 1, max = 4096) int dimension, long seed) {
        compare(dimension, seed, 1f);
    }

    @SeededTest(cases = 30)
    void simdAndScalarAgreeOnDenormals(@Range(min = 1, max = 300) int dimension, long seed) {
        compare(dimension, seed, 1e-22f);
        compare(dimension, seed, Float.MIN_NORMAL);
    }

    @SeededTest(cases = 30)
    void simdAndScalarAgreeOnLargeValues(@Range(min = 1, max = 300) int dimension, long seed) {
        compare(dimension, seed, 1e16f);
    }

    /** With two widths, C2 fails to compile some kernels in some processes, which no single run would show. */
    @Test
    void allKernelsUseOneWidth() throws IllegalAccessException {
        Set<Integer> widths = new HashSet<>();
        for (Field field : SimdKernels.class.getDeclaredFields()) {
            field.setAccessible(true);
            if (field.get(null) instanceof VectorSpecies<?> species) {
                widths.add(species.vectorByteSize());
            }
        }
        assertThat(widths).containsExactly(Kernels.vectorBytes());
    }

    @Test
    void simdAndScalarAgreeOnAllSmallDimensions() {
        for (int dimension = 1; dimension <= 80; dimension++) {
            compare(dimension, dimension, 1f);
        }
    }

    @SeededTest(cases = 30)
    void simdAndScalarAgreeOnMaxSim(@Range(min = 1, max = 130) int dimension, long seed) {
        Random random = new Random(seed);
        int queryCount = random.nextInt(1, 4) * Kernels.vectorBytes() / Float.BYTES;
        int count = random.nextInt(1, Kernels.ROWS_PER_ITERATION + 1);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment queries = arena.allocate(FLOAT, (long) queryCount * dimension);
            MemorySegment vectors = arena.allocate(FLOAT, (long) count * dimension);
            fill(queries, 0, queryCount * dimension, random, 1);
            fill(vectors, 0, count * dimension, random, 1);
            for (int operation : new int[] {Kernels.DOT, Kernels.SQUARED, Kernels.MANHATTAN}) {
                ForcedKernels.identical(() -> {
                    float[] best = new float[queryCount];
                    Arrays.fill(best, 1, queryCount, Float.NEGATIVE_INFINITY);
                    Kernels.maxSim(operation, queries.address(), vectors.address(), dimension, count, best);
                    return best;
                });
            }
        }
    }

    @SeededTest(cases = 30)
    void checksumChangesWithAnyOneOrTwoBits(@Range(min = 1, max = 128) int lines, long seed) {
        Random random = new Random(seed);
        int bytes = 64 * lines;
        long[] lanes = Kernels.newChecksumLanes();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment data = arena.allocate(bytes, 64);
            fill(data, 0, bytes / Float.BYTES, random, 1);
            long intact = ForcedKernels.identical(() -> Kernels.checksum(data.address(), bytes, lanes));
            for (int trial = 0; trial < 100; trial++) {
                // The same bit in two words is the likeliest change to cancel out.
                int bit = random.nextInt(Integer.SIZE);
                int[] words =
                        random.ints(2, 0, bytes / Integer.BYTES).distinct().toArray();
                for (int word : words) {
                    flip(data, word, bit);
                    assertThat(Kernels.checksum(data.address(), bytes, lanes)).isNotEqualTo(intact);
                }
                Arrays.stream(words).forEach(word -> flip(data, word, bit));
            }
        }
    }

    private static void flip(MemorySegment data, int word, int bit) {
        data.setAtIndex(ValueLayout.JAVA_INT, word, data.getAtIndex(ValueLayout.JAVA_INT, word) ^ (1 << bit));
    }

    private void compare(int dimension, long seed, float scale) {
        Random random = new Random(seed);
        int stride = Kernels.strideBytes(dimension);
        assertThat(stride % Kernels.ROW_ALIGNMENT_BYTES).isZero();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment query = arena.allocate(stride, 64);
            MemorySegment rows = arena.allocate(64 + (long) stride * ROWS, 64);
            fill(query, 0, dimension, random, scale);
            for (int row = 0; row < ROWS; row++) {
                fill(rows, 64 + (long) row * stride, dimension, random, scale);
            }
            long first = rows.address() + 64;
            ForcedKernels.identical(() -> Kernels.manhattanDistance(query.address(), first, stride));
            for (boolean dot : new boolean[] {true, false}) {
                float[] actual = ForcedKernels.identical(() -> {
                    float[] scores = new float[ROWS];
                    if (dot) {
                        Kernels.dots(query.address(), first, stride, ROWS, scores);
                    } else {
                        Kernels.squaredDistances(query.address(), first, stride, ROWS, scores);
                    }
                    return scores;
                });
                for (int row = 0; row < ROWS; row++) {
                    long address = first + (long) row * stride;
                    float single = ForcedKernels.identical(() -> dot
                            ? Kernels.dot(query.address(), address, stride)
                            : Kernels.squaredDistance(query.address(), address, stride));
                    assertThat(single).isEqualTo(actual[row]);
                    double[] exact = exact(query, rows, 64 + (long) row * stride, dimension, dot);
                    // The error of a float32 sum of n terms is about n * 2^-24 * (sum of magnitudes), plus one denormal
                    // per term.
                    double bound = (dimension + 4) * 0x1p-23 * exact[1] + dimension * (double) Float.MIN_VALUE;
                    assertThat((double) actual[row]).isCloseTo(exact[0], within(bound));
                }
            }
        }
    }

    private static void fill(MemorySegment memory, long offset, int dimension, Random random, float scale) {
        for (int i = 0; i < dimension; i++) {
            memory.set(FLOAT, offset + (long) i * Float.BYTES, (float) random.nextGaussian() * scale);
        }
    }

    private static double[] exact(MemorySegment query, MemorySegment rows, long offset, int dimension, boolean dot) {
        double sum = 0;
        double magnitude = 0;
        for (int i = 0; i < dimension; i++) {
            double a = query.get(FLOAT, (long) i * Float.BYTES);
            double b = rows.get(FLOAT, offset + (long) i * Float.BYTES);
            double term = dot ? a * b : (a - b) * (a - b);
            sum += term;
            magnitude += Math.abs(term);
        }
        return new double[] {sum, magnitude};
    }
}
