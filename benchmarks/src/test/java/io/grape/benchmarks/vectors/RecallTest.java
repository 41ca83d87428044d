package io.grape.benchmarks.vectors;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.vectors.Mixture.Trait;
import io.grape.benchmarks.vectors.RecallFixture.Result;
import io.grape.benchmarks.vectors.data.HardShape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks recall with default settings on hard data, both before and after the index has caught up. */
@Tag("extended")
class RecallTest {
    private static final double MIN_RECALL = 0.95;
    private static final int QUERIES = 100;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void smallShapeKeepsRecall(HardShape shape) {
        checkShape(shape, 5_000);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void shapeKeepsRecall(HardShape shape) {
        checkShape(shape, HardShape.ROWS);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void parallelBuildKeepsRecall(HardShape shape) {
        try (RecallFixture fixture = new RecallFixture(directory, shape.dimension(), shape.metric())) {
            IntStream.range(0, 10_000).forEach(row -> fixture.put(row, shape.row(row, 10_000)));
            fixture.indexInParallel(16);
            assertThat(fixture.measure(IntStream.range(0, QUERIES)
                                    .mapToObj(shape::query)
                                    .toList())
                            .recall())
                    .isGreaterThanOrEqualTo(MIN_RECALL);
        }
    }

    private void checkShape(HardShape shape, int rows) {
        List<float[]> queries =
                IntStream.range(0, QUERIES).mapToObj(shape::query).toList();
        try (RecallFixture fixture = new RecallFixture(directory, shape.dimension(), shape.metric())) {
            IntStream.range(0, rows).forEach(row -> fixture.put(row, shape.row(row, rows)));
            fixture.quantizeBacklog();
            Result loaded = fixture.measure(queries);
            fixture.index();
            Result indexed = fixture.measure(queries);
            fixture.restart();
            assertThat(List.of(loaded, indexed, fixture.measure(queries)))
                    .allMatch(result -> result.recall() >= MIN_RECALL);
            assertThat(indexed.visitedRows()).isBetween(10L, 2_000L);
        }
    }

    static IntStream seeds() {
        int count = scaled(20);
        int first = count * Integer.getInteger("grape.test.seed", 0);
        return IntStream.range(first, first + count);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("seeds")
    void mixtureKeepsRecall(int seed) throws IOException {
        Mixture mixture = new Mixture(seed);
        List<float[]> queries =
                Stream.generate(mixture::nextQuery).limit(QUERIES).toList();
        try (RecallFixture fixture = new RecallFixture(directory, mixture.dimension, mixture.metric)) {
            IntStream.range(0, mixture.rows).forEach(row -> fixture.put(row, mixture.nextRow(row)));
            Result indexed = checkBeforeAndAfterIndexing(fixture, mixture, queries);
            if (mixture.hasNegativeScores()) {
                // These searches scan, so a low recall is not excused by that of Lucene.
                assertThat(indexed.recall()).as("%s", mixture).isGreaterThanOrEqualTo(MIN_RECALL);
            } else {
                assertThat(indexed.visitedRows()).as("%s", mixture).isLessThan(7_000);
            }
            checkFilters(fixture, mixture, queries.subList(0, 40), Math.min(MIN_RECALL, indexed.recall() - 0.02));
            if (mixture.has(Trait.MOSTLY_DELETED) || mixture.has(Trait.MOSTLY_REPLACED)) {
                for (int id = 0; id < mixture.rows; id++) {
                    // Change either the oldest points or an even share of all.
                    if (seed % 3 == 0 ? id > 0.85 * mixture.rows : id % 7 == 0) {
                        continue;
                    }
                    if (mixture.has(Trait.MOSTLY_DELETED)) {
                        fixture.delete(id);
                    } else {
                        fixture.put(id, mixture.nextRow(id));
                    }
                }
                checkBeforeAndAfterIndexing(fixture, mixture, queries);
            }
        }
    }

    private static void checkFilters(RecallFixture fixture, Mixture mixture, List<float[]> queries, double minRecall) {
        List<Double> recalls = List.of(
                fixture.filteredRecall(queries, 0.6, 1),
                fixture.filteredRecall(queries, 1, mixture.rows / 100),
                fixture.filteredRecall(queries, 0.2, mixture.rows / 4));
        assertThat(recalls).as("%s", mixture).allMatch(recall -> recall >= minRecall);
    }

    private static Result checkBeforeAndAfterIndexing(RecallFixture fixture, Mixture mixture, List<float[]> queries)
            throws IOException {
        fixture.quantizeBacklog();
        Result before = fixture.measure(queries);
        fixture.index();
        Result after = fixture.measure(queries);
        double recall = Math.min(before.recall(), after.recall());
        if (recall < MIN_RECALL) {
            assertThat(recall)
                    .as("%s: before indexing %s, after %s", mixture, before, after)
                    .isGreaterThanOrEqualTo(fixture.luceneRecall(queries) - 0.02);
        }
        return after;
    }
}
