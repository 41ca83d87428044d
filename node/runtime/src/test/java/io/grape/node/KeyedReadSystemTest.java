package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.PlainMessages;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.CountResult;
import io.grape.client.collection.ScrollPage;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.key.StoredIds;
import io.grape.model.query.Expression;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.grape.model.query.LookupFrom;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a collection whose keys all use the same ids, and compares the results with a collection of one key's points. */
@Tag("extended")
class KeyedReadSystemTest {
    private static final CollectionSchema SCHEMA = CollectionSchema.of(2, Metric.DOT)
            .withVector("words", VectorSpec.bm25())
            .withIndex("n", IndexType.INTEGER);
    private static final List<ShardKey> KEYS = List.of(
            ShardKey.of(1), ShardKey.of(-1), ShardKey.of("1"), ShardKey.of("a"), ShardKey.of("b"), ShardKey.of("c"));
    private static final ShardKey KEY = KEYS.get(3);
    private static final ShardKey UNKNOWN = ShardKey.of("unknown");
    private static final List<PointId> IDS = IntStream.range(0, 200)
            .mapToObj(i -> i < 60 ? PointId.of(i) : PointId.of(new UUID(-1000 + i / 2, i)))
            .toList();
    private static final QueryRequest DENSE = QueryRequest.nearest(1, 2).limit(90);
    private static final QueryRequest TEXT =
            QueryRequest.text("w1 w2").using("words").limit(70);
    private static final QueryRequest ID_ORDER = QueryRequest.of(new Query.IdOrder());

    /** All of these have many ties. */
    private static final List<QueryRequest> RANKINGS = List.of(
            DENSE,
            TEXT,
            ID_ORDER.limit(80),
            QueryRequest.of(Query.OrderBy.asc("n")).limit(50),
            QueryRequest.of(new Query.Context(List.of(new Query.Pair(Vector.dense(1, 0), Vector.dense(0, 1))))),
            QueryRequest.rrf(DENSE, TEXT).limit(50),
            QueryRequest.formula(Expression.variable("n"), DENSE, TEXT).limit(50));

    private static EmbeddedGrape node;
    private static GrapeClient client;
    private static CollectionClient all;
    private static CollectionClient reference;

    @BeforeAll
    static void start(@TempDir Path directory) {
        NodeConfig base = TestNode.config(directory);
        NodeConfig config = new NodeConfig(
                base.nodeId(),
                base.members(),
                base.dataDirectory(),
                base.syncPolicy(),
                base.timing(),
                base.journal(),
                base.aeron(),
                base.limits(),
                TestSettings.groups(64, 3),
                base.index(),
                base.operation());
        node = EmbeddedGrape.start(config, builder -> builder.requestTimeout(Duration.ofSeconds(60)));
        client = node.client();
        all = client.createCollection("keyed", SCHEMA.sharding(Sharding.BY_KEY));
        all.createShardKeys(KEYS);
        KEYS.forEach(key -> all.withShardKey(key).upsert(pointsOf(key)));
        reference = client.createCollection("reference", SCHEMA);
        reference.upsert(pointsOf(KEY));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static List<Point> pointsOf(ShardKey key) {
        SplittableRandom random = new SplittableRandom(KEYS.indexOf(key));
        return IDS.stream()
                .map(id -> new Point(
                        id,
                        Map.of(
                                "", Vector.dense(random.nextInt(3), random.nextInt(3)),
                                "words", Vector.text("w" + random.nextInt(5))),
                        Payloads.of(Map.of("n", random.nextInt(5), "key", KEYS.indexOf(key)))))
                .toList();
    }

    private static List<String> describe(Iterable<Hit> hits) {
        List<String> lines = new ArrayList<>();
        hits.forEach(hit -> lines.add(hit.id() + " " + hit.score() + " " + hit.payload()));
        return lines;
    }

    private static void assertLikeReference(Function<CollectionClient, Iterable<Hit>> read) {
        Iterable<Hit> hits = read.apply(all.withShardKey(KEY));
        assertThat(hits).extracting(Hit::shardKey).containsOnly(KEY);
        assertThat(describe(hits)).isEqualTo(describe(read.apply(reference)));
    }

    private static void assertFailsWith(ErrorCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    private static List<Hit> hitsOf(List<HitGroup> groups) {
        return groups.stream().flatMap(group -> group.hits().stream()).toList();
    }

    private static int shardOf(ShardKey key) {
        return client.shards()
                .table()
                .shardOf(all.info().id(), new StoredIds(key).keyRecord().high(), 0);
    }

    @Test
    void keyRanksLikeACollectionOfItsOwn() {
        Filter listed = Filter.hasId(IDS.subList(40, 90));
        for (QueryRequest query : RANKINGS) {
            assertLikeReference(points -> points.queryAsync(query).join());
            assertLikeReference(points -> points.query(query.where(listed).offset(3)));
            assertLikeReference(points ->
                    hitsOf(points.queryGroups(query.limit(4).groupBy("n").groupSize(9))));
        }
        assertLikeReference(
                points -> hitsOf(points.queryGroups(DENSE.where(listed).groupBy("n"))));
        assertLikeReference(points -> points.query(QueryRequest.formula(new Expression.Condition(listed), DENSE)));
        assertLikeReference(points -> points.query(DENSE.limit(10).mmr(0.5f, 50)));
        assertLikeReference(
                points -> points.query(QueryRequest.rrf(QueryRequest.recommend(IDS.subList(58, 62), List.of()))));
    }

    @Test
    void keyIsListedAndCountedLikeACollectionOfItsOwn() {
        assertLikeReference(points -> points.scrollAll(ScrollRequest.all().limit(37)));
        assertLikeReference(
                points -> points.scroll(ScrollRequest.all().offset(IDS.get(99))).points());
        assertLikeReference(points ->
                points.retrieveAsync(RetrieveRequest.of(IDS.reversed())).join());
        CollectionClient one = all.withShardKey(KEY);
        assertThat(one.count().points()).isEqualTo(IDS.size());
        assertThat(one.facet(FacetRequest.of("n"))).isEqualTo(reference.facet(FacetRequest.of("n")));
        MatrixRequest matrix = MatrixRequest.of(99, 3).where(Filter.hasId(IDS.subList(55, 75)));
        assertThat(one.matrix(matrix)).isEqualTo(reference.matrix(matrix));
        assertThat(all.matrix(matrix).ids())
                .isNotEmpty()
                .isSorted()
                .doesNotHaveDuplicates()
                .isSubsetOf(IDS);
    }

    @Test
    void tiesAcrossKeysDoNotDependOnTheLimit() {
        for (QueryRequest query : RANKINGS) {
            List<String> first = describe(all.query(query));
            assertThat(first).isEqualTo(describe(all.query(query.limit(2000))).subList(0, query.limit()));
            assertThat(describe(all.query(query.shardKey(new ShardKeySelector.Keys(KEYS)))))
                    .isEqualTo(first);
        }
    }

    @Test
    void pointsThatShareAnIdStayApart() {
        QueryRequest oneId = DENSE.where(Filter.hasId(List.of(IDS.get(7))));
        assertThat(all.query(QueryRequest.rrf(oneId, oneId)).hits())
                .extracting(Hit::shardKey)
                .containsExactlyInAnyOrderElementsOf(KEYS);
        // Each round must exclude only the point that it has seen, not its id.
        assertThat(hitsOf(all.queryGroups(
                        QueryRequest.rrf(oneId.limit(1)).groupBy("key").groupSize(1))))
                .extracting(Hit::shardKey)
                .containsExactlyInAnyOrderElementsOf(KEYS);
        assertThat(all.count().points()).isEqualTo(KEYS.size() * IDS.size());
    }

    @Test
    void pagesEndBetweenIdsAndReturnEveryPoint() {
        for (CollectionClient points : List.of(all, all.withShardKeys(new ShardKeySelector.Keys(KEYS)))) {
            ScrollPage page =
                    points.scroll(ScrollRequest.all().offset(IDS.get(55)).limit(65));
            assertThat(page.points()).hasSize(10 * KEYS.size());
            assertThat(page.nextOffset()).isEqualTo(IDS.get(65));
            assertThat(points.retrieve(RetrieveRequest.of(IDS.subList(55, 65)))).isEqualTo(page.points());
            for (int limit : new int[] {1, 3, 6, 7}) {
                assertPagesAreComplete(
                        points, ScrollRequest.all().offset(IDS.get(190)).limit(limit));
                assertPagesAreComplete(
                        points,
                        ScrollRequest.where(Filter.field("n").lt(3))
                                .offset(IDS.get(180))
                                .limit(limit));
            }
            assertThat(describe(points.scrollAll(ScrollRequest.all().limit(97))))
                    .hasSize(KEYS.size() * IDS.size())
                    .doesNotHaveDuplicates();
        }
    }

    private static void assertPagesAreComplete(CollectionClient points, ScrollRequest request) {
        List<Hit> seen = new ArrayList<>();
        for (PointId offset = request.offset(); offset != null; ) {
            ScrollPage page = points.scroll(request.offset(offset));
            if (page.points().size() > request.limit()) {
                assertThat(page.points())
                        .extracting(Hit::id)
                        .containsOnly(page.points().getFirst().id());
            }
            seen.addAll(page.points());
            offset = page.nextOffset();
        }
        assertThat(describe(seen)).isEqualTo(describe(points.scrollAll(request.limit(999))));
    }

    @Test
    void exampleMustBeUnambiguousAndExcludesOnlyItself() {
        QueryRequest byId = QueryRequest.nearest(IDS.get(7)).where(Filter.hasId(7));
        assertThatThrownBy(() -> all.query(byId)).hasMessageContaining("id 7 is ambiguous");
        assertThatThrownBy(() -> all.query(QueryRequest.recommend(IDS.reversed(), List.of())))
                .hasMessageContaining("ambiguous");
        assertThatThrownBy(() -> reference.query(byId.lookupFrom(new LookupFrom("keyed", null))))
                .hasMessageContaining("ambiguous");

        QueryRequest ofKey = byId.lookupFrom(new LookupFrom("keyed", null, ShardKeySelector.of(KEY)));
        for (List<Hit> hits : List.of(
                all.query(ofKey).hits(),
                hitsOf(all.queryGroups(ofKey.groupBy("key"))),
                hitsOf(all.queryGroups(
                        QueryRequest.rrf(ofKey.limit(1)).groupBy("key").groupSize(1))))) {
            assertThat(hits).extracting(Hit::shardKey).hasSize(KEYS.size() - 1).doesNotContain(KEY);
        }
    }

    @Test
    void groupGetsTheLookupOfItsOnlyKey() {
        GroupsRequest.Lookup keyed = GroupsRequest.Lookup.in("keyed");
        assertThat(all.queryGroups(DENSE.groupBy("key").lookup(keyed)))
                .hasSize(KEYS.size())
                .allMatch(group ->
                        group.lookup().shardKey().equals(group.hits().getFirst().shardKey()));

        GroupsRequest mixed = DENSE.limit(2).groupBy("n").groupSize(100);
        assertThat(all.queryGroups(mixed.lookup(keyed)))
                .extracting(HitGroup::lookup)
                .containsOnlyNulls();
        assertThat(reference.queryGroups(mixed.lookup(keyed)))
                .extracting(HitGroup::lookup)
                .containsOnlyNulls();
        assertThat(all.queryGroups(mixed.lookup(GroupsRequest.Lookup.in("reference"))))
                .extracting(HitGroup::lookup)
                .hasSize(2)
                .doesNotContainNull();
    }

    @Test
    void otherCollectionMayLackSomeKeysOfTheQuery() {
        CollectionClient partial = client.createCollection("partial", SCHEMA.sharding(Sharding.BY_KEY));
        partial.createShardKey(KEY);
        partial.withShardKey(KEY).upsert(pointsOf(KEY));
        QueryRequest byId = QueryRequest.nearest(IDS.get(7)).lookupFrom(new LookupFrom("partial", null));
        ShardKey absent = KEYS.getFirst();

        assertThat(all.query(byId.shardKey(ShardKeySelector.of(absent, KEY))).hits())
                .isNotEmpty();
        assertThat(all.query(byId.shardKey(new ShardKeySelector.WithFallback(absent, KEY)))
                        .hits())
                .isNotEmpty();
        assertFailsWith(ErrorCode.UNKNOWN_POINT, () -> all.withShardKey(absent).query(byId));
        assertThat(all.withShardKey(absent)
                        .query(byId.lookupFrom(new LookupFrom("reference", null)))
                        .hits())
                .isNotEmpty();
        assertThat(all.queryGroups(DENSE.groupBy("key").lookup(GroupsRequest.Lookup.in("partial"))))
                .filteredOn(group -> group.lookup() != null)
                .extracting(group -> group.hits().getFirst().shardKey())
                .containsExactly(KEY);
    }

    @Test
    void queriesOfABatchSelectTheirOwnKeys() {
        List<QueryRequest> batch = new ArrayList<>();
        KEYS.forEach(key -> batch.add(TEXT.shardKey(ShardKeySelector.of(key))));
        batch.add(TEXT.shardKey(ShardKeySelector.of()));
        batch.add(QueryRequest.rrf(DENSE, TEXT));
        for (CollectionClient points : List.of(all, all.withShardKey(KEY))) {
            assertThat(points.queryBatch(batch).stream()
                            .map(KeyedReadSystemTest::describe)
                            .toList())
                    .isEqualTo(batch.stream()
                            .map(query -> describe(points.query(query)))
                            .toList());
        }
        assertThat(all.query(batch.get(KEYS.size())).hits()).isEmpty();
    }

    @Test
    void lookupsUseTheSelectedKeys() {
        LookupFrom other = new LookupFrom("keyed", null, ShardKeySelector.of(KEYS.getFirst()));
        Vector example = pointsOf(KEYS.getFirst()).get(70).vectors().get("");
        CollectionClient one = all.withShardKey(KEY);
        assertThat(describe(one.query(
                        QueryRequest.nearest(IDS.get(70)).lookupFrom(other).limit(999))))
                .isEqualTo(
                        describe(reference.query(QueryRequest.nearest(example).limit(999))));
        assertThat(one.queryGroups(DENSE.groupBy("n").lookup(GroupsRequest.Lookup.in("keyed"))))
                .extracting(group -> group.lookup().shardKey())
                .containsOnly(KEY);
    }

    @Test
    void unknownKeyHasNoPointsUnlessItHasAFallback() {
        assertThat(all.query(DENSE.shardKey(ShardKeySelector.of(KEY, UNKNOWN))).hits())
                .extracting(Hit::shardKey)
                .containsOnly(KEY);
        assertThat(all.withShardKey(UNKNOWN).count().points()).isZero();
        assertFailsWith(ErrorCode.BAD_REQUEST, () -> reference.withShardKey(KEY).count());
        assertFailsWith(ErrorCode.BAD_REQUEST, () -> reference.withShardKey(KEY).query(DENSE));
        for (ShardKeySelector selector : List.of(
                new ShardKeySelector.WithFallback(UNKNOWN, KEY), new ShardKeySelector.WithFallback(KEY, UNKNOWN))) {
            assertThat(all.query(DENSE.shardKey(selector)).hits())
                    .extracting(Hit::shardKey)
                    .containsOnly(KEY);
        }
        assertThat(all.shardKeys()).isEqualTo(KEYS);
        assertThat(reference.shardKeys()).isEmpty();
    }

    @Test
    void clientThatKnowsNoKeysFindsEveryPointOrIsRejected() {
        CollectionInfo keyed = all.info();
        var unaware =
                new CollectionInfo(new CollectionDefinition(keyed.id(), keyed.name(), List.of(), SCHEMA, 0), 0, 0, 0);
        float[] query = new float[SCHEMA.denseDefault().spec().dimension()];
        assertFailsWith(
                ErrorCode.BAD_REQUEST, () -> PlainMessages.search(client, unaware, query, 1, SearchOptions.DEFAULT));
        assertFailsWith(ErrorCode.BAD_REQUEST, () -> PlainMessages.get(client, unaware, 1));

        RetrieveRequest lookup = RetrieveRequest.of(List.of(IDS.getFirst()));
        assertThat(client.collection(unaware).retrieve(lookup))
                .hasSize(KEYS.size())
                .isEqualTo(all.retrieve(lookup));
    }

    @Test
    void readFollowsItsKeyThroughAMigrationAndAsksOneGroup() {
        int shard = shardOf(KEY);
        int destination = client.shards().table().groupOf(shard) % 3 + 1;
        client.shards().move(shard, destination);
        Wait.until("the destination to serve the key", () -> {
            assertLikeReference(points -> points.query(DENSE));
            assertThat(all.shardKeys()).isEqualTo(KEYS);
            CountResult count = all.withShardKey(KEY).count();
            assertThat(count.points()).isEqualTo(IDS.size());
            assertThat(count.positions()).hasSize(1);
            return count.positions().getFirst().groupId() == destination;
        });
        assertThat(all.withShardKey(KEY)
                        .withConsistency(Consistency.LOCAL)
                        .count()
                        .points())
                .isEqualTo(IDS.size());
    }

    @Test
    void keysAreListedInSeveralPages() {
        CollectionClient many = client.createCollection("many", SCHEMA.sharding(Sharding.BY_KEY));
        List<ShardKey> keys = IntStream.range(0, 14_000).mapToObj(ShardKey::of).toList();
        many.createShardKeys(keys);
        assertThat(many.shardKeys()).isEqualTo(keys);
    }
}
