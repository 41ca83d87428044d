package io.grape.node;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.query.Expression.constant;
import static io.grape.model.query.Expression.variable;
import static io.grape.model.query.QueryRequest.nearest;
import static io.grape.model.query.QueryRequest.recommend;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.QueryResult;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.Expression;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.grape.model.query.LookupFrom;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.node.config.NodeConfig;
import io.grape.platform.testing.Wait;
import io.grape.store.config.IndexSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs every kind of read on one group and on three, against scores computed by hand and against each other. */
@Tag("dedicated")
class QuerySystemTest {
    private static final CollectionSchema SCHEMA = CollectionSchema.of(2, Metric.DOT)
            .withVector("line", VectorSpec.dense(1, Metric.EUCLIDEAN))
            .withVector("rows", VectorSpec.multi(1, Metric.DOT))
            .withVector("terms", VectorSpec.sparse())
            .withVector("words", VectorSpec.bm25())
            .withIndex("n", IndexType.INTEGER)
            .withIndex("tags", IndexType.KEYWORD);
    private static final int CHUNKS = 1_900;
    private static final List<String> GROUP_FIELDS = List.of("spread", "runs", "few", "skewed");
    private static final Vector X = Vector.dense(1, 0);
    private static final Vector Y = Vector.dense(0, 1);
    private static final List<EmbeddedGrape> NODES = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) {
        for (int groups : new int[] {1, 3}) {
            NodeConfig base = TestNode.config(directory.resolve("groups-" + groups));
            NodeConfig config = new NodeConfig(
                    base.nodeId(),
                    base.members(),
                    base.dataDirectory(),
                    base.syncPolicy(),
                    base.timing(),
                    base.journal(),
                    base.aeron(),
                    base.limits(),
                    TestSettings.groups(64, groups),
                    withoutAutomaticIndexes(base.index()),
                    base.operation());
            NODES.add(EmbeddedGrape.start(config, client -> client.requestTimeout(Duration.ofSeconds(60))));
            GrapeClient client = NODES.getLast().client();
            client.createCollection("small", SCHEMA)
                    .upsert(List.of(
                            point(
                                    1,
                                    3,
                                    0,
                                    "red fox",
                                    "{'n':10,'tags':['a','b'],'at':{'lat':0,'lon':1},'day':'1970-01-02','o':[{'p':1,'q':2},3]}"),
                            point(2, 1, 1, "red dog", "{'n':30,'tags':'a'}"),
                            point(3, 0, 3, "blue dog", "{'n':20,'tags':'c'}"),
                            point(4, 1, -1, "red cat", "{'tags':1.5}"),
                            Point.of(5)));
            CollectionSchema chunks = SCHEMA;
            for (String field : GROUP_FIELDS) {
                chunks = chunks.withIndex(
                        "indexed." + field, field.equals("skewed") ? IndexType.KEYWORD : IndexType.INTEGER);
            }
            client.createCollection("chunks", chunks)
                    .upsert(IntStream.range(0, CHUNKS)
                            .mapToObj(QuerySystemTest::chunk)
                            .toList());
            SplittableRandom random = new SplittableRandom(7);
            client.createCollection("tied", SCHEMA)
                    .upsert(IntStream.range(0, 300)
                            .mapToObj(id -> point(
                                    id,
                                    random.nextInt(4),
                                    random.nextInt(4),
                                    "w" + random.nextInt(5) + " w" + random.nextInt(9),
                                    "{'n':" + random.nextInt(9) + ",'tags':['t" + random.nextInt(30) + "',"
                                            + random.nextInt(30) + "]}"))
                            .toList());
        }
    }

    private static IndexSettings withoutAutomaticIndexes(IndexSettings index) {
        return new IndexSettings(index.enabled(), index.minRows(), index.builders(), 0);
    }

    @AfterAll
    static void stop() {
        NODES.forEach(EmbeddedGrape::close);
    }

    private static ObjectNode json(String text) {
        return Payloads.parse(text.replace('\'', '"'));
    }

    private static Point point(long id, int x, int y, String text, String payload) {
        return Point.of(id, new float[] {x, y})
                .vector("line", y)
                .vector("rows", Vector.multi(new float[] {x}, new float[] {y}))
                .vector("terms", term(x, y))
                .vector("words", Vector.text(text))
                .payload(json(payload));
    }

    private static Vector term(int index, float weight) {
        return Vector.sparse(new int[] {index}, new float[] {weight});
    }

    /** Returns the result of a read, which must not depend on the number of groups, apart from the versions. */
    private static <T> T read(String collection, Function<CollectionClient, T> read) {
        List<T> results = NODES.stream()
                .map(node -> read.apply(node.client().fixedCollection(collection)))
                .toList();
        List<String> texts = results.stream()
                .map(result -> result.toString().replaceAll("version=\\d+", ""))
                .toList();
        assertThat(texts.getLast()).isEqualTo(texts.getFirst());
        return results.getLast();
    }

    private static List<Hit> hits(QueryRequest request) {
        return read("small", points -> points.query(request).hits());
    }

    /** Expects pairs of an id and a score. */
    private static void assertHits(QueryRequest request, double... expected) {
        assertHits(hits(request), expected);
    }

    private static void assertHits(List<Hit> hits, double... expected) {
        assertThat(hits.stream()
                        .flatMapToDouble(
                                hit -> Arrays.stream(new double[] {hit.id().number(), hit.score()}))
                        .toArray())
                .containsExactly(expected, within(1e-4));
    }

    private static void assertRejected(QueryRequest request, ErrorCode code, String... fragments) {
        assertThatThrownBy(() -> hits(request))
                .hasMessageContainingAll(fragments)
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void nearestAppliesFiltersThresholdsAndOffsets() {
        assertHits(nearest(X), 1, 3, 2, 1, 4, 1, 3, 0);
        assertHits(nearest(X).offset(1).limit(1), 2, 1);
        assertHits(nearest(X).scoreThreshold(1f), 1, 3);
        assertHits(nearest(X).where(field("n").gte(20)), 2, 1, 3, 0);
        assertHits(nearest(3).using("line").scoreThreshold(3f), 3, 0, 2, 2);
        assertHits(nearest(PointId.of(3)), 2, 3, 1, 0, 4, -3);
        assertHits(
                nearest(PointId.of(3)).lookupFrom(new LookupFrom("small", "")).limit(1), 2, 3);
        assertHits(nearest(Vector.multi(new float[] {2}, new float[] {-1})).using("rows"), 1, 6, 3, 6, 4, 3, 2, 1);
        assertHits(nearest(term(1, 2)).using("terms"), 2, 2, 4, -2);
    }

    @Test
    void keywordSearchUsesStatisticsOfTheWholeCollection() {
        double weight = 2.2 / (1 + 1.2 * (0.25 + 0.75 * 2 / 256));
        double red = weight * Math.log(1 + 1.5 / 3.5);
        double dog = weight * Math.log(1 + 2.5 / 2.5);
        QueryRequest query = QueryRequest.text("red dogs").using("words");
        assertHits(query, 2, red + dog, 3, dog, 1, red, 4, red);
        assertHits(query.where(Filter.hasId(3)), 3, dog);
    }

    @Test
    void textIndexRanksByStatisticsOfAllGroups() {
        CollectionSchema schema = CollectionSchema.of(2, Metric.DOT)
                .withIndex("t", PayloadIndex.of(IndexType.TEXT).scoring(true))
                .withIndex("plain", IndexType.TEXT);
        List<String> texts = List.of("red fox", "red dog dog dog", "blue dog", "?", "red red");
        for (EmbeddedGrape node : NODES) {
            CollectionClient points = node.client().createCollection("texts", schema);
            points.upsert(IntStream.range(0, texts.size())
                    .mapToObj(id -> Point.of(id, new float[] {id, 0}, Map.of("t", texts.get(id), "parity", id % 2)))
                    .toList());
            points.delete(4);
        }
        // Three documents have 8 tokens, and two of them have each word.
        double idf = Math.log(1 + 1.5 / 2.5);
        double shortText = idf * 2.2 / (1 + 1.2 * (0.25 + 0.75 * 2 * 3 / 8));
        double longNorm = 1.2 * (0.25 + 0.75 * 4 * 3 / 8);
        double longText = idf * 2.2 * (1 / (1 + longNorm) + 3 / (3 + longNorm));
        QueryRequest query = QueryRequest.fullText("t", "RED dog, red");

        assertTextHits(query, 1, longText, 0, shortText, 2, shortText);
        assertTextHits(query.scoreThreshold((float) shortText + 0.01f), 1, longText);
        assertTextHits(query.prefetch(nearest(X).limit(2)), 2, shortText);
        assertTextHits(
                query.query(new Query.Text("fox", 0, 0)).idfCorpus(Filter.hasId(1, 2)), 0, Math.log(1 + 2.5 / 0.5));
        assertTextHits(QueryRequest.rrf(query.limit(1)), 1, 0.5);
        assertTextHits(QueryRequest.fullText("t", " "));
        List<HitGroup> groups = read("texts", points -> points.queryGroups(query.groupBy("parity")));
        assertThat(groups)
                .extracting(group ->
                        group.hits().stream().map(hit -> hit.id().number()).toList())
                .containsExactly(List.of(1L), List.of(0L, 2L));
        assertThatThrownBy(() -> assertTextHits(query.using("plain"))).hasMessageContaining("with scoring");
        assertThatThrownBy(() -> assertTextHits(query.using(""))).hasMessageContaining("'using' is");
    }

    private static void assertTextHits(QueryRequest request, double... expected) {
        List<Hit> hits = read("texts", points -> points.query(request).hits());
        assertHits(hits, expected);
    }

    @Test
    void idfCorpusRestrictsTheStatisticsButNotTheHits() {
        double weight = 2.2 / (1 + 1.2 * (0.25 + 0.75 * 2 / 256));
        double red = weight * Math.log(1 + 1.5 / 1.5);
        double dog = weight * Math.log(1 + 0.5 / 2.5);
        QueryRequest query = QueryRequest.text("red dogs").using("words");
        assertHits(query.idfCorpus(Filter.hasId(2).or(Filter.hasId(3))), 2, red + dog, 1, red, 4, red, 3, dog);
        assertRejected(nearest(X).idfCorpus(Filter.all()), ErrorCode.BAD_REQUEST, "idf modifier");
    }

    @Test
    void feedbackAddsEveryPairWithDifferentScores() {
        List<Query.ScoredExample> feedback =
                List.of(new Query.ScoredExample(X, 1), new Query.ScoredExample(Y, 3), new Query.ScoredExample(X, 1));
        // x + 2 * 0.5 * 2^2 * (y - x)
        assertHits(QueryRequest.of(new Query.RelevanceFeedback(X, feedback, 1, 2, 0.5f)), 3, 12, 2, 1, 4, -7, 1, -9);
    }

    @Test
    void examplesSteerTheScores() {
        assertHits(recommend(List.of(X), List.of(Y)), 1, 6, 4, 3, 2, 1, 3, -3);
        assertHits(recommend(List.of(X), List.of(Y), Query.Strategy.SUM_SCORES), 1, 3, 4, 2, 2, 0, 3, -3);
        assertHits(
                recommend(List.of(X), List.of(Y), Query.Strategy.BEST_SCORE), 1, 0.875, 4, 0.75, 2, -0.75, 3, -0.875);
        assertHits(recommend(List.of(term(0, 1), term(1, 1)), List.of()).using("terms"), 3, 1.5, 2, 0.5, 4, -0.5);
        assertHits(
                recommend(List.of(), List.of(term(1, 1)), Query.Strategy.SUM_SCORES)
                        .using("terms")
                        .limit(2),
                4,
                1,
                1,
                0);
        assertHits(
                recommend(List.of(Vector.dense(2)), List.of(Vector.dense(1)))
                        .using("rows")
                        .offset(2),
                4,
                3,
                2,
                1);
        assertHits(QueryRequest.discover(Y, new Query.Pair(X, Y)), 1, 1.5, 4, 1.25, 2, 0.75, 3, -0.125);
        assertHits(QueryRequest.of(new Query.Context(List.of(new Query.Pair(X, Y)))), 1, 0, 4, 0, 2, 0, 3, -0.75);
    }

    @Test
    void prefetchesAreRescoredFusedAndDiversified() {
        assertHits(nearest(Y).prefetch(nearest(X).limit(2)), 2, 1, 1, 0);
        assertHits(nearest(Y).prefetch(nearest(X).limit(2)).limit(Integer.MAX_VALUE), 2, 1, 1, 0);
        assertHits(nearest(Y).prefetch(nearest(X).scoreThreshold(9f)));
        assertHits(QueryRequest.rrf(nearest(X).limit(2), nearest(Y).limit(2)), 2, 2 / 3.0, 1, 0.5, 3, 0.5);
        double spread = 1 / (6 * Math.sqrt(2));
        assertHits(
                QueryRequest.dbsf(nearest(X).limit(2), nearest(Y).limit(1)), 1, 0.5 + spread, 3, 0.5, 2, 0.5 - spread);
        assertHits(nearest(0).using("line").mmr(0.9f, 4).limit(2), 1, 0, 3, 3);
    }

    private static QueryRequest formula(Expression score) {
        return QueryRequest.formula(score, nearest(X).limit(1));
    }

    @Test
    void formulasCombineScoresAndPayloads() {
        Expression sum = Expression.score().plus(Expression.score(1)).plus(variable("n"));
        Query withDefault = new Query.Formula(sum, Map.of("n", Payloads.value(12)));
        assertHits(
                QueryRequest.of(withDefault, nearest(X), nearest(Y).limit(1)).scoreThreshold(13f),
                2,
                31,
                3,
                23,
                1,
                13,
                4,
                13);
        assertHits(formula(Expression.condition(field("tags").eq("b")).times(4).apply(Expression.Operator.SQRT)), 1, 2);
        assertHits(formula(Expression.datetimeAt("day")), 1, 86_400);
        assertHits(formula(Expression.geoDistance(new GeoPoint(0, 0), "at").dividedBy(constant(1000))), 1, 111.19508);
        assertHits(formula(variable("n").decay(Expression.Curve.LIN, constant(0), 20)), 1, 0.75);
        assertHits(formula(variable("n").decay(Expression.Curve.EXP, constant(0), 5)), 1, 0.25);
        assertHits(formula(variable("n").decay(Expression.Curve.GAUSS, constant(0), 5)), 1, 0.0625);
        assertHits(
                formula(new Expression.Power(constant(2), new Expression.Divide(constant(1), constant(0), 3.0))), 1, 8);
        assertRejected(formula(variable("absent")), ErrorCode.BAD_REQUEST, "point 1", "absent", "defaults");
        assertRejected(formula(variable("day")), ErrorCode.BAD_REQUEST, "not one number");
        assertRejected(formula(constant(0).apply(Expression.Operator.LN)), ErrorCode.BAD_REQUEST, "-Infinity");
    }

    @Test
    void hitsCarryOnlyWhatIsSelected() {
        QueryRequest fused = QueryRequest.rrf(nearest(X).mmr(0, 2));
        Hit hit = hits(fused.withPayload(PayloadSelector.include("at.lon", "o[].p", "n.x"))
                        .withVectors(VectorSelector.of("terms")))
                .getFirst();
        assertThat(hit.payload()).isEqualTo(json("{'n':10,'at':{'lon':1},'o':[{'p':1},3]}"));
        assertThat(hit.vectors()).isEqualTo(Map.of("terms", term(3, 0)));
        assertThat(hits(fused.withPayload(PayloadSelector.exclude("at", "day", "tags", "o[0].p")))
                        .getFirst()
                        .payload())
                .isEqualTo(json("{'n':10,'o':[{'q':2},3]}"));
        List<Hit> retrieved = read(
                "small",
                points -> points.retrieve(RetrieveRequest.of(5, 9, 2, 5).withVectors(VectorSelector.ALL)));
        assertThat(retrieved)
                .extracting(
                        point -> point.id().number(), point -> point.vectors().size())
                .containsExactly(tuple(5L, 0), tuple(2L, 5));
    }

    @Test
    void fieldsOrderCountAndGroupPoints() {
        assertThat(hits(QueryRequest.of(Query.OrderBy.desc("n").startFrom(20))))
                .extracting(Hit::orderValue)
                .containsExactly(20L, 10L);
        assertHits(QueryRequest.of(new Query.IdOrder()).offset(3), 4, 1, 5, 1);
        long count = read("small", points -> points.count(field("tags").eq("a")).points());
        assertThat(count).isEqualTo(2);
        List<FacetCount> facet =
                read("small", points -> points.facet(FacetRequest.of("tags").limit(2)));
        assertThat(facet).containsExactly(new FacetCount("a", 2), new FacetCount("b", 1));
        List<HitGroup> groups = read(
                "small",
                points -> points.queryGroups(nearest(X).limit(3).groupBy("tags").groupSize(1)));
        assertThat(groups).extracting(HitGroup::key).containsExactly("a", "b", "c");
        groups = read(
                "small",
                points -> points.queryGroups(
                        QueryRequest.rrf(nearest(X)).groupBy("n").lookup(GroupsRequest.Lookup.in("tied"))));
        assertThat(groups).extracting(group -> group.lookup().id()).isEqualTo(PointId.list(10, 30, 20));
        DistanceMatrix matrix =
                read("small", points -> points.matrix(MatrixRequest.of(9, 1).using("line")));
        assertThat(matrix.pairs()).extracting(DistanceMatrix.Pair::b).isEqualTo(PointId.list(2, 1, 2, 1));
    }

    @Test
    void asynchronousBatchesGroupsAndMatricesEqualTheBlockingOnes() {
        CollectionClient points = NODES.getLast().client().collection("small");
        List<QueryRequest> batch = List.of(nearest(X).limit(1), nearest(Y).limit(3));
        GroupsRequest groups = nearest(X).limit(3).groupBy("tags").groupSize(1);
        MatrixRequest matrix = MatrixRequest.of(9, 1).using("line");

        assertThat(points.queryBatchAsync(batch).join())
                .extracting(QueryResult::hits)
                .containsExactly(hits(batch.getFirst()), hits(batch.getLast()));
        assertThat(points.queryGroupsAsync(groups).join()).hasSize(3).isEqualTo(points.queryGroups(groups));
        assertThat(points.matrixAsync(matrix).join().pairs())
                .hasSize(4)
                .isEqualTo(points.matrix(matrix).pairs());
        assertThatThrownBy(points.matrixAsync(matrix.using("absent"))::join)
                .cause()
                .isInstanceOfSatisfying(
                        GrapeException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.UNKNOWN_VECTOR));
    }

    @Test
    void errorsOfTheClientAndOfNodesHaveDetails() {
        GrapeClient client = NODES.getLast().client();
        CollectionClient points = client.collection("small");

        assertThat(detailsOf(() -> points.query(nearest(1, 2, 3).using("line"))))
                .isEqualTo(ErrorDetails.about("line").withValues(1, 3));
        assertThat(detailsOf(() -> points.query(nearest(X).using("absent")))).isEqualTo(ErrorDetails.about("absent"));
        assertThat(detailsOf(() -> client.collection("absent")).subject()).isEqualTo("absent");
        assertThat(detailsOf(() -> points.update(Update.increment(Selector.ids(77), "n", 1))))
                .isEqualTo(ErrorDetails.about("77"));
        assertThat(detailsOf(() -> points.update(Update.delete(Selector.ids(77)).ifVersion(4))))
                .isEqualTo(ErrorDetails.about("77").withValues(4, 0));
        assertThat(detailsOf(() -> client.createNewCollection("small", SCHEMA)))
                .isEqualTo(ErrorDetails.of(ErrorReason.NAME_IS_COLLECTION, "small")
                        .withHint("choose another name or rename that collection"));
    }

    private static ErrorDetails detailsOf(Runnable call) {
        return catchThrowableOfType(GrapeException.class, call::run).details();
    }

    @Test
    void tiesDoNotDependOnTheNumberOfGroups() {
        QueryRequest dense = nearest(1, 2).exact(true).limit(25);
        QueryRequest text = QueryRequest.text("w1 w7").using("words").limit(25);
        List<QueryRequest> queries = List.of(
                dense,
                text,
                dense.mmr(0.7f, 60),
                nearest(1).using("rows"),
                QueryRequest.rrf(dense, text),
                text.prefetch(QueryRequest.dbsf(dense, text)),
                QueryRequest.of(Query.OrderBy.desc("n")),
                QueryRequest.of(Query.OrderBy.asc("n"), dense),
                QueryRequest.formula(variable("n"), text),
                QueryRequest.discover(PointId.of(1), new Query.Pair(X, Y)),
                dense.where(field("n").lt(4)).offset(7));
        List<List<Hit>> results = read(
                "tied",
                points -> points.queryBatch(queries).stream()
                        .map(QueryResult::hits)
                        .toList());
        assertThat(results).allSatisfy(hits -> assertThat(hits).isNotEmpty());
        List<Hit> plain = read(
                "tied",
                points -> points.query(QueryRequest.nearest(1, 2).limit(25).exact(true))
                        .hits());
        assertThat(plain)
                .extracting(Hit::id)
                .isEqualTo(results.getFirst().stream().map(Hit::id).toList());
        List<HitGroup> groups =
                read("tied", points -> points.queryGroups(dense.limit(5).groupBy("tags")));
        assertThat(groups).hasSize(5).allSatisfy(group -> {
            Filter key = new Filter.Match(PayloadPath.parse("tags"), group.key());
            assertThat(group.hits())
                    .isEqualTo(read(
                            "tied",
                            points -> points.query(dense.where(key).limit(3)).hits()));
        });
    }

    @Test
    void fusionTreatsASmallerDistanceAsBetter() {
        QueryRequest line = nearest(2.5f).using("line");
        for (QueryRequest input :
                List.of(line, line.prefetch(nearest(X)), QueryRequest.dbsf(line), QueryRequest.rrf(line))) {
            assertThat(hits(QueryRequest.dbsf(input, input, nearest(Y))))
                    .extracting(Hit::id)
                    .isEqualTo(PointId.list(3, 2, 1, 4));
        }
        assertThat(hits(QueryRequest.dbsf(line).scoreThreshold(0.5f)))
                .extracting(Hit::id)
                .isEqualTo(PointId.list(3, 2));
    }

    @Test
    void pagesOverTiedScoresReturnEachPointOnce() {
        QueryRequest dense = nearest(1).using("line").limit(60);
        QueryRequest text = QueryRequest.text("w1").using("words").limit(60);
        for (QueryRequest query : List.of(
                dense, text, nearest(1).using("rows"), QueryRequest.rrf(dense, text), QueryRequest.dbsf(dense, text))) {
            List<Hit> paged = IntStream.range(0, 5)
                    .mapToObj(page -> query.offset(9 * page).limit(9))
                    .flatMap(page -> read("tied", points -> points.query(page).hits()).stream())
                    .toList();
            assertThat(paged)
                    .hasSize(45)
                    .isEqualTo(
                            read("tied", points -> points.query(query.limit(45)).hits()));
        }
    }

    /** Each field exists with and without an index. Neighbours share a key in all but "spread". */
    private static Point chunk(int id) {
        String skewed = id < CHUNKS - 40 ? "'big'" : id % 5 == 0 ? "['s1',0.5]" : "['s" + id % 7 + "'," + id % 3 + "]";
        String fields =
                "{'spread':%d,'runs':%d,'few':%d,'skewed':%s}".formatted(id % 700, id / 300, id / (CHUNKS - 1), skewed);
        return point(
                id,
                id % 2,
                id,
                "w" + id % 3,
                "{'n':%d,'m':%d,'plain':%s,'indexed':%s}".formatted(id, id % 4, fields, fields));
    }

    /** Groups a complete ranking, as lines of a key and its ids. */
    private static List<String> expectedGroups(List<Hit> ranking, String field, int limit, int size) {
        Map<String, List<PointId>> groups = new LinkedHashMap<>();
        for (Hit hit : ranking) {
            JsonNode value = hit.payload().path("plain").path(field);
            List<JsonNode> keys = value.isArray() ? value.valueStream().toList() : List.of(value);
            if (keys.stream().noneMatch(JsonNode::isFloatingPointNumber)) {
                keys.forEach(key -> groups.computeIfAbsent(key.asString(), _ -> new ArrayList<>())
                        .add(hit.id()));
            }
        }
        return groups.entrySet().stream()
                .limit(limit)
                .map(group ->
                        group.getKey() + group.getValue().stream().limit(size).toList())
                .toList();
    }

    private static void assertGroups(QueryRequest query, List<Hit> ranking) {
        for (String field : GROUP_FIELDS) {
            for (String path : List.of("plain." + field, "indexed." + field)) {
                List<HitGroup> groups = read(
                        "chunks", points -> points.queryGroups(query.limit(6).groupBy(path)));
                assertThat(groups)
                        .as("%s of %s", path, query)
                        .map(group -> group.key().toString()
                                + group.hits().stream().map(Hit::id).toList())
                        .isEqualTo(expectedGroups(ranking, field, 6, 3));
            }
        }
    }

    private static List<Hit> allChunks(QueryRequest query) {
        return NODES.getFirst()
                .client()
                .collection("chunks")
                .query(query.limit(CHUNKS))
                .hits();
    }

    @Test
    @Tag("extended")
    void groupsEqualThoseOfTheCompleteRanking() {
        QueryRequest line = nearest(290).using("line");
        for (QueryRequest query : List.of(
                line,
                line.where(field("m").gt(0)),
                line.scoreThreshold(1300f),
                nearest(0, -1),
                nearest(term(1, -1)).using("terms"),
                QueryRequest.of(Query.OrderBy.asc("n")),
                QueryRequest.of(new Query.IdOrder()))) {
            assertGroups(query, allChunks(query));
        }
        assertThat(NODES.getLast()
                        .client()
                        .collection("chunks")
                        .queryGroups(QueryRequest.sample().groupBy("plain.few")))
                .extracting(group -> group.hits().size())
                .containsExactlyInAnyOrder(3, 1);
    }

    @Test
    @Tag("extended")
    void groupsAreFoundAndFilledBeyondTheLimitsOfPrefetches() {
        QueryRequest line = nearest(-1).using("line").limit(2);
        List<Hit> ranking = allChunks(line);
        for (QueryRequest query : List.of(
                line.prefetch(line),
                QueryRequest.rrf(line, nearest(0, -1).limit(1)),
                QueryRequest.dbsf(QueryRequest.rrf(line)))) {
            assertGroups(query, ranking);
        }
        assertGroups(QueryRequest.rrf(line).scoreThreshold(0.3f), ranking.subList(0, 2));
    }

    @Test
    @Tag("extended")
    void groupedQueryWithoutAnIndexMakesAtMostTwoPassesOverThePayloads() {
        // This query scores no vectors, so every row that it reads is a payload.
        QueryRequest byId = QueryRequest.of(new Query.IdOrder()).limit(6);
        for (EmbeddedGrape node : NODES) {
            for (String field : GROUP_FIELDS) {
                // The first hits and the returned hits are read besides the passes, in each of up to three groups.
                int hitReads = 3 * 3 * 6 * 3;
                assertThat(rowsRead(node, byId.groupBy("plain." + field)))
                        .as(field)
                        .isBetween(CHUNKS / 2L, 2L * CHUNKS + hitReads);
            }
            assertThat(rowsRead(node, byId.limit(100).groupBy("plain.spread"))).isLessThan(2L * CHUNKS);
            Wait.until("the index is used", () -> rowsRead(node, byId.groupBy("indexed.spread")) < CHUNKS / 10);
        }
    }

    private static long rowsRead(EmbeddedGrape node, GroupsRequest request) {
        long before = rowsRead(node);
        node.client().collection("chunks").queryGroups(request);
        return rowsRead(node) - before;
    }

    /** A worker counts the rows of a read after it has sent the reply. */
    private static long rowsRead(EmbeddedGrape node) {
        Wait.until("idle query workers", () -> metric(node, "grape_queries_pending") == 0);
        return metric(node, "grape_rows_read_total");
    }

    private static long metric(EmbeddedGrape node, String name) {
        return node.node()
                .statusPages()
                .get("/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.split(" ")[1]))
                .sum();
    }

    @Test
    void scrollAndSampleReturnEachMatchOnce() {
        GrapeClient client = NODES.getLast().client();
        CollectionClient points = client.fixedCollection("tied");
        for (Filter filter : List.of(Filter.all(), field("n").eq(1), field("n").gt(1))) {
            List<PointId> sampled =
                    points.query(QueryRequest.sample().where(filter).limit(999).offset(5)).hits().stream()
                            .map(Hit::id)
                            .sorted()
                            .toList();
            assertThat(sampled).hasSize((int) points.count(filter).points());
            assertThat(points.scrollAll(ScrollRequest.where(filter).limit(17)))
                    .extracting(Hit::id)
                    .containsExactlyElementsOf(sampled);
        }
        assertThat(points.query(nearest(X).where(Filter.hasId(1))).explain().lines())
                .hasSize(3)
                .allMatch(line -> line.matches("query, group \\d: exact_scan .*"));
    }

    @Test
    void invalidQueriesAreExplained() {
        assertRejected(nearest(1), ErrorCode.DIMENSION_MISMATCH, "1 dimensions", "expects 2");
        assertRejected(nearest(3e38f, 3e38f), ErrorCode.NOT_FINITE, "query");
        assertRejected(nearest(X).using("absent"), ErrorCode.UNKNOWN_VECTOR, "absent", "line");
        assertRejected(nearest(X).withVectors(VectorSelector.of("absent")), ErrorCode.UNKNOWN_VECTOR, "absent");
        assertRejected(nearest(PointId.of(9)), ErrorCode.UNKNOWN_POINT, "id 9");
        assertRejected(nearest(PointId.of(5)), ErrorCode.UNKNOWN_POINT, "point 5 has no vector");
        assertRejected(QueryRequest.of(Query.OrderBy.asc("tags")), ErrorCode.BAD_REQUEST, "KEYWORD", "INTEGER");
    }
}
