package io.grape.benchmarks.queries;

import static io.grape.benchmarks.queries.Endpoint.BATCH;
import static io.grape.benchmarks.queries.Endpoint.COUNT;
import static io.grape.benchmarks.queries.Endpoint.FACET;
import static io.grape.benchmarks.queries.Endpoint.GROUPS;
import static io.grape.benchmarks.queries.Endpoint.QUERY;
import static io.grape.benchmarks.queries.Endpoint.RETRIEVE;
import static io.grape.benchmarks.queries.Endpoint.SCROLL;
import static io.grape.benchmarks.queries.Endpoint.SET_PAYLOAD;
import static io.grape.benchmarks.queries.Endpoint.UPSERT;

import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The measured requests, each as the members of a JSON object with unquoted names, and in protobuf's text format.
 * {@link Workload} replaces each {@code $name}.
 */
enum RequestKind {
    NEAREST("nearest", QUERY, near(10)),
    FILTER_TENANT("filter 0.5 %", QUERY, near(10).and(match("tenant", "value", "keyword", "$tenant"))),
    FILTER_STARS("filter 10 %", QUERY, near(10).and(byStars())),
    FILTER_RANGE(
            "filter by range",
            QUERY,
            near(10).and(filter("key: 'time', range: {gt: $time}", "key: 'time', range: {gt: $time}"))),
    FILTER_WORD("filter by word", QUERY, near(10).and(match("text", "text", "text", "$word"))),
    TOP_100("top 100", QUERY, near(100)),
    WITH_VECTORS(
            "top 20 with vectors",
            QUERY,
            near(20).and(new Body("with_vector: ['dense']", "with_vectors: {include: {names: 'dense'}}"))),
    BATCH_OF_16("batch of 16", BATCH, batch(16)),
    EXACT("exact", QUERY, dense().and(top(10)).and("params: {exact: true, quantization: {ignore: true}}")),
    BM25("BM25", QUERY, words().and(top(10))),
    HYBRID(
            "hybrid",
            QUERY,
            new Body("query: {fusion: 'rrf'}", "query: {fusion: RRF}")
                    .and(Body.list(
                            "prefetch",
                            "prefetch",
                            List.of(dense().and("limit: 50, params: $params"), words().and("limit: 50"))))
                    .and(top(10))),
    MMR(
            "MMR",
            QUERY,
            new Body(
                            "query: {nearest: $vector, mmr: {candidates_limit: 50}}",
                            "query: {nearest_with_mmr: {nearest: {dense: {data: $vector}}, mmr: {candidates_limit: 50}}}")
                    .and("using: 'dense', params: $params")
                    .and(top(10))),
    BY_ID(
            "by id",
            QUERY,
            new Body("query: $id", "query: {nearest: {id: {num: $id}}}")
                    .and("using: 'dense', params: $params")
                    .and(top(10))),
    GROUPED("groups", GROUPS, near(10).and("group_by: 'document', group_size: 2")),
    ORDER_BY(
            "order by",
            QUERY,
            new Body(
                            "query: {order_by: {key: 'time', direction: 'desc'}}",
                            "query: {order_by: {key: 'time', direction: Desc}}")
                    .and(top(10))),
    FACET_TENANTS("facet", FACET, byStars().and("key: 'tenant', exact: true")),
    COUNT_STARS("count", COUNT, byStars().and("exact: true")),
    RETRIEVE_ONE("retrieve 1", RETRIEVE, new Body("ids: [$id]", "ids: {num: $id}").and(withPayload())),
    SCROLL_DOCUMENT(
            "scroll a document",
            SCROLL,
            match("document", "value", "keyword", "$document").and(top(10))),
    SCROLL_VECTORS(
            "scroll 256 with vectors",
            SCROLL,
            new Body("offset: $offset, with_vector: true", "offset: {num: $offset}, with_vectors: {enable: true}")
                    .and(top(256))),
    WRITE_PAYLOAD(
            "write: payload",
            SET_PAYLOAD,
            new Body(
                    "payload: {seen: $number}, points: [$id]",
                    "wait: true, payload: {key: 'seen', value: {integer_value: $number}}, points_selector: {points: {ids: {num: $id}}}")),
    WRITE_POINT("write: one point", UPSERT, new Body("""
            points: [{id: $id, vector: {dense: $newVector, words: {text: $newText, model: 'qdrant/bm25'}},
                payload: {text: $newText, tenant: $tenant, document: $document, time: $id, stars: $stars}}]
            """, """
            wait: true, points: {id: {num: $id},
                vectors: {vectors: {vectors: [
                    {key: 'dense', value: {dense: {data: $newVector}}},
                    {key: 'words', value: {document: {text: $newText, model: 'qdrant/bm25'}}}]}},
                payload: [{key: 'text', value: {string_value: $newText}}, {key: 'tenant', value: {string_value: $tenant}},
                    {key: 'document', value: {string_value: $document}}, {key: 'time', value: {integer_value: $id}},
                    {key: 'stars', value: {integer_value: $stars}}]}
            """));

    final String label;
    final Endpoint endpoint;
    final String rest;
    final String grpc;

    private record Body(String rest, String grpc) {
        Body and(Body more) {
            return new Body(rest + ", " + more.rest, grpc + ", " + more.grpc);
        }

        /** Adds members that both protocols spell alike. */
        Body and(String more) {
            return and(new Body(more, more));
        }

        static Body list(String restName, String grpcName, List<Body> elements) {
            return new Body(
                    elements.stream().map(Body::rest).collect(Collectors.joining("}, {", restName + ": [{", "}]")),
                    elements.stream().map(Body::grpc).collect(Collectors.joining("}, {", grpcName + ": [{", "}]")));
        }
    }

    RequestKind(String label, Endpoint endpoint, Body body) {
        this.label = label;
        this.endpoint = endpoint;
        this.rest = body.rest;
        this.grpc = body.grpc;
    }

    boolean isWrite() {
        return endpoint == SET_PAYLOAD || endpoint == UPSERT;
    }

    /** Returns how many different requests are sent in turn. A repeated write might cost less than a new one. */
    int distinctRequests() {
        return switch (this) {
            case BATCH_OF_16 -> 64;
            case WRITE_PAYLOAD -> 20_000;
            case WRITE_POINT -> 5_000;
            default -> 500;
        };
    }

    private static Body dense() {
        return new Body("query: $vector", "query: {nearest: {dense: {data: $vector}}}").and("using: 'dense'");
    }

    private static Body words() {
        String document = "{text: $words, model: 'qdrant/bm25'}";
        return new Body("query: " + document, "query: {nearest: {document: " + document + "}}").and("using: 'words'");
    }

    private static Body withPayload() {
        return new Body("with_payload: true", "with_payload: {enable: true}");
    }

    private static Body top(int limit) {
        return withPayload().and("limit: " + limit);
    }

    private static Body near(int limit) {
        return dense().and(top(limit)).and("params: $params");
    }

    private static Body batch(int size) {
        Body search = near(10);
        String grpc = "collection_name: $collection, " + search.grpc;
        return Body.list(
                "searches",
                "query_points",
                Collections.nCopies(
                        size,
                        new Body(search.rest.replace("$vector", "$anyVector"), grpc.replace("$vector", "$anyVector"))));
    }

    private static Body byStars() {
        return match("stars", "value", "integer", "$stars");
    }

    private static Body match(String key, String restKind, String grpcKind, String value) {
        String start = "key: '" + key + "', match: {";
        return filter(start + restKind + ": " + value + "}", start + grpcKind + ": " + value + "}");
    }

    private static Body filter(String restCondition, String grpcCondition) {
        return new Body(
                "filter: {must: [{" + restCondition + "}]}", "filter: {must: {field: {" + grpcCondition + "}}}");
    }
}
