package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.JsonHttp;
import io.grape.benchmarks.harness.Points;
import io.grape.model.Point;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Calls Qdrant's REST API, which Grape also has. {@code params} supplies the parameters of each search. */
record RestApi(String url, String collection, Supplier<Map<String, ?>> params) implements VectorStore.Api {
    private static final Map<String, ?> FILTER =
            Map.of("must", Map.of("key", "year", "range", Map.of("lt", VectorStore.YEAR_LIMIT)));

    /** Calls Grape, which takes {@code ef} from the collection. */
    RestApi(String url) {
        this(url, GrapeStore.COLLECTION, Map::of);
    }

    @Override
    public void upsert(List<Point> points) {
        call(
                "PUT",
                "?wait=true",
                Map.of("points", points.stream().map(RestApi::json).toList()));
    }

    private static Map<String, Object> json(Point point) {
        if (point.payload().isEmpty()) {
            return Map.of("id", point.id().number(), "vector", VectorStore.vectorOf(point));
        }
        return Map.of("id", point.id().number(), "vector", VectorStore.vectorOf(point), "payload", point.payload());
    }

    @Override
    public int[] search(float[] query) {
        return query(Map.of("query", query, "limit", Points.K, "with_payload", true, "params", params.get()));
    }

    int[] searchFiltered(float[] query) {
        return query(Map.of(
                "query", query, "limit", Points.K, "with_payload", true, "params", params.get(), "filter", FILTER));
    }

    private int[] query(Map<String, ?> request) {
        return call("POST", "/query", request)
                .required("points")
                .valueStream()
                .mapToInt(hit -> Points.checkedId(hit.required("id").longValue(), hit.path("payload")))
                .toArray();
    }

    /** Sends a request to a path below the collection's points, and returns its result. */
    JsonNode call(String method, String suffix, Map<String, ?> body) {
        return JsonHttp.call(method, collectionUrl() + "/points" + suffix, body).required("result");
    }

    String collectionUrl() {
        return url + "/collections/" + collection;
    }
}
