package io.grape.vectors.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class TokenScanProperty {
    @SeededTest(cases = 30)
    void simdMatchesScalarAndFindsEachQueryTokensBestProduct(@Range(min = 1, max = 4) int chunks, long seed) {
        Random random = new Random(seed);
        int dimension = chunks * TokenScan.CHUNK_DIMENSIONS;
        List<float[]> query = signs(random, dimension, random.nextInt(1, TokenScan.LANES + 1));
        // A query token's own signs give the largest possible sum.
        List<float[]> tokens = Stream.concat(
                        signs(random, dimension, random.nextInt(9)).stream(), Stream.of(query.getFirst()))
                .toList();
        double[] offsets = random.doubles(tokens.size(), -20, 20).toArray();
        try (Arena arena = Arena.ofConfined()) {
            int tokenBytes = TokenScan.tokenBytes(dimension);
            long codes = arena.allocate((long) tokens.size() * tokenBytes).address();
            for (int i = 0; i < tokens.size(); i++) {
                TokenScan.writeToken(codes + (long) i * tokenBytes, tokens.get(i), (float) offsets[i]);
            }
            float step = TokenScan.step(query);
            long table = TokenScan.table(query, step, arena).address();

            float[] best = ForcedKernels.identical(() -> {
                float[] maxima = new float[TokenScan.LANES];
                Kernels.maxSigns(table, codes, dimension / Byte.SIZE, tokens.size(), step, maxima);
                return maxima;
            });

            for (int q = 0; q < query.size(); q++) {
                float[] vector = query.get(q);
                double expected = IntStream.range(0, tokens.size())
                        .mapToDouble(i -> offsets[i] + dot(vector, tokens.get(i)))
                        .max()
                        .orElseThrow();
                // Each group of four dimensions contributes a rounding error of at most half a step.
                assertThat((double) best[q]).isCloseTo(expected, within(step * dimension / 8.0 + 0.01));
            }
        }
    }

    @SeededTest(cases = 30)
    void simdMatchesScalarAndSumsEachLanesLargestEntry(@Range(min = 1, max = 40) int count, long seed) {
        Random random = new Random(seed);
        byte[] table = new byte[4_096 * TokenScan.LANES];
        random.nextBytes(table);
        char[] numbers = new char[count];
        IntStream.range(0, count).forEach(i -> numbers[i] = (char) random.nextInt(4_096));
        int expected = IntStream.range(0, TokenScan.LANES)
                .map(lane -> IntStream.range(0, count)
                        .map(i -> table[numbers[i] * TokenScan.LANES + lane])
                        .max()
                        .orElseThrow())
                .sum();
        try (Arena arena = Arena.ofConfined()) {
            long entries = arena.allocateFrom(ValueLayout.JAVA_BYTE, table).address();
            long address = arena.allocateFrom(ValueLayout.JAVA_CHAR, numbers).address();

            int sum = ForcedKernels.identical(() -> Kernels.maxCentroids(entries, address, count));

            assertThat(sum).isEqualTo(expected);
        }
    }

    /** Returns vectors that their binary codes represent without an error. */
    private static List<float[]> signs(Random random, int dimension, int count) {
        return Stream.generate(() -> {
                    float[] vector = new float[dimension];
                    IntStream.range(0, dimension).forEach(i -> vector[i] = random.nextBoolean() ? 1 : -1);
                    return vector;
                })
                .limit(count)
                .toList();
    }

    private static double dot(float[] a, float[] b) {
        return IntStream.range(0, a.length).mapToDouble(i -> a[i] * b[i]).sum();
    }
}
