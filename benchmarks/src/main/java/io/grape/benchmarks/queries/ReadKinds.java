package io.grape.benchmarks.queries;

import static io.grape.benchmarks.queries.Body.DENSE;
import static io.grape.benchmarks.queries.Body.EMPTY;
import static io.grape.benchmarks.queries.Body.WITH_PAYLOAD;
import static io.grape.benchmarks.queries.Body.filter;
import static io.grape.benchmarks.queries.Body.near;
import static io.grape.benchmarks.queries.Body.nearest;
import static io.grape.benchmarks.queries.Body.top;
import static io.grape.benchmarks.queries.FilterKinds.CATEGORY;
import static io.grape.benchmarks.queries.FilterKinds.PHRASE;
import static io.grape.benchmarks.queries.FilterKinds.PRICE;
import static io.grape.benchmarks.queries.FilterKinds.WORD;

import java.util.List;

/** Each kind of query and each read operation, on the {@link DocumentWorkload}. */
final class ReadKinds {
    private static final Body TUNED = Body.of("using: 'dense', params: $params").and(top(10));
    private static final Body SPARSE = nearest("learned", "$sparse", "sparse: $sparse");
    private static final Body MULTI = nearest("tokens", "$tokens", "multi_dense: {vectors: $tokens}");
    private static final Body CANDIDATES = DENSE.and("limit: 50, params: $params");
    private static final Body BOTH_PREFETCHES = Body.list("prefetch", CANDIDATES, SPARSE.and("limit: 50"));
    private static final Body BY_OWNER = Body.of("group_by: 'owner', group_size: 2");
    private static final Body MATRIX = Body.of("using: 'dense', sample: 100, limit: 5");
    private static final Body PAIR =
            new Body("positive: $id2, negative: $id3", "positive: {id: {num: $id2}}, negative: {id: {num: $id3}}");

    private static final Body SEARCH = new Body(
                    "vector: {name: 'dense', vector: $vector}", "vector_name: 'dense', vector: $vector")
            .and("params: $params")
            .and(top(10));
    private static final Body RECOMMEND = new Body(
                    "positive: [$id, $id2], negative: [$id3]",
                    "positive: [{num: $id}, {num: $id2}], negative: {num: $id3}")
            .and(TUNED);
    private static final Body DISCOVER = new Body(
                    "target: $vector", "target: {single: {vector: {dense: {data: $vector}}}}")
            .and(Body.list("context", PAIR))
            .and(TUNED);

    static final List<RequestKind> QUERIES = List.of(
            RequestKind.NEAREST,
            query("page at 100", near(10).and("offset: 100")),
            query("threshold", near(10).and("score_threshold: 0.3")),
            query(
                    "two payload fields",
                    DENSE.and("limit: 10, params: $params")
                            .and(new Body(
                                    "with_payload: ['owner', 'year']",
                                    "with_payload: {include: {fields: ['owner', 'year']}}"))),
            query("exact", DENSE.and(top(10)).and("params: {exact: true, quantization: {ignore: true}}")),
            query("learned sparse", SPARSE.and(top(10))),
            query("learned sparse, filter 1 %", SPARSE.and(top(10)).and(filter(CATEGORY))),
            query("multi-vector", MULTI.and(top(10))).distinct(50),
            query(
                            "multi-vector after prefetch",
                            MULTI.and(top(10))
                                    .and(Body.list(
                                            "prefetch",
                                            CANDIDATES.and(filter(new Body(
                                                    "has_vector: 'tokens'", "has_vector: {has_vector: 'tokens'}"))))))
                    .distinct(50),
            recommend("average_vector", "AverageVector"),
            recommend("best_score", "BestScore"),
            recommend("sum_scores", "SumScores"),
            query(
                    "discover",
                    new Body("target: $vector", "target: {dense: {data: $vector}}")
                            .and(new Body(
                                    "context: [{" + PAIR.rest() + "}]",
                                    PAIR.as("pairs").as("context").grpc()))
                            .as("discover")
                            .as("query")
                            .and(TUNED)),
            query(
                    "context",
                    new Body(
                                    "context: [{" + PAIR.rest() + "}]",
                                    PAIR.as("pairs").as("context").grpc())
                            .as("query")
                            .and(TUNED)),
            query(
                    "relevance feedback",
                    new Body(
                                    "target: $vector, feedback: [{example: $id, score: 0.9}, {example: $id2, score: 0.2}]",
                                    "target: {dense: {data: $vector}}, feedback: [{example: {id: {num: $id}}, score: 0.9}, {example: {id: {num: $id2}}, score: 0.2}]")
                            .and("strategy: {naive: {a: 1, b: 1, c: 0.5}}")
                            .as("relevance_feedback")
                            .as("query")
                            .and(TUNED)),
            query(
                    "weighted RRF",
                    Body.of("query: {rrf: {k: 60, weights: [2, 1]}}")
                            .and(BOTH_PREFETCHES)
                            .and(top(10))),
            query(
                    "DBSF",
                    new Body("query: {fusion: 'dbsf'}", "query: {fusion: DBSF}")
                            .and(BOTH_PREFETCHES)
                            .and(top(10))),
            query(
                    "formula",
                    new Body(
                                    "formula: {sum: ['$score', {gauss_decay: {x: {geo_distance: {origin: $place, to: 'place'}}, scale: 500000}}]}",
                                    "formula: {expression: {sum: {sum: [{variable: '$score'},"
                                            + " {gauss_decay: {x: {geo_distance: {origin: $place, to: 'place'}}, scale: 500000}}]}}}")
                            .as("query")
                            .and(Body.list("prefetch", CANDIDATES))
                            .and(top(10))),
            query("sample", new Body("query: {sample: 'random'}", "query: {sample: Random}").and(top(10))),
            query(
                    "order by, filtered",
                    Body.of("query: {order_by: {key: 'published'}}")
                            .and(filter(CATEGORY))
                            .and(top(10))),
            RequestKind.of(
                    "groups with lookup",
                    Endpoint.GROUPS,
                    near(10).and("group_by: 'year', group_size: 2, with_lookup: {collection: $collection}")));

    static final List<RequestKind> OPERATIONS = List.of(
            RequestKind.of("search", Endpoint.SEARCH, SEARCH),
            RequestKind.of("search batch", Endpoint.SEARCH_BATCH, Body.batch("search_points", 8, SEARCH))
                    .distinct(64),
            RequestKind.of("search groups", Endpoint.SEARCH_GROUPS, SEARCH.and(BY_OWNER)),
            RequestKind.of("recommend", Endpoint.RECOMMEND, RECOMMEND),
            RequestKind.of("recommend batch", Endpoint.RECOMMEND_BATCH, Body.batch("recommend_points", 4, RECOMMEND)),
            RequestKind.of("recommend groups", Endpoint.RECOMMEND_GROUPS, RECOMMEND.and(BY_OWNER)),
            RequestKind.of("discover route", Endpoint.DISCOVER, DISCOVER),
            RequestKind.of("discover batch", Endpoint.DISCOVER_BATCH, Body.batch("discover_points", 4, DISCOVER))
                    .distinct(64),
            RequestKind.of("matrix pairs", Endpoint.MATRIX_PAIRS, MATRIX),
            RequestKind.of("matrix offsets, filtered", Endpoint.MATRIX_OFFSETS, MATRIX.and(filter(PRICE))),
            RequestKind.of(
                    "get a point",
                    Endpoint.GET_POINT,
                    new Body("", "ids: {num: $id}, with_payload: {enable: true}, with_vectors: {enable: true}")),
            RequestKind.of(
                    "retrieve 100", Endpoint.RETRIEVE, Body.of("ids: $ids100").and(WITH_PAYLOAD)),
            RequestKind.of(
                    "scroll 1,000",
                    Endpoint.SCROLL,
                    new Body("offset: $offset", "offset: {num: $offset}").and(top(1_000))),
            RequestKind.of("scroll by phrase", Endpoint.SCROLL, filter(PHRASE).and(top(10))),
            RequestKind.of(
                    "scroll in order",
                    Endpoint.SCROLL,
                    filter(PRICE).and("order_by: {key: 'year'}").and(top(50))),
            RequestKind.of("count all", Endpoint.COUNT, Body.of("exact: true")),
            RequestKind.of("count by word", Endpoint.COUNT, filter(WORD).and("exact: true")),
            RequestKind.of("count by phrase", Endpoint.COUNT, filter(PHRASE).and("exact: true")),
            RequestKind.of("facet of all", Endpoint.FACET, Body.of("key: 'tags', exact: true")),
            RequestKind.of("facet by word", Endpoint.FACET, filter(WORD).and("key: 'category', exact: true")),
            RequestKind.of("collection info", Endpoint.INFO, EMPTY),
            RequestKind.of("collection exists", Endpoint.EXISTS, EMPTY),
            RequestKind.of("cluster info", Endpoint.CLUSTER_INFO, EMPTY),
            RequestKind.of("list collections", Endpoint.LIST_COLLECTIONS, EMPTY),
            RequestKind.of("list aliases", Endpoint.LIST_ALIASES, EMPTY),
            RequestKind.of("list snapshots", Endpoint.LIST_SNAPSHOTS, EMPTY));

    private ReadKinds() {}

    private static RequestKind query(String label, Body body) {
        return RequestKind.of(label, Endpoint.QUERY, body);
    }

    private static RequestKind recommend(String restStrategy, String grpcStrategy) {
        Body examples = new Body(
                "positive: [$id, $id2], negative: [$id3], strategy: '" + restStrategy + "'",
                "positive: [{id: {num: $id}}, {id: {num: $id2}}], negative: {id: {num: $id3}}, strategy: "
                        + grpcStrategy);
        return query(
                "recommend by " + restStrategy,
                examples.as("recommend").as("query").and(TUNED));
    }
}
