package io.grape.benchmarks.stores;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Blocking calls to Grape's REST API over persistent connections. Searches use the default {@code ef}. */
final class RestSession implements VectorStore.Session {
    private final String pointsUrl;

    RestSession(String url, String collection) {
        this.pointsUrl = url + "/collections/" + collection + "/points";
    }

    @Override
    public void upsert(long firstId, float[][] vectors) throws IOException {
        long[] ids = LongStream.range(firstId, firstId + vectors.length).toArray();
        call("PUT", "?wait=true", Map.of("batch", Map.of("ids", ids, "vectors", vectors)));
    }

    @Override
    public int search(float[] query, int ef, int[] resultIds) throws IOException {
        JsonNode hits = call("POST", "/query", Map.of("query", query, "limit", resultIds.length))
                .required("points");
        for (int i = 0; i < hits.size(); i++) {
            resultIds[i] = hits.get(i).required("id").intValue();
        }
        return hits.size();
    }

    private JsonNode call(String method, String suffix, Map<String, ?> body) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(pointsUrl + suffix).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        JsonMapper.shared().writeValue(connection.getOutputStream(), body);
        try (InputStream response = connection.getInputStream()) {
            return JsonMapper.shared().readTree(response.readAllBytes()).required("result");
        }
    }

    @Override
    public void close() {
        // The JDK owns the connection pool.
    }
}
