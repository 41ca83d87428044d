package io.grape.client.internal.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Similarity;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DenseNeighboursTest {
    private static final int POINTS = 30;
    private static final int LIMIT = 4;

    @ParameterizedTest
    @EnumSource
    void neighboursAreThoseOfAComparisonInDoublePrecision(Metric metric) {
        Random random = new Random(1);
        List<float[]> vectors =
                IntStream.range(0, POINTS).mapToObj(id -> vector(random)).toList();
        List<PointId> ids = IntStream.range(0, POINTS).mapToObj(PointId::of).toList();

        List<DistanceMatrix.Pair> pairs = new DenseNeighbours(metric, LIMIT).find(ids, vectors, () -> {});

        assertThat(pairs).hasSize(POINTS * LIMIT);
        for (int row = 0; row < POINTS; row++) {
            int self = row;
            IntToDoubleFunction similarity =
                    other -> Similarity.of(metric, Vector.dense(vectors.get(self)), Vector.dense(vectors.get(other)));
            List<Integer> nearest = IntStream.range(0, POINTS)
                    .filter(other -> other != self)
                    .boxed()
                    .sorted(Comparator.comparingDouble(other -> -similarity.applyAsDouble(other)))
                    .toList();
            for (int rank = 0; rank < LIMIT; rank++) {
                DistanceMatrix.Pair pair = pairs.get(row * LIMIT + rank);
                assertThat(List.of(pair.a(), pair.b())).isEqualTo(PointId.list(row, nearest.get(rank)));
                assertThat(pair.score())
                        .isCloseTo(
                                Similarity.toScore(metric, (float) similarity.applyAsDouble(nearest.get(rank))),
                                within(1e-4f));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void tiesGoToTheLowerIdAndAZeroVectorHasAScore(Metric metric) {
        float[] zero = new float[2];

        assertThat(new DenseNeighbours(metric, 1).find(PointId.list(1, 2, 3), List.of(zero, zero, zero), () -> {}))
                .containsExactly(pair(1, 2), pair(2, 1), pair(3, 1));
    }

    private static DistanceMatrix.Pair pair(long a, long b) {
        return new DistanceMatrix.Pair(PointId.of(a), PointId.of(b), 0);
    }

    private static float[] vector(Random random) {
        float[] vector = new float[11];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }
}
