package io.grape.engine.stage;

import static io.grape.model.query.Query.Strategy.AVERAGE_VECTOR;
import static io.grape.model.query.Query.Strategy.BEST_SCORE;
import static io.grape.model.query.Query.Strategy.SUM_SCORES;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import io.grape.model.stage.StageResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares rankings by examples with exact results on GloVe vectors, with deleted and unindexed rows. A small {@code ef}
 * keeps the graph cheaper than a scan of so few points.
 */
@Tag("extended")
class ExampleRankingTest {
    private static final int DIMENSION = 100;
    private static final int POINTS = 4000;
    private static final int UNINDEXED = 200;
    private static final int COPIES = 60;
    private static final int QUERIES = 10;
    private static final int EF = 16;

    private static ByteBuffer glove;
    private static RankedStore store;

    private final Random random = new Random(63);

    @BeforeAll
    static void load(@TempDir Path directory) throws IOException {
        glove = ByteBuffer.wrap(Files.readAllBytes(Path.of("../../data/glove-20k.gvec")))
                .order(ByteOrder.LITTLE_ENDIAN);
        store = new RankedStore(directory, DIMENSION, Metric.COSINE);
        for (int id = 0; id < POINTS; id++) {
            store.put(id, word(id < COPIES ? POINTS : id));
            if (id == POINTS - UNINDEXED) {
                store.index();
            }
        }
        for (int id = 0; id < POINTS; id += 13) {
            store.delete(id);
        }
    }

    @AfterAll
    static void close() {
        store.close();
    }

    /** After a 64-byte header, each row is a float32 scale followed by signed 16-bit values. */
    private static float[] word(int row) {
        int offset = 64 + row * (Float.BYTES + DIMENSION * Short.BYTES);
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = glove.getFloat(offset) * glove.getShort(offset + Float.BYTES + i * Short.BYTES);
        }
        return vector;
    }

    private VectorInput example() {
        return Vector.dense(word(random.nextInt(POINTS)));
    }

    private Query recommend(int positives, int negatives, Query.Strategy strategy) {
        return new Query.Recommend(
                Stream.generate(this::example).limit(positives).toList(),
                Stream.generate(this::example).limit(negatives).toList(),
                strategy);
    }

    private List<Query.Pair> pairs(int count) {
        return Stream.generate(() -> new Query.Pair(example(), example()))
                .limit(count)
                .toList();
    }

    private static List<Map.Entry<PointId, Float>> scores(StageResult.Points result) {
        return result.hits().stream()
                .map(hit -> Map.entry(hit.id(), hit.score()))
                .toList();
    }

    /** Returns the exact results. Prefetching every point rules out all shortcuts. */
    private static List<Map.Entry<PointId, Float>> scan(QueryRequest request) {
        List<PointId> all = IntStream.range(0, POINTS).mapToObj(PointId::of).toList();
        return scores(store.run(Stage.Points.among(all, request)));
    }

    private static void assertFoundInGraph(Supplier<Query> queries) {
        long found = 0;
        int traversals = 0;
        for (int i = 0; i < QUERIES; i++) {
            QueryRequest request = QueryRequest.of(queries.get())
                    .where(i % 2 == 0 ? Filter.all() : Filter.field("n").lt(80));
            StageResult.Points result = store.run(request.ef(EF));
            assertThat(scores(result)).hasSize(10).doesNotHaveDuplicates();
            assertThat(result.hits()).noneMatch(hit -> hit.id().number() % 13 == 0);
            found += scores(result).stream().filter(scan(request)::contains).count();
            traversals += result.plan().scanned() < POINTS / 4 && !result.plan().exact() ? 1 : 0;
        }
        assertThat(found / (10.0 * QUERIES)).as("recall").isGreaterThanOrEqualTo(0.9);
        assertThat(traversals).isGreaterThan(QUERIES / 2);
    }

    @Test
    void averageVectorUsesTheGraph() {
        assertFoundInGraph(() -> recommend(2, 1, AVERAGE_VECTOR));
    }

    @Test
    void bestScoreUsesTheGraph() {
        assertFoundInGraph(() -> recommend(4, 2, BEST_SCORE));
    }

    @Test
    void sumOfScoresUsesTheGraph() {
        assertFoundInGraph(() -> recommend(3, 1, SUM_SCORES));
    }

    @Test
    void negativesAloneAreRankedExactly() {
        for (Query.Strategy strategy : List.of(BEST_SCORE, SUM_SCORES)) {
            QueryRequest request = QueryRequest.of(recommend(0, 2, strategy));
            StageResult.Points result = store.run(request.ef(EF));
            assertThat(result.plan().exact()).isTrue();
            assertThat(scores(result)).isEqualTo(scan(request));
        }
    }

    @Test
    void relevanceFeedbackUsesTheGraph() {
        assertFoundInGraph(() -> new Query.RelevanceFeedback(
                example(),
                List.of(new Query.ScoredExample(example(), 1), new Query.ScoredExample(example(), 0)),
                1,
                1,
                0.3f));
    }

    @Test
    void discoverUsesTheGraph() {
        assertFoundInGraph(() -> new Query.Discover(example(), pairs(2)));
    }

    @Test
    void contextThatFewPointsSatisfyIsExact() {
        QueryRequest request = QueryRequest.of(new Query.Context(pairs(12)));
        assertThat(scores(store.run(request))).isEqualTo(scan(request));
    }

    @Test
    void contextThatManyPointsSatisfyReadsOnlyTheFirstIds() {
        QueryRequest request = QueryRequest.of(new Query.Context(pairs(1)))
                .where(Filter.field("n").gt(4));
        StageResult.Points result = store.run(request);
        assertThat(scores(result)).isEqualTo(scan(request));
        assertThat(result.plan().scanned()).isLessThan(POINTS / 10);
    }

    @Test
    void exactAndEfAreHonoured() {
        QueryRequest request = QueryRequest.of(recommend(2, 1, BEST_SCORE));
        assertThat(store.run(request.ef(4 * EF)).plan().visited())
                .isGreaterThan(store.run(request.ef(EF)).plan().visited());
        StagePlan exact = store.run(request.exact(true)).plan();
        assertThat(exact.exact()).isTrue();
        assertThat(exact.scanned()).isEqualTo(store.points.size());
    }

    @Test
    void traversalThatMeetsTooFewMatchesEndsInAScan() {
        VectorInput target = example();
        List<PointId> near = store.run(QueryRequest.nearest(target).exact(true).limit(POINTS / 4)).hits().stream()
                .map(StageHit::id)
                .toList();
        QueryRequest request = QueryRequest.discover(target).where(Filter.not(Filter.hasId(near)));
        StageResult.Points result = store.run(request.ef(EF));
        assertThat(result.plan().visited()).isPositive();
        assertThat(result.plan().exact()).isTrue();
        assertThat(scores(result)).isEqualTo(scan(request));
    }

    @Test
    void copiesAreOrderedById() {
        QueryRequest request = QueryRequest.discover(Vector.dense(word(POINTS)));
        assertThat(scores(store.run(request.ef(EF)))).isEqualTo(scan(request));
    }

    @Test
    @Tag("slow")
    void manyCopiesAreFoundWithoutAScanAfterTheirEdgesAreCut(@TempDir Path directory) {
        try (RankedStore repaired = new RankedStore(directory, DIMENSION, Metric.COSINE)) {
            for (int id = 2 * POINTS - 1; id >= 0; id--) {
                repaired.put(id, word(id % 50 == 0 ? POINTS : id));
            }
            repaired.index();
            for (int id = 0; id < 2 * POINTS; id += 3) {
                repaired.delete(id);
            }
            repaired.index();

            QueryRequest request = QueryRequest.discover(Vector.dense(word(POINTS)));
            StageResult.Points result = repaired.run(request.ef(EF));
            assertThat(scores(result)).isEqualTo(scores(repaired.run(request.exact(true))));
            assertThat(result.plan().exact()).isFalse();
            QueryRequest longer = request.limit(EF);
            assertThat(scores(repaired.run(longer.ef(EF)))).isEqualTo(scores(repaired.run(longer.exact(true))));

            QueryRequest withoutCopies = QueryRequest.discover(Vector.dense(word(1)));
            assertThat(repaired.run(withoutCopies.ef(EF)).plan().exact()).isFalse();
        }
    }

    @Test
    void targetWithOnlyNegativeCosinesIsScannedFor(@TempDir Path directory) {
        try (RankedStore positive = new RankedStore(directory, 3, Metric.COSINE)) {
            for (int id = 0; id < POINTS; id++) {
                positive.put(id, random.nextFloat(), random.nextFloat(), random.nextFloat());
            }
            positive.index();
            QueryRequest towards = QueryRequest.discover(Vector.dense(new float[] {1, 1, 1}));
            QueryRequest away = QueryRequest.discover(Vector.dense(new float[] {-1, -1, -1}));

            assertThat(positive.run(towards.ef(EF)).plan().exact()).isFalse();
            assertThat(positive.run(away.ef(EF)).plan().exact()).isTrue();
        }
    }

    @Test
    void unindexedRowIsFound() {
        assertThat(store.run(QueryRequest.discover(Vector.dense(word(POINTS - 1)))
                                .ef(EF))
                        .hits()
                        .getFirst()
                        .id())
                .isEqualTo(PointId.of(POINTS - 1));
    }
}
