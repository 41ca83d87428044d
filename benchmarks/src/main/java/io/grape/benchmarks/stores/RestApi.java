package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.Points;
import io.grape.model.Point;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls Grape's REST API over the persistent connections of the JDK's pool. */
record RestApi(String url) implements VectorStore.Api {
    @Override
    public void upsert(List<Point> points) {
        call(
                "PUT",
                "?wait=true",
                Map.of("points", points.stream().map(RestApi::json).toList()));
    }

    private static Map<String, Object> json(Point point) {
        return Map.of("id", point.id().number(), "vector", VectorStore.vectorOf(point), "payload", point.payload());
    }

    @Override
    public int[] search(float[] query) {
        return call("POST", "/query", Map.of("query", query, "limit", Points.K, "with_payload", true))
                .required("points")
                .valueStream()
                .mapToInt(hit -> Points.checkedId(hit.required("id").longValue(), hit.path("payload")))
                .toArray();
    }

    private JsonNode call(String method, String suffix, Map<String, ?> body) {
        URI uri = URI.create(url + "/collections/" + GrapeStore.COLLECTION + "/points" + suffix);
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setRequestMethod(method);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            JsonMapper.shared().writeValue(connection.getOutputStream(), body);
            try (InputStream response = connection.getInputStream()) {
                return JsonMapper.shared().readTree(response.readAllBytes()).required("result");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
