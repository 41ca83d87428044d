package io.grape.node;

import static io.grape.model.query.QueryRequest.nearest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Expression;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read has the same outcome whether its stages are passed as values, sent as a {@code Query} or sent as a {@code Search}. */
class ReadRoutesTest {
    private static final int GROUPS = 3;
    private static final int POINTS = 60;
    private static final ShardKey KEY = ShardKey.of("ann");
    private static final List<String> INDEXED = List.of("tag", "year", "price", "sold", "uuid", "time");

    private static TestNodes nodes;
    private static GrapeClient local;
    private static GrapeClient remote;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(
                directory,
                CheckpointSettings.defaults(),
                1,
                TestSettings.groups(16, GROUPS),
                OperationSettings.embedded());
        nodes.startAll();
        local = GrapeClient.connect(nodes.node(1).clientConfig().build());
        remote = nodes.connect(Duration.ofMinutes(1));
        CollectionSchema schema = CollectionSchema.empty()
                .withVector("", VectorSpec.dense(2, Metric.COSINE))
                .withVector("words", VectorSpec.bm25())
                .withVector("rows", VectorSpec.multi(2, Metric.DOT));
        List<IndexType> types = List.of(
                IndexType.KEYWORD,
                IndexType.INTEGER,
                IndexType.FLOAT,
                IndexType.BOOL,
                IndexType.UUID,
                IndexType.DATETIME);
        List<Point> points =
                IntStream.range(0, POINTS).mapToObj(ReadRoutesTest::point).toList();
        CollectionClient films = remote.createCollection("films", schema);
        IntStream.range(0, types.size()).forEach(i -> films.createIndex(INDEXED.get(i), types.get(i)));
        films.upsert(points);
        CollectionClient keyed = remote.createCollection("keyed", schema.sharding(Sharding.BY_KEY));
        keyed.createShardKey(KEY);
        keyed.withShardKey(KEY).upsert(points);
    }

    private static Point point(int id) {
        Map<String, Object> payload = Map.of(
                "tag", "t" + id % 4,
                "year", 1990 + id % 7,
                "price", id / 2.0,
                "sold", id % 3 == 0,
                "uuid", "550E8400-E29B-41D4-A716-44665544000" + id % 5,
                "time", "2020-01-0" + (1 + id % 9) + "T00:00:00Z");
        return Point.of(id, new float[] {1, id}, payload)
                .vector("words", Vector.text("word" + id % 5 + " film"))
                .vector("rows", Vector.multi(new float[] {id, 1}, new float[] {1, -id}));
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(local, remote, nodes);
    }

    private static long metric(String name) {
        return nodes.node(1)
                .statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static Stream<Function<CollectionClient, ?>> reads() {
        Filter recent = Filter.field("year").gt(1992);
        Stream<QueryRequest> queries = Stream.of(
                nearest(1, 2).where(recent).withVectors(VectorSelector.ALL),
                nearest(PointId.of(3)).offset(2).withPayload(PayloadSelector.include("tag")),
                nearest(1, 2).mmr(0.5f, 20),
                nearest(Vector.multi(new float[] {1, 2})).using("rows"),
                QueryRequest.rrf(nearest(1, 2), QueryRequest.text("word1").using("words")),
                QueryRequest.formula(Expression.variable("price"), nearest(1, 2)));
        Stream<QueryRequest> ordered =
                Stream.of("year", "price", "time").map(key -> QueryRequest.of(Query.OrderBy.desc(key)));
        Stream<String> keys = Stream.of("tag", "year", "sold", "uuid");
        return Stream.<Stream<Function<CollectionClient, ?>>>of(
                        Stream.concat(queries, ordered)
                                .map(query -> films -> films.query(query).hits()),
                        keys.map(key -> films -> films.facet(FacetRequest.of(key))),
                        Stream.of(
                                films -> films.queryGroups(nearest(1, 2).groupBy("year")),
                                films -> films.queryGroups(nearest(1, 2).groupBy("uuid")),
                                films -> films.count(recent).points(),
                                films -> films.scroll(
                                                ScrollRequest.all().limit(7).withVectors(VectorSelector.ALL))
                                        .points(),
                                films -> films.retrieve(RetrieveRequest.of(7, 999, 2, 7))))
                .flatMap(Function.identity());
    }

    @Test
    void localLinkReturnsWhatASessionReturns() {
        reads().forEach(read -> {
            Object expected = read.apply(remote.collection("films"));
            long answeredLocally = metric("grape_local_reads_total");

            assertThat(read.apply(local.collection("films")))
                    .isEqualTo(expected)
                    .isNotEqualTo(List.of());
            assertThat(metric("grape_local_reads_total")).isGreaterThan(answeredLocally);
        });
    }

    @Test
    void localLinkLeavesTheErrorToTheSession() {
        List<QueryRequest> invalid = List.of(
                nearest(1, 2, 3),
                nearest(1, 2).using("absent"),
                nearest(1, 2).where(Filter.field("tag").eq("\ud83d")),
                QueryRequest.text("\ud83d").using("words"));
        for (QueryRequest query : invalid) {
            assertThat(errorOf(local, query)).isEqualTo(errorOf(remote, query));
        }
    }

    private static String errorOf(GrapeClient client, QueryRequest query) {
        GrapeException error = catchThrowableOfType(
                GrapeException.class, () -> client.collection("films").query(query));
        return error.code() + ": " + error.getMessage();
    }

    @Test
    void retrievalAsksOnlyTheOwnerOfItsId() {
        CollectionClient films = remote.collection("films");
        long lookups = metric("grape_shard_lookups_total");

        assertThat(films.retrieve(RetrieveRequest.of(5))).hasSize(1);
        assertThat(films.retrieveAsync(RetrieveRequest.of(6)).join()).hasSize(1);

        assertThat(metric("grape_shard_lookups_total") - lookups).isEqualTo(2);
    }

    @Test
    void asynchronousReadWithALargeReplyFinishes() {
        CollectionClient large = remote.createCollection("large", 2, Metric.DOT);
        Map<String, String> payload = Map.of("text", "x".repeat(100_000));
        large.upsert(IntStream.range(0, 8)
                .mapToObj(id -> Point.of(id, new float[] {id, 1}, payload))
                .toList());

        assertThat(large.queryAsync(nearest(1, 0)).join().hits())
                .hasSize(8)
                .isEqualTo(large.query(nearest(1, 0)).hits());
    }
}
