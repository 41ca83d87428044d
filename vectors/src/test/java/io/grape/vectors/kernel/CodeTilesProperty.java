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

class CodeTilesProperty {
    private record Code(long address, float factor, double[] vector) {
        static Code random(int dimension, Random random, Arena arena) {
            byte[] bytes = new byte[dimension / 2];
            float factor = random.nextFloat(0.5f, 2);
            double[] vector = new double[dimension];
            for (int i = 0; i < dimension; i++) {
                int level = Math.clamp((int) random.nextGaussian(8, 3), 0, 15);
                bytes[i / 2] |= (byte) (level << (4 * (i % 2)));
                vector[i] = factor * (level - 7.5);
            }
            return new Code(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes).address(), factor, vector);
        }

        double distance(Code other) {
            return IntStream.range(0, vector.length)
                    .mapToDouble(i -> Math.pow(vector[i] - other.vector[i], 2))
                    .sum();
        }
    }

    @SeededTest(cases = 12)
    void simdMatchesScalarAndFindsTheNearestOfTheLeadingTargets(
            @Range(min = 8, max = CodeTiles.MAX_DIMENSION / 2) int bytes,
            @Range(min = 1, max = 40) int count,
            long seed) {
        Random random = new Random(seed);
        int k = random.nextInt(1, CodeTiles.MAX_RESULTS + 1);
        try (Arena arena = Arena.ofConfined()) {
            List<Code> targets = Stream.generate(() -> Code.random(2 * bytes, random, arena))
                    .limit(count)
                    .toList();
            // A query that equals a target gives the largest sums.
            List<Code> queries = Stream.generate(() -> random.nextBoolean()
                            ? targets.get(random.nextInt(count))
                            : Code.random(2 * bytes, random, arena))
                    .limit(random.nextInt(1, CodeTiles.QUERIES + 1))
                    .toList();
            int[] limits = random.ints(queries.size(), 0, count + 1).toArray();

            int[] found = ForcedKernels.identical(
                    () -> nearest(new CodeTiles(2 * bytes, arena), targets, queries, limits, k));

            for (int i = 0; i < found.length; i++) {
                Code query = queries.get(i / k);
                double[] expected = targets.stream()
                        .limit(limits[i / k])
                        .mapToDouble(query::distance)
                        .sorted()
                        .toArray();
                if (i % k < expected.length) {
                    assertThat(found[i]).isBetween(0, limits[i / k] - 1);
                    assertThat(query.distance(targets.get(found[i])))
                            .isCloseTo(expected[i % k], within(expected[i % k] / 1_000));
                } else {
                    assertThat(found[i]).isEqualTo(-1);
                }
            }
        }
    }

    private static int[] nearest(CodeTiles tiles, List<Code> targets, List<Code> queries, int[] limits, int k) {
        targets.forEach(target -> tiles.addTarget(target.address(), target.factor()));
        tiles.finishTargets();
        for (int i = 0; i < queries.size(); i++) {
            tiles.setQuery(i, queries.get(i).address(), queries.get(i).factor(), limits[i]);
        }
        tiles.findNearest(queries.size(), k);
        return IntStream.range(0, queries.size() * k)
                .map(i -> tiles.nearest(i / k, i % k))
                .toArray();
    }

    @SeededTest(cases = 20)
    void simdMatchesScalarAndProjectsAVectorOnItsCode(@Range(min = 16, max = 2_000) int dimension, long seed) {
        Random random = new Random(seed);
        float inverseStep = random.nextFloat(1, 5);
        float[] vector = new float[dimension];
        double product = 0;
        double squaredNorm = 0;
        for (int i = 0; i < dimension; i++) {
            vector[i] = random.nextFloat(-3, 3);
            double level = Math.clamp(Math.floor(vector[i] * inverseStep), -8, 7) + 0.5;
            product += level * vector[i];
            squaredNorm += level * level;
        }

        float projection = ForcedKernels.identical(() -> Kernels.gridProjection(vector, 3, inverseStep));

        assertThat((double) projection).isCloseTo(product / Math.sqrt(squaredNorm), within(0.01));
    }
}
