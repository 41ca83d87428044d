package io.grape.node;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.query.QueryRequest.nearest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the searches and lookups of the callback API with those of the collection API. */
@ParameterizedClass(name = "{0} groups")
@ValueSource(ints = {1, 3})
class CallbackReadsSystemTest {
    private static final long SEED = Long.getLong("grape.test.seed", 1);
    private static final float[] QUERY = {1, 2, 3};
    private static final List<ShardKey> KEYS = List.of(ShardKey.of(1), ShardKey.of("1"), ShardKey.of("änn"));
    private static final List<String> VECTORS = new ArrayList<>();

    /** Numbers, and UUIDs on both sides of the range whose stored form differs. */
    private static final List<PointId> IDS = IntStream.range(0, 150)
            .mapToObj(i -> i < 70 ? PointId.of(i - 5) : PointId.of(new UUID(i - 110, i)))
            .toList();

    private static GrapeNode node;
    private static GrapeClient client;
    private static CallbackReads reads;
    private static CollectionClient plain;
    private static CollectionClient keyed;

    @Parameter
    int groups;

    @BeforeParameterizedClassInvocation
    static void start(int groups, @TempDir Path directory) {
        TestNode testNode = new TestNode(directory.resolve("groups-" + groups), 16, groups);
        node = testNode.launchAndAwaitLeader();
        client = testNode.connect();
        reads = new CallbackReads(client.callbacks(Duration.ofSeconds(60)), Consistency.LINEARIZABLE);
        CollectionSchema schema = CollectionSchema.of(3, Metric.COSINE)
                .withVector("words", VectorSpec.sparse())
                .withVector("tokens", VectorSpec.multi(3, Metric.DOT))
                .withIndex("year", IndexType.INTEGER);
        VECTORS.clear();
        VECTORS.add("");
        for (Metric metric : Metric.values()) {
            for (Datatype datatype : List.of(Datatype.FLOAT32, Datatype.FLOAT16, Datatype.UINT8, Datatype.TURBO4)) {
                VECTORS.add(metric + "-" + datatype);
                schema = schema.withVector(
                        VECTORS.getLast(), VectorSpec.dense(3, metric).datatype(datatype));
            }
        }
        Random random = new Random(SEED);
        plain = client.createCollection("plain", schema.withExpiry("until"));
        plain.upsert(points(random));
        keyed = client.createCollection("keyed", schema.withExpiry("until").sharding(Sharding.BY_KEY));
        keyed.createShardKeys(KEYS);
        KEYS.forEach(key -> keyed.withShardKey(key).upsert(points(random)));
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    static void stop() {
        client.close();
        node.close();
    }

    /** Some points lack a vector or the payload, some have expired, and many scores tie. */
    private static List<Point> points(Random random) {
        List<Point> points = new ArrayList<>();
        for (PointId id : IDS) {
            Point point = Point.of(id);
            for (String name : VECTORS) {
                point = random.nextInt(10) == 0 ? point : point.vector(name, vector(random));
            }
            Map<String, Object> payload = Map.of(
                    "year", random.nextInt(10),
                    "tag", "é".repeat(random.nextInt(4)),
                    "cast", List.of(Map.of("age", random.nextInt(4)), Map.of("age", random.nextInt(4))),
                    "until", random.nextInt(8) == 0 ? "2001-01-01T00:00:00Z" : "2201-01-01T00:00:00Z");
            points.add(random.nextInt(10) == 0 ? point : point.payload(payload));
        }
        return points;
    }

    private static float[] vector(Random random) {
        return new float[] {1 + random.nextInt(4), random.nextInt(4), random.nextInt(4)};
    }

    private static Filter filter(Random random) {
        return switch (random.nextInt(7)) {
            case 0 -> Filter.all();
            case 1 -> field("year").lt(random.nextInt(10));
            case 2 -> field("tag").eq("é".repeat(random.nextInt(4)));
            case 3 -> field("cast").nested(field("age").eq(random.nextInt(4)));
            case 4 -> Filter.hasId(someIds(random));
            case 5 -> Filter.not(filter(random));
            default -> filter(random).or(filter(random));
        };
    }

    private static List<PointId> someIds(Random random) {
        List<PointId> ids = new ArrayList<>(IDS);
        ids.add(PointId.of(999));
        Collections.shuffle(ids, random);
        return ids.subList(0, 1 + random.nextInt(IDS.size()));
    }

    private static void assertFails(ErrorCode code, String text, Runnable call) {
        assertThatThrownBy(call::run)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        GrapeException.class, error -> assertThat(error.code()).isEqualTo(code));
    }

    @Test
    void searchesEqualThoseOfTheCollectionApi() {
        Random random = new Random(SEED);
        int hits = 0;
        for (int round = 0; round < 300; round++) {
            String name = VECTORS.get(round % VECTORS.size());
            Filter first = filter(random);
            Filter second = random.nextBoolean() ? Filter.all() : filter(random);
            float[] vector = vector(random);
            int k = 1 + random.nextInt(random.nextBoolean() ? 10 : 200);
            QueryRequest query =
                    nearest(vector).using(name).where(first).where(second).limit(k);
            SearchOptions options =
                    SearchOptions.DEFAULT.where(first).using(name).where(second);
            if (random.nextInt(4) == 0) {
                query = query.withPayload(PayloadSelector.NONE);
            } else {
                options = options.withPayload();
            }
            CollectionClient collection = plain;
            if (random.nextBoolean()) {
                ShardKey key = KEYS.get(random.nextInt(KEYS.size()));
                collection = keyed.withShardKey(key);
                options = options.withShardKey(key);
            }
            List<String> found = reads.search(collection.info(), vector, k, options);
            assertThat(found)
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo(CallbackReads.ofSearch(collection.query(query).hits()));
            hits += found.size();
        }
        assertThat(hits).isGreaterThan(1000);
    }

    @Test
    void lookupsEqualThoseOfTheCollectionApi() {
        Random random = new Random(SEED);
        for (int round = 0; round < 150; round++) {
            String name = VECTORS.get(round % VECTORS.size());
            List<PointId> ids = someIds(random);
            RetrieveRequest request = RetrieveRequest.of(ids).withPayload(PayloadSelector.NONE);
            GetOptions options = GetOptions.DEFAULT;
            if (random.nextBoolean()) {
                request = request.withPayload(PayloadSelector.ALL);
                options = options.withPayload();
            }
            if (random.nextBoolean()) {
                request = request.withVectors(VectorSelector.of(name));
                options = options.withVector(name);
            }
            CollectionClient collection = plain;
            if (random.nextBoolean()) {
                ShardKey key = KEYS.get(random.nextInt(KEYS.size()));
                collection = keyed.withShardKey(key);
                options = options.withShardKey(key);
            }
            assertThat(reads.get(collection.info(), ids, options))
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo(CallbackReads.ofGet(collection.retrieve(request), name));
        }
    }

    @Test
    void vectorMustExistAndBeDense() {
        for (String name : List.of("unknown", "words", "tokens")) {
            String message = "has no dense vector named";
            SearchOptions search = SearchOptions.DEFAULT.using(name);
            assertFails(ErrorCode.UNKNOWN_VECTOR, message, () -> reads.search(plain.info(), QUERY, 1, search));
            GetOptions get = GetOptions.DEFAULT.withVector(name);
            assertFails(ErrorCode.UNKNOWN_VECTOR, message, () -> reads.get(plain.info(), IDS, get));
        }
        SearchOptions named = SearchOptions.DEFAULT.using(VECTORS.getLast());
        assertFails(
                ErrorCode.DIMENSION_MISMATCH, "expects 3", () -> reads.search(plain.info(), new float[2], 1, named));
        assertFails(ErrorCode.EMPTY_BATCH, "one id", () -> reads.get(plain.info(), List.of(), GetOptions.DEFAULT));
    }

    @Test
    void shardKeyMustFitTheCollection() {
        assertKeyFails(ErrorCode.BAD_REQUEST, "does not have custom sharding", plain, KEYS.getFirst());
        String missing = "Shard key not specified";
        assertFails(ErrorCode.BAD_REQUEST, missing, () -> reads.search(keyed.info(), QUERY, 1, SearchOptions.DEFAULT));
        assertFails(ErrorCode.BAD_REQUEST, missing, () -> reads.get(keyed.info(), IDS, GetOptions.DEFAULT));
        assertThatThrownBy(() -> SearchOptions.DEFAULT.withShardKey(ShardKey.of("x".repeat(1025))))
                .hasMessageContaining("1024");

        ShardKey unknown = ShardKey.of("unknown");
        assertThat(reads.search(keyed.info(), QUERY, 1, SearchOptions.DEFAULT.withShardKey(unknown)))
                .isEmpty();
        assertThat(reads.get(keyed.info(), IDS, GetOptions.DEFAULT.withShardKey(unknown)))
                .isEmpty();
    }

    private static void assertKeyFails(ErrorCode code, String text, CollectionClient collection, ShardKey key) {
        assertFails(
                code, text, () -> reads.search(collection.info(), QUERY, 1, SearchOptions.DEFAULT.withShardKey(key)));
        assertFails(code, text, () -> reads.get(collection.info(), IDS, GetOptions.DEFAULT.withShardKey(key)));
    }

    @Test
    void filterIsCheckedWhenItIsPrepared() {
        Filter large = Filter.hasId(LongStream.range(0, 100_000).toArray());
        assertFails(ErrorCode.MESSAGE_TOO_LARGE, "is 65536", () -> SearchOptions.DEFAULT.where(large));
        assertThatThrownBy(() -> SearchOptions.DEFAULT.where(Filter.slice(0, 0)))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("slice");

        Filter allowed = Filter.hasId(LongStream.range(0, 3_000).toArray());
        assertThat(reads.search(
                        plain.info(),
                        QUERY,
                        99,
                        SearchOptions.DEFAULT.where(allowed).withPayload()))
                .isNotEmpty()
                .isEqualTo(CallbackReads.ofSearch(
                        plain.query(nearest(QUERY).where(allowed).limit(99)).hits()));
    }

    @Test
    void staleCollectionInfoIsReported() {
        CollectionClient changing = client.createCollection("changing", 3, Metric.DOT);
        CollectionInfo without = changing.info();
        CollectionInfo stale = changing.addVector("v", VectorSpec.dense(3, Metric.DOT));
        SearchOptions options = SearchOptions.DEFAULT.using("v");
        assertFails(ErrorCode.UNKNOWN_VECTOR, "current CollectionInfo", () -> reads.search(without, QUERY, 1, options));
        changing.dropVector("v");
        assertFails(ErrorCode.UNKNOWN_VECTOR, "no dense vector", () -> reads.search(stale, QUERY, 1, options));
        changing.addVector("v", VectorSpec.dense(3, Metric.EUCLIDEAN));
        assertFails(ErrorCode.STALE_CATALOG, "from DOT to EUCLIDEAN", () -> reads.search(stale, QUERY, 1, options));
        client.dropCollection("changing");
        assertFails(ErrorCode.UNKNOWN_COLLECTION, "collection", () -> reads.search(stale, QUERY, 1, options));
    }

    @Test
    void strictModeLimitsSearches() {
        CollectionInfo strict = client.createCollection(
                        "strict", CollectionSchema.of(3, Metric.DOT).withIndex("year", IndexType.INTEGER))
                .setStrictMode(StrictMode.enabled(true)
                        .limit(StrictMode.Limit.MAX_QUERY_LIMIT, 5)
                        .limit(StrictMode.Limit.FILTER_MAX_CONDITIONS, 1)
                        .limit(StrictMode.Limit.CONDITION_MAX_SIZE, 2)
                        .allow(StrictMode.Permission.UNINDEXED_FILTERING_RETRIEVE, false));
        SearchOptions allowed = SearchOptions.DEFAULT.where(field("year").in(1, 2));
        assertThat(reads.search(strict, QUERY, 5, allowed)).isEmpty();
        ErrorCode code = ErrorCode.STRICT_MODE_VIOLATION;
        assertFails(code, "max_query_limit", () -> reads.search(strict, QUERY, 6, allowed));
        Map.of(
                        "filter_max_conditions", allowed.where(field("year").gt(0)),
                        "condition_max_size",
                                SearchOptions.DEFAULT.where(field("year").in(1, 2, 3)),
                        "tag", SearchOptions.DEFAULT.where(field("tag").eq("a")))
                .forEach((text, options) -> assertFails(code, text, () -> reads.search(strict, QUERY, 5, options)));
    }

    @Test
    @Tag("extended")
    void largeResultsAreCompleteOrRejected() {
        CollectionClient large = client.createCollection("large", 3, Metric.EUCLIDEAN);
        large.upsert(LongStream.range(0, 20_000)
                .mapToObj(id ->
                        Point.of(id, new float[] {id, 0, 0}, Map.of("n", id < 19_900 ? id : "x".repeat(50_000))))
                .toList());
        Filter small = field("n").gte(0);
        SearchOptions options = SearchOptions.EXACT.withPayload();
        assertThat(reads.search(large.info(), QUERY, MessageLimits.MAX_K, options.where(small)))
                .isEqualTo(CallbackReads.ofSearch(
                        large.query(nearest(QUERY).where(small).exact(true).limit(MessageLimits.MAX_K))
                                .hits()));
        assertFails(
                ErrorCode.INVALID_K,
                "16384",
                () -> reads.search(large.info(), QUERY, MessageLimits.MAX_K + 1, options));

        float[] far = {20_000, 0, 0};
        assertThat(reads.search(large.info(), far, 10, options))
                .isEqualTo(CallbackReads.ofSearch(
                        large.query(nearest(far).exact(true)).hits()));
        assertFails(
                ErrorCode.MESSAGE_TOO_LARGE,
                "524288; request fewer",
                () -> reads.search(large.info(), far, 11 * groups, options));
        List<PointId> ids = PointId.list(LongStream.range(19_900, 20_000).toArray());
        assertThat(reads.get(large.info(), ids, GetOptions.DEFAULT.withPayload()))
                .isEqualTo(CallbackReads.ofGet(large.retrieve(RetrieveRequest.of(ids)), ""));
    }
}
