package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.vectors.search.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares pruned searches with exhaustive ones, on posting lists that are long enough for both levels of skip data. */
class SparseSearchProperty {
    private static final int POINTS = 16_000;
    private static final float[] EXTREMES = {0, -0f, 1, -1, 1e10f, -1e10f, Float.MIN_VALUE, 1e30f, -1e30f};

    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);
    private final Map<Integer, Vector.Sparse> points = new TreeMap<>();

    enum Weights {
        TIED,
        NEARLY_TIED,
        SKEWED,
        SIGNED,
        EXTREME
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void pruningChangesNeitherScoresNorTies(Weights weights, @TempDir Path directory) throws IOException {
        try (IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA)) {
            load(fixture, weights);
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 12; i++) {
                    compare(fixture, vector(weights), 1 << random.nextInt(8), i % 5 == 0);
                }
                // A long query reads rounded weights.
                compare(fixture, vector(weights, 60), 1 << random.nextInt(8), false);
                compare(fixture, vector(weights, 60), 1 << random.nextInt(8), true);
                fixture.task.indexBatch(POINTS);
                for (int id : random.ints(600, 0, POINTS).toArray()) {
                    if (random.nextBoolean()) {
                        put(
                                fixture,
                                id,
                                random.nextBoolean() ? vector(weights) : points.getOrDefault(id, vector(weights)));
                    } else if (points.remove(id) != null) {
                        fixture.store.delete(0, id);
                    }
                }
                fixture.store.publish();
            }
        }
    }

    @Test
    void mostPostingsOfACommonTermAreSkipped(@TempDir Path directory) throws IOException {
        try (IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA)) {
            load(fixture, Weights.TIED);
            long[] work = {0};
            try (StoreView view = fixture.store.newView().begin();
                    PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, cost -> work[0] += cost)) {
                searcher.sparseTopK(0, new int[] {1, 50}, new float[] {0.1f, 5}, 10, searcher.select(Filter.all()));
            }
            assertThat(work[0] / IndexSegment.DOCUMENT_COST).isLessThan(frequency(1) / 4);
        }
    }

    @Test
    void longQueryReadsLevelsAndFewVectors(@TempDir Path directory) throws IOException {
        try (IndexFixture fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA)) {
            load(fixture, Weights.SKEWED);
            Vector.Sparse query = vector(Weights.SKEWED, 60);
            compare(fixture, query, 10, false);
            compare(fixture, query, 10, true);

            long rowsRead = fixture.search(searcher -> {
                searcher.sparseTopK(0, query.indices(), query.values(), 10, searcher.select(Filter.all()));
                return searcher.view().store().rowsRead();
            });
            assertThat(rowsRead).as("only rounded scores need a vector").isBetween(1L, 50L);
        }
    }

    private void load(IndexFixture fixture, Weights weights) throws IOException {
        // With descending ids, later documents win ties.
        for (int id = POINTS - 1; id >= 0; id--) {
            put(fixture, id, vector(weights));
        }
        fixture.store.publish();
        fixture.task.indexBatch(POINTS / 10);
        fixture.task.indexBatch(POINTS);
    }

    private void put(IndexFixture fixture, int id, Vector.Sparse vector) {
        points.put(id, vector);
        fixture.store.put(IndexFixture.row(id, "{\"n\":" + id % 7 + "}")
                .putSparse(IndexFixture.SPARSE, vector.indices(), vector.values()));
    }

    private void compare(IndexFixture fixture, Vector.Sparse query, int k, boolean isFiltered) {
        List<ScoredRow> expected = new ArrayList<>();
        try (StoreView view = fixture.store.newView().begin()) {
            points.forEach((id, vector) -> {
                Float score = score(query, vector);
                if (score != null && (!isFiltered || id % 7 == 0)) {
                    expected.add(new ScoredRow(view.find(0, id), score));
                }
            });
        }
        expected.sort(Comparator.comparingDouble(ScoredRow::score).reversed());
        Filter filter = isFiltered ? Filter.field("n").eq(0) : Filter.all();
        List<ScoredRow> actual = fixture.search(
                searcher -> searcher.sparseTopK(0, query.indices(), query.values(), k, searcher.select(filter)));
        assertThat(actual)
                .as("seed %d: %s", seed, query)
                .isEqualTo(expected.stream().limit(k).toList());
        assertThat(fixture.search(searcher -> searcher.sparseStatistics(0, query.indices(), Filter.all()))
                        .frequencies())
                .as("seed %d", seed)
                .isEqualTo(Arrays.stream(query.indices())
                        .mapToLong(this::frequency)
                        .toArray());
    }

    private long frequency(int index) {
        return points.values().stream()
                .filter(vector -> Arrays.binarySearch(vector.indices(), index) >= 0)
                .count();
    }

    private static Float score(Vector.Sparse query, Vector.Sparse vector) {
        double sum = 0;
        boolean overlaps = false;
        for (int i = 0; i < query.indices().length; i++) {
            int position = Arrays.binarySearch(vector.indices(), query.indices()[i]);
            if (position >= 0) {
                sum += (double) query.values()[i] * vector.values()[position];
                overlaps = true;
            }
        }
        return overlaps ? Math.clamp((float) sum, -Float.MAX_VALUE, Float.MAX_VALUE) + 0f : null;
    }

    private Vector.Sparse vector(Weights weights) {
        return vector(weights, random.nextInt(1, 10));
    }

    private Vector.Sparse vector(Weights weights, int draws) {
        int[] indices = IntStream.generate(() -> (int) Math.pow(500, Math.pow(random.nextDouble(), 2)))
                .limit(draws)
                .distinct()
                .toArray();
        float[] values = new float[indices.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = switch (weights) {
                case TIED -> random.nextInt(1, 3) / 10f;
                case NEARLY_TIED -> 1 + random.nextInt(-300, 300) * Math.ulp(0.5f);
                case SKEWED -> (float) Math.exp(random.nextGaussian());
                case SIGNED -> (float) random.nextGaussian();
                case EXTREME -> EXTREMES[random.nextInt(EXTREMES.length)];
            };
        }
        return Vector.sparse(indices, values);
    }
}
