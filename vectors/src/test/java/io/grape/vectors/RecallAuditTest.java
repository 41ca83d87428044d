package io.grape.vectors;

import static io.grape.vectors.TestVectors.buffer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.recall.RecallEstimate;
import io.grape.vectors.recall.SearchKind;
import io.grape.vectors.search.RowFilter;
import io.grape.vectors.search.SearchParameters;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.roaringbitmap.RoaringBitmap;

/** Manhattan distance has no sweep, so the recall of these searches depends on their {@code ef} alone. */
class RecallAuditTest {
    private static final int K = 10;
    private static final int DIMENSION = 32;
    private static final Column COLUMN = Column.dense(0, DIMENSION, Metric.MANHATTAN);

    private final Random random = new Random(7);
    private final SearchParameters parameters = new SearchParameters().recallTarget(0.99);

    @TempDir
    Path directory;

    private IndexedStore store;

    @BeforeEach
    void open() {
        store = IndexedStore.open(directory.resolve("source"), List.of(COLUMN));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void onlyApproximateSearchesWithATargetAndNoEfAreAudited() {
        load(0, 1_000);
        RowFilter half = RowFilter.of(RoaringBitmap.bitmapOfRange(0, 500));
        serve(this::nearData, K, new SearchParameters(), 3);
        serve(this::nearData, K, new SearchParameters().recallTarget(0.99).ef(20), 3);
        serve(this::nearData, K, new SearchParameters().recallTarget(0.99).exact(true), 3);
        serve(this::nearData, K, new SearchParameters().recallTarget(0.99).filter(half), 3);
        assertThat(store.points().recallEstimates()).isEmpty();

        serve(this::nearData, K, parameters, 3);
        serve(this::nearData, 100, parameters, 2);

        assertThat(store.points().recallEstimates())
                .extracting(estimate -> estimate.kind() + " " + estimate.audits())
                .containsExactly("PLAIN 3", "LARGE 2");
    }

    @Tag("slow")
    @Test
    void targetIsHeldAsQueriesChangeAndAfterChurnAndCompaction() {
        load(0, 12_000);
        serve(this::nearData, K, parameters, 800);
        int easyEf = estimate(SearchKind.PLAIN).ef();
        assertThat(easyEf).isLessThan(64);
        assertThat(recall(this::nearData)).isGreaterThan(0.98);
        assertThat(recall(this::farFromData)).isLessThan(0.97);

        serve(this::farFromData, K, parameters, 300);
        RecallEstimate hard = estimate(SearchKind.PLAIN);
        assertThat(hard.ef()).isGreaterThan(easyEf * 3 / 2);
        assertThat(recall(this::farFromData)).isGreaterThan(0.98).isCloseTo(hard.recall(), within(0.015));

        load(0, 6_000);
        store = store.compactInto(directory.resolve("target"), false);
        assertThat(estimate(SearchKind.PLAIN)).isEqualTo(hard);
        serve(this::farFromData, K, parameters, 300);
        assertThat(recall(this::farFromData)).isGreaterThan(0.98);

        int plainEf = estimate(SearchKind.PLAIN).ef();
        parameters.filter(RowFilter.of(RoaringBitmap.bitmapOfRange(0, 11_000)));
        serve(this::nearData, K, parameters, 600);
        assertThat(recall(this::nearData)).isGreaterThan(0.98);
        assertThat(estimate(SearchKind.FILTERED).ef()).isLessThan(plainEf);
        assertThat(estimate(SearchKind.PLAIN).ef()).isEqualTo(plainEf);
    }

    /** They are too few to move the mean recall, and so the calibration. */
    @Tag("extended")
    @Test
    void rareHardQueriesAmongEasyOnesKeepTheRecallOfTheDefaultEf() {
        load(0, 12_000);
        serve(this::nearData, K, parameters, 800);
        int easyEf = estimate(SearchKind.PLAIN).ef();
        int found = 0;
        int cheap = 0;

        try (TestSearcher searcher = new TestSearcher(store.points())) {
            for (int round = 0; round < 200; round++) {
                for (int i = 0; i < 100; i++) {
                    searcher.search(buffer(nearData()), 0, K, parameters);
                    cheap += searcher.ef() == easyEf ? 1 : 0;
                }
                found += found(searcher, farFromData());
            }
        }

        assertThat(found / (200.0 * K)).isGreaterThan(0.975);
        assertThat(cheap).isGreaterThan(200 * 98);
    }

    private int found(TestSearcher searcher, float[] query) {
        searcher.search(buffer(query), 0, K, new SearchParameters().exact(true).filter(parameters.filter()));
        float worst = searcher.score(K - 1);
        searcher.search(buffer(query), 0, K, parameters);
        return (int) IntStream.range(0, searcher.count())
                .filter(rank -> searcher.score(rank) <= worst)
                .count();
    }

    private void load(int from, int to) {
        for (int id = from; id < to; id++) {
            TestVectors.put(store.points(), id, 1, nearData());
        }
        store.drain();
    }

    private RecallEstimate estimate(SearchKind kind) {
        return store.points().recallEstimates().stream()
                .filter(estimate -> estimate.kind() == kind)
                .findAny()
                .orElseThrow();
    }

    /** Runs searches, and audits every one that was sampled. */
    private void serve(Supplier<float[]> queries, int k, SearchParameters options, int count) {
        try (TestSearcher searcher = new TestSearcher(store.points());
                RecallAuditor auditor = new RecallAuditor(store.points(), COLUMN)) {
            for (int i = 0; i < count; i++) {
                searcher.search(buffer(queries.get()), 0, k, options);
                while (auditor.hasSample(false)) {
                    auditor.auditNext(false);
                }
            }
        }
    }

    /** Its searches have no samples taken, so it leaves the calibration as it is. */
    private double recall(Supplier<float[]> queries) {
        int found = 0;
        parameters.effort(1.001);
        try (TestSearcher searcher = new TestSearcher(store.points())) {
            for (int i = 0; i < 300; i++) {
                found += found(searcher, queries.get());
            }
        }
        parameters.effort(1);
        return found / (300.0 * K);
    }

    /** Returns a vector from one of 200 clusters. */
    private float[] nearData() {
        Random centroid = new Random(random.nextInt(200) * 7_919L);
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = (float) (centroid.nextGaussian() + 0.6 * random.nextGaussian());
        }
        return vector;
    }

    private float[] farFromData() {
        return TestVectors.random(random, DIMENSION);
    }
}
