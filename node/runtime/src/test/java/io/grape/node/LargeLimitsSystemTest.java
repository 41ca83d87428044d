package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorSpec;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class LargeLimitsSystemTest {
    /** More than one search returns, also in each of two groups. */
    private static final int POINTS = 36_000;

    @TempDir
    private Path directory;

    private TestNodes start(int groups) {
        var nodes = new TestNodes(
                directory,
                CheckpointSettings.defaults(),
                1,
                TestSettings.groups(64, groups),
                OperationSettings.embedded());
        nodes.startAll();
        return nodes;
    }

    /** Every ranking is in id order, and seven points share each score. */
    private static Point point(int id) {
        int rank = id / 7;
        return Point.of(id, new float[] {rank}, Map.of("rank", rank))
                .vector("terms", Vector.sparse(new int[] {1}, new float[] {POINTS - rank}));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("slow")
    void everyRankingCanBePagedToItsEnd(int groups) {
        try (TestNodes nodes = start(groups);
                GrapeClient client = nodes.connect(Duration.ofSeconds(60))) {
            CollectionClient points = client.createCollection(
                    "points",
                    CollectionSchema.of(1, Metric.EUCLIDEAN)
                            .withVector("terms", VectorSpec.sparse())
                            .withIndex("rank", IndexType.INTEGER));
            points.upsert(IntStream.range(0, POINTS)
                    .mapToObj(LargeLimitsSystemTest::point)
                    .toList());

            for (QueryRequest query : List.of(
                    QueryRequest.nearest(0f).exact(true),
                    QueryRequest.nearest(Vector.sparse(new int[] {1}, new float[] {1}))
                            .using("terms"),
                    QueryRequest.of(Query.OrderBy.asc("rank")))) {
                for (int offset : new int[] {1_020, 1_024, 16_380, POINTS - 3, POINTS + 1}) {
                    assertIds(points.query(query.offset(offset)).hits(), offset, Math.min(POINTS, offset + 10));
                }
                assertIds(points.query(query.limit(1_000_000_000)).hits(), 0, POINTS);
            }
            assertThat(points.query(QueryRequest.sample().limit(1_000_000)).hits())
                    .hasSize(POINTS);
        }
    }

    private static void assertIds(List<Hit> hits, long from, long to) {
        assertThat(hits.stream().mapToLong(hit -> hit.id().number()).toArray())
                .isEqualTo(LongStream.range(from, to).toArray());
        assertThat(hits)
                .allMatch(hit -> hit.payload().path("rank").asLong() == hit.id().number() / 7);
    }

    @Test
    void hundredsOfNamedVectorsSurviveARestart() {
        try (TestNodes nodes = start(1)) {
            try (GrapeClient client = nodes.connect(Duration.ofSeconds(60))) {
                CollectionClient points = client.createCollection("points", 1, Metric.DOT);
                points.alter(IntStream.range(0, 300)
                        .<SchemaChange>mapToObj(
                                i -> new SchemaChange.AddVector("v" + i, VectorSpec.dense(1, Metric.DOT)))
                        .toList());
                points.upsert(
                        Point.of(1).vector("v43", Vector.dense(1)), Point.of(2).vector("v299", Vector.dense(1)));
            }
            nodes.stop(1);
            nodes.startAll();

            try (GrapeClient client = nodes.connect(Duration.ofSeconds(60))) {
                assertThat(client.collection("points")
                                .query(QueryRequest.nearest(1f).using("v299"))
                                .hits())
                        .map(hit -> hit.id().number())
                        .containsExactly(2L);
            }
        }
    }
}
