package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static io.grape.vectors.TestVectors.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Among vectors of unequal lengths, the nearest neighbors of every vector are the shortest ones. */
@Tag("extended")
class OutlierTest {
    private static final int POINTS = 6_000;
    private static final int DIMENSION = 64;
    private static final int K = 10;
    private static final int DEFAULT_EF = 128;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @Tag("slow")
    void searchWithAStoredVectorFindsItsPoint(int seed, @TempDir Path directory) {
        Random random = new Random(seed);
        Map<Integer, float[]> vectors = new HashMap<>();
        var store =
                IndexedStore.open(directory.resolve("built"), List.of(Column.dense(0, DIMENSION, Metric.EUCLIDEAN)));
        for (int id = 0; id < POINTS; id++) {
            vectors.put(id, withNoise(new float[DIMENSION], random.nextDouble(1, 3), random));
            put(store.points(), id, 1, vectors.get(id));
        }
        store.drain();
        assertFound("built", store, vectors, vector -> vector);
        assertFound("near", store, vectors, vector -> withNoise(vector, 0.05, random));

        for (int id = 0; id < POINTS; id += 3) {
            TestStores.remove(store.points(), 0, id);
            vectors.remove(id);
        }
        store.drain();
        assertFound("consolidated", store, vectors, vector -> vector);
        try (IndexedStore compacted = store.compactInto(directory.resolve("compacted"), false)) {
            assertFound("compacted", compacted, vectors, vector -> vector);
        }
    }

    private static void assertFound(
            String stage, IndexedStore store, Map<Integer, float[]> vectors, UnaryOperator<float[]> toQuery) {
        List<Integer> missed = new ArrayList<>();
        try (TestSearcher searcher = new TestSearcher(store.points())) {
            vectors.forEach((id, vector) -> {
                searcher.search(buffer(toQuery.apply(vector)), 0, K, DEFAULT_EF);
                assertThat(searcher.isExact()).isFalse();
                if (searcher.idLow(0) != id) {
                    missed.add(id);
                }
            });
        }
        System.out.printf("%s: missed %d of %d%n", stage, missed.size(), vectors.size());
        assertThat(missed).as(stage).hasSizeLessThanOrEqualTo(vectors.size() / 1_000);
    }

    private static float[] withNoise(float[] center, double deviation, Random random) {
        float[] vector = center.clone();
        for (int i = 0; i < vector.length; i++) {
            vector[i] += (float) random.nextGaussian(0, deviation);
        }
        return vector;
    }
}
