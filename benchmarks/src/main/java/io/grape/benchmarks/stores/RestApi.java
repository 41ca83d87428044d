package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.JsonHttp;
import io.grape.benchmarks.harness.Points;
import io.grape.model.Point;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Calls Grape's REST API. */
record RestApi(String url) implements VectorStore.Api {
    private static final Map<String, ?> FILTER =
            Map.of("must", Map.of("key", "year", "range", Map.of("lt", VectorStore.YEAR_LIMIT)));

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
        return query(Map.of("query", query, "limit", Points.K, "with_payload", true));
    }

    int[] searchFiltered(float[] query) {
        return query(Map.of("query", query, "limit", Points.K, "with_payload", true, "filter", FILTER));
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
        return url + "/collections/" + GrapeStore.COLLECTION;
    }
}
