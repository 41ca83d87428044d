package io.grape.node;

import static io.grape.model.query.QueryRequest.nearest;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.ChangeFeed;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.PlainMessages;
import io.grape.client.collection.Position;
import io.grape.client.collection.QueryResult;
import io.grape.client.collection.WriteResult;
import io.grape.client.feed.Change;
import io.grape.codecs.GrapeException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.node.config.CheckpointSettings;
import io.grape.node.config.OperationSettings;
import io.grape.shards.ShardTable;
import io.grape.store.config.NodeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Makes the same calls on two nodes with two groups each. The client of one sends only general messages. The other's
 * client chooses plain writes, which must make no observable difference.
 */
@Tag("extended")
class MessageFamiliesTest {
    private static final long SEED = Long.getLong("grape.test.seed", 61);
    private static final int IDS = 40;

    private static Side plain;
    private static Side general;

    private final Random random = new Random(SEED);

    /** A node with the client under test, and another client that changes the catalog. */
    private static final class Side {
        final TestNodes nodes;
        final GrapeClient client;
        final GrapeClient admin;
        final Map<Position, Integer> entryNumbers = new HashMap<>();

        Side(Path directory) {
            nodes = new TestNodes(
                    directory,
                    CheckpointSettings.defaults(),
                    1,
                    TestSettings.groups(16, 2),
                    OperationSettings.embedded());
            nodes.start(1, NodeLimits.defaults(), NodeEnvironment.DEFAULT);
            client = nodes.connect(Duration.ofMinutes(1));
            admin = nodes.connect(Duration.ofMinutes(1));
        }

        Object observe(String name, Function<CollectionClient, ?> call) {
            CollectionClient collection = client.collection(name);
            try {
                return comparable(call.apply(collection), collection.info().id());
            } catch (CompletionException failure) {
                return comparable(failure.getCause(), 0);
            } catch (GrapeException failure) {
                return comparable(failure, 0);
            }
        }

        /** Log indexes differ between the nodes, so entries are numbered in order of their first appearance. */
        Object comparable(Object value, int collectionId) {
            ShardTable table = client.shards().table();
            return switch (value) {
                case Position position -> entryNumbers.computeIfAbsent(position, _ -> entryNumbers.size());
                case Hit hit -> {
                    PointId stored = hit.shardKey() == null ? hit.id() : new StoredIds(hit.shardKey()).of(hit.id());
                    int group = table.groupOf(table.shardOf(collectionId, stored.high(), stored.low()));
                    yield List.of(
                            String.valueOf(hit.shardKey()),
                            hit.id(),
                            hit.score(),
                            hit.payload().toString(),
                            hit.vectors(),
                            comparable(new Position(group, hit.version()), 0));
                }
                case QueryResult result ->
                    List.of(
                            comparable(result.hits(), collectionId),
                            result.plans(),
                            result.positions().size());
                case WriteResult result ->
                    List.of(
                            result.changed(),
                            result.inserted(),
                            result.replaced(),
                            result.duplicate(),
                            comparable(result.positions(), 0));
                case GrapeException error -> List.of("Exception", error.code(), error.getMessage());
                case List<?> list ->
                    list.stream()
                            .map(element -> comparable(element, collectionId))
                            .toList();
                default -> value;
            };
        }

        List<Change.Batch> changes(String name) {
            int id = client.fixedCollection(name).info().id();
            ChangeFeed feed = client.changes(new Position(1, 1));
            return Stream.generate(() -> feed.poll(Duration.ZERO))
                    .takeWhile(page -> !page.isEmpty())
                    .flatMap(List::stream)
                    .filter(change -> change.collectionId() == id)
                    .map(Change::batch)
                    .toList();
        }

        boolean hasServed(String kind) {
            String metrics = nodes.node(1).statusPages().get("/metrics", "").body();
            return Pattern.compile("seconds_count.kind=." + kind + ".,outcome=.ok.. [1-9]")
                    .matcher(metrics)
                    .find();
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        plain = new Side(directory.resolve("plain"));
        general = new Side(directory.resolve("general"));
        PlainMessages.disablePlainMessages(general.client);
        PlainMessages.disablePlainMessages(general.admin);
    }

    @AfterAll
    static void stop() {
        List.of(plain, general).forEach(side -> CloseHelper.closeAll(side.client, side.admin, side.nodes));
    }

    private static void administer(Consumer<GrapeClient> change) {
        change.accept(plain.admin);
        change.accept(general.admin);
    }

    private static String same(String name, Function<CollectionClient, ?> call) {
        Object expected = general.observe(name, call);
        assertThat(plain.observe(name, call)).as("seed %d", SEED).isEqualTo(expected);
        return expected.toString();
    }

    /** Points share a version only if one log entry wrote them, so this also compares what was atomic. */
    private static void assertSamePoints(String name) {
        same(
                name,
                points -> points.scroll(ScrollRequest.all().limit(5000).withVectors(VectorSelector.ALL))
                        .points());
    }

    @ParameterizedTest
    @EnumSource
    void randomCallsHaveTheSameOutcomes(Metric metric) {
        String name = metric.name();
        administer(admin -> admin.createCollection(name, 2, metric));
        for (int round = 0; round < 12; round++) {
            List<Point> batch = ids().stream().map(this::point).toList();
            same(name, points -> points.upsert(batch));
            Selector deleted = Selector.ids(ids().subList(0, 2));
            same(name, points -> points.delete(deleted));
            assertSamePoints(name);

            QueryRequest query = nearest(vector())
                    .limit(pick(1, 5, 30, 1 << 20))
                    .offset(pick(0, 0, 3))
                    .filter(filter())
                    .ef(pick(0, 7))
                    .exact(random.nextBoolean())
                    .scoreThreshold(pick(null, null, 0f, 1f))
                    .withPayload(pick(PayloadSelector.ALL, PayloadSelector.NONE));
            assertThat(same(name, points -> points.query(query)))
                    .doesNotContain("Exception")
                    .isEqualTo(same(name, points -> points.queryAsync(query).join()));
            var lookup = new RetrieveRequest(ids(), query.withPayload(), pick(VectorSelector.ALL, VectorSelector.NONE));
            assertThat(same(name, points -> points.retrieve(lookup)))
                    .doesNotContain("Exception")
                    .isEqualTo(same(name, points -> points.retrieveAsync(lookup).join()));
        }
        assertThat(plain.changes(name))
                .isNotEmpty()
                .hasToString(general.changes(name).toString());
        assertThat(List.of("upsert", "delete")).allMatch(plain::hasServed).noneMatch(general::hasServed);
    }

    @Test
    void callsWithShardKeysAndNamedVectorsHaveTheSameOutcomes() {
        CollectionSchema schema = CollectionSchema.empty()
                .withVector("é", VectorSpec.dense(2, Metric.EUCLIDEAN))
                .withVector("b", VectorSpec.dense(2, Metric.COSINE))
                .sharding(Sharding.BY_KEY);
        List<ShardKey> keys = List.of(ShardKey.of(""), ShardKey.of(1), ShardKey.of("1"), ShardKey.of("k".repeat(1024)));
        administer(admin -> keys.forEach(admin.createCollection("keyed", schema)::createShardKey));
        for (int round = 0; round < 40; round++) {
            ShardKey key = round % 10 == 9 ? ShardKey.of("new" + round) : keys.get(random.nextInt(keys.size()));
            String name = pick("é", "b");
            List<Point> batch = ids().stream()
                    .distinct()
                    .map(id -> Point.of(id).payload(point(id).payload()).vector(name, vector()))
                    .toList();
            Selector deleted = Selector.ids(ids().subList(0, 2));
            QueryRequest query = nearest(vector()).using(name).filter(filter()).limit(pick(1, 5, 30));
            var lookup = new RetrieveRequest(ids(), PayloadSelector.ALL, VectorSelector.of(name));
            List<Function<CollectionClient, ?>> calls = List.of(
                    points -> points.upsert(batch),
                    points -> points.delete(deleted),
                    points -> points.query(query),
                    points -> points.queryAsync(query).join(),
                    points -> points.retrieve(lookup),
                    points -> points.retrieveAsync(lookup).join());
            for (Function<CollectionClient, ?> call : calls) {
                String outcome = same("keyed", points -> call.apply(points.withShardKey(key)));
                assertThat(outcome).doesNotContain("Exception");
            }
            assertSamePoints("keyed");
        }
        assertThat(plain.changes("keyed"))
                .isNotEmpty()
                .hasToString(general.changes("keyed").toString());
    }

    @Test
    void largeRequestsHaveTheSamePartsAndResults() {
        administer(admin -> admin.createCollection("large", 2, Metric.DOT));
        Map<String, String> payload = Map.of("text", "x".repeat(40_000));
        List<Point> wide = LongStream.range(0, IDS)
                .mapToObj(id -> Point.of(id, vector(), payload))
                .toList();
        same("large", points -> points.upsert(wide));
        same("large", points -> points.query(nearest(1, 1).limit(IDS)));
        List<Point> many = LongStream.range(IDS, 2500)
                .mapToObj(id -> Point.of(id, vector()))
                .toList();
        same("large", points -> points.upsert(many));
        assertSamePoints("large");
    }

    @Test
    void invalidCallsFailAlikeAndWriteNothing() {
        administer(admin -> admin.createCollection("invalid", 2, Metric.DOT));
        for (float[] vector : new float[][] {{}, {1}, {3e38f, 0}}) {
            assertThat(same("invalid", points -> points.query(nearest(vector)))).contains("Exception");
            assertThat(same("invalid", points -> points.upsert(Point.of(1, new float[2]), Point.of(2, vector))))
                    .contains("Exception");
        }
        for (String key : List.of("\ud83d", "k".repeat(100_000))) {

            same(
                    "invalid",
                    points -> points.upsert(
                            Point.of(1, new float[2]).payload(Payloads.empty().put(key, 1))));
        }
        same("invalid", points -> points.query(nearest(1, 1).where(Filter.hasVector("absent"))));
        same("invalid", points -> points.query(nearest(1, 1).using("absent")));
        same("invalid", points -> points.withShardKey(ShardKey.of(1)).query(nearest(1, 1)));
        same("invalid", points -> points.query(nearest(1, 1).ef(Integer.MAX_VALUE)));
        same(
                "invalid",
                points -> points.query(nearest(1, 1).where(Filter.field("a").eq("k".repeat(100_000)))));
        QueryRequest unpaired = nearest(1, 1).where(Filter.field("a").eq("\ud83d"));
        assertThat(List.of(plain, general))
                .map(side -> side.observe("invalid", points -> points.query(unpaired))
                        .toString())
                .allMatch(error -> error.contains("MALFORMED_REQUEST, the value cannot be encoded"));
        same("invalid", points -> points.upsert(List.of()));
        same("invalid", points -> points.retrieveAsync(RetrieveRequest.of()).join());
        assertSamePoints("invalid");
    }

    @Test
    void staleSchemaHasTheSameEffect() {
        administer(admin -> admin.createCollection("stale", 2, Metric.DOT));
        callEverything("stale");
        administer(admin -> admin.collection("stale").addVector("other", VectorSpec.dense(1, Metric.DOT)));
        administer(admin ->
                admin.collection("stale").upsert(Point.of(2, new float[2]).vector("other", 1)));
        callEverything("stale");
        administer(admin -> admin.collection("stale").dropVector(""));
        callEverything("stale");
        for (VectorSpec spec : List.of(
                VectorSpec.dense(2, Metric.EUCLIDEAN),
                VectorSpec.multi(2, Metric.DOT),
                VectorSpec.dense(3, Metric.DOT))) {
            administer(admin -> admin.dropCollection("stale"));
            administer(admin ->
                    admin.createCollection("stale", CollectionSchema.empty().withVector("", spec)));
            callEverything("stale");
        }
    }

    @Test
    void eachCallNoticesThatItsVectorWasRedefined() {
        VectorSpec original = VectorSpec.dense(2, Metric.DOT);
        administer(admin -> admin.createCollection("redefined", 2, Metric.DOT).addVector("v", original));
        List<Function<CollectionClient, ?>> calls = List.of(
                points -> points.upsert(Point.of(1).vector("v", 1e9f, 2)),
                points -> points.queryAsync(nearest(1, 0).using("v")).join(),
                points -> points.retrieve(RetrieveRequest.of(1).withVectors(VectorSelector.of("v"))));
        for (VectorSpec spec : List.of(VectorSpec.multi(2, Metric.DOT), VectorSpec.dense(3, Metric.DOT))) {
            for (Function<CollectionClient, ?> call : calls) {
                redefine(original);
                same("redefined", points -> points.describe().schema());
                redefine(spec);
                String outcome = same("redefined", call);
                assertThat(spec.dimension() == 3 || !outcome.contains("Exception"))
                        .as(outcome)
                        .isTrue();
                assertSamePoints("redefined");
            }
        }
    }

    private static void redefine(VectorSpec spec) {
        administer(admin -> admin.collection("redefined").dropVector("v"));
        administer(admin -> admin.collection("redefined").addVector("v", spec));
    }

    @Test
    void everyCallFollowsAnAliasSwitch() {
        List<String> targets = List.of("blue", "green");
        targets.forEach(name -> administer(admin -> admin.createCollection(name, 2, Metric.DOT)
                .upsert(Point.of(2, new float[2], Map.of("in", name)), Point.of(3, new float[2]))));
        for (Function<CollectionClient, ?> call : calls()) {
            for (String target : targets) {
                administer(admin -> admin.updateAliases(AliasAction.create("current", target)));
                same("current", call);
                assertThat(plain.client.collection("current").info().name()).isEqualTo(target);
                targets.forEach(MessageFamiliesTest::assertSamePoints);
            }
        }
        administer(admin -> admin.dropCollection("green"));
        calls().forEach(call -> assertThat(same("current", call)).contains("UNKNOWN_COLLECTION"));
    }

    private static List<Function<CollectionClient, ?>> calls() {
        return List.of(
                points -> points.query(nearest(1, 0)),
                points -> points.queryAsync(nearest(1, 0)).join(),
                points -> points.upsert(Point.of(1, new float[] {1, 2})),
                points -> points.upsert(Point.of(4, new float[] {5, 2})),
                points -> points.query(nearest(0, 1)),
                points -> points.retrieve(RetrieveRequest.of(2, 1).withVectors(VectorSelector.ALL)),
                points -> points.delete(3));
    }

    private static void callEverything(String name) {
        calls().forEach(call -> same(name, call));
    }

    /** Returns numbers and UUIDs, with repeats. */
    private List<PointId> ids() {
        return random.ints(random.nextInt(2, 16), 0, IDS)
                .mapToObj(id -> id % 3 == 0 ? PointId.of(new UUID(-id, id)) : PointId.of(id))
                .toList();
    }

    private Filter filter() {
        return pick(
                Filter.all(),
                Filter.field("z").lt(2),
                Filter.not(Filter.field("z").lt(2)),
                Filter.hasId(ids()));
    }

    /** Returns one of nine vectors, so that many scores are tied. */
    private float[] vector() {
        return new float[] {random.nextInt(-1, 2), random.nextInt(-1, 2)};
    }

    private Point point(PointId id) {
        String payload = pick(
                "{}", "{'z':1,'a':[1.0,null,{'é':'😀'}]}", "{'n':123456789012345678901234567890,'f':-0.0,'g':1e-7}");
        Point point = Point.of(id).payload(Payloads.parse(payload.replace('\'', '"')));
        return random.nextInt(IDS) == 0 ? point : point.vector("", vector());
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
