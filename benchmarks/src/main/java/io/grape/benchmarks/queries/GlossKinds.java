package io.grape.benchmarks.queries;

import static io.grape.benchmarks.queries.Body.DENSE;
import static io.grape.benchmarks.queries.Body.WITH_PAYLOAD;
import static io.grape.benchmarks.queries.Body.field;
import static io.grape.benchmarks.queries.Body.filter;
import static io.grape.benchmarks.queries.Body.keyword;
import static io.grape.benchmarks.queries.Body.match;
import static io.grape.benchmarks.queries.Body.near;
import static io.grape.benchmarks.queries.Body.nearest;
import static io.grape.benchmarks.queries.Body.top;
import static io.grape.benchmarks.queries.Endpoint.QUERY;

import java.util.List;

/** The most common requests, which are measured on the {@link GlossWorkload}. */
final class GlossKinds {
    private static final String DOCUMENT = "{text: $words, model: 'qdrant/bm25'}";
    private static final Body WORDS = nearest("words", DOCUMENT, "document: " + DOCUMENT);
    private static final Body BY_STARS = filter(match("stars", "value", "integer", "$stars"));

    static final RequestKind FILTER_TENANT = query("filter 0.5 %", near(10).and(filter(keyword("tenant", "$tenant"))));
    static final RequestKind FILTER_STARS = query("filter 10 %", near(10).and(BY_STARS));
    static final RequestKind FILTER_RANGE =
            query("filter by range", near(10).and(filter(field("time", Body.of("range: {gt: $time}")))));

    static final List<RequestKind> ALL = List.of(
            RequestKind.NEAREST,
            FILTER_TENANT,
            FILTER_STARS,
            FILTER_RANGE,
            query("filter by word", near(10).and(filter(match("text", "text", "text", "$word")))),
            query("top 100", near(100)),
            query(
                    "top 20 with vectors",
                    near(20).and(new Body("with_vector: ['dense']", "with_vectors: {include: {names: 'dense'}}"))),
            RequestKind.of("batch of 16", Endpoint.BATCH, Body.batch("query_points", 16, near(10)))
                    .distinct(64),
            query("exact", DENSE.and(top(10)).and("params: {exact: true, quantization: {ignore: true}}")),
            query("BM25", WORDS.and(top(10))),
            query(
                    "hybrid",
                    new Body("query: {fusion: 'rrf'}", "query: {fusion: RRF}")
                            .and(Body.list("prefetch", DENSE.and("limit: 50, params: $params"), WORDS.and("limit: 50")))
                            .and(top(10))),
            query(
                    "MMR",
                    new Body(
                                    "query: {nearest: $vector, mmr: {candidates_limit: 50}}",
                                    "query: {nearest_with_mmr: {nearest: {dense: {data: $vector}}, mmr: {candidates_limit: 50}}}")
                            .and("using: 'dense', params: $params")
                            .and(top(10))),
            query(
                    "by id",
                    nearest("dense", "$id", "id: {num: $id}")
                            .and("params: $params")
                            .and(top(10))),
            RequestKind.of("groups", Endpoint.GROUPS, near(10).and("group_by: 'document', group_size: 2")),
            query(
                    "order by",
                    new Body(
                                    "query: {order_by: {key: 'time', direction: 'desc'}}",
                                    "query: {order_by: {key: 'time', direction: Desc}}")
                            .and(top(10))),
            RequestKind.of("facet", Endpoint.FACET, BY_STARS.and("key: 'tenant', exact: true")),
            RequestKind.of("count", Endpoint.COUNT, BY_STARS.and("exact: true")),
            RequestKind.of(
                    "retrieve 1", Endpoint.RETRIEVE, new Body("ids: [$id]", "ids: {num: $id}").and(WITH_PAYLOAD)),
            RequestKind.of(
                    "scroll a document",
                    Endpoint.SCROLL,
                    filter(keyword("document", "$document")).and(top(10))),
            RequestKind.of(
                    "scroll 256 with vectors",
                    Endpoint.SCROLL,
                    new Body(
                                    "offset: $offset, with_vector: true",
                                    "offset: {num: $offset}, with_vectors: {enable: true}")
                            .and(top(256))),
            RequestKind.of(
                            "write: payload",
                            Endpoint.SET_PAYLOAD,
                            new Body(
                                    "payload: {seen: $number}, points: [$id]",
                                    "payload: {key: 'seen', value: {integer_value: $number}}, points_selector: {points: {ids: {num: $id}}}"))
                    .distinct(20_000),
            RequestKind.of("write: one point", Endpoint.UPSERT, new Body("""
                    points: [{id: $id, vector: {dense: $newVector, words: {text: $newText, model: 'qdrant/bm25'}},
                        payload: {text: $newText, tenant: $tenant, document: $document, time: $id, stars: $stars}}]
                    """, """
                    points: {id: {num: $id},
                        vectors: {vectors: {vectors: [
                            {key: 'dense', value: {dense: {data: $newVector}}},
                            {key: 'words', value: {document: {text: $newText, model: 'qdrant/bm25'}}}]}},
                        payload: [{key: 'text', value: {string_value: $newText}}, {key: 'tenant', value: {string_value: $tenant}},
                            {key: 'document', value: {string_value: $document}}, {key: 'time', value: {integer_value: $id}},
                            {key: 'stars', value: {integer_value: $stars}}]}
                    """))
                    .distinct(5_000));

    private GlossKinds() {}

    private static RequestKind query(String label, Body body) {
        return RequestKind.of(label, QUERY, body);
    }
}
