package io.grape.benchmarks.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends JSON requests over the persistent connections of the JDK's pool. Thread-safe. */
public final class JsonHttp {
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int TIMEOUT_MS = 120_000;

    private JsonHttp() {}

    /** Sends each value as one line of the body. Throws unless the status is 200; see {@link ShedException}. */
    public static JsonNode call(String method, String url, Object... lines) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            connection.setRequestMethod(method);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setReadTimeout(TIMEOUT_MS);
            connection.setDoOutput(lines.length > 0);
            for (Object line : lines) {
                connection.getOutputStream().write(JsonMapper.shared().writeValueAsBytes(line));
                connection.getOutputStream().write('\n');
            }
            int status = connection.getResponseCode();
            boolean isOk = status == HttpURLConnection.HTTP_OK;
            try (InputStream response = isOk ? connection.getInputStream() : connection.getErrorStream()) {
                byte[] body = response == null ? new byte[0] : response.readAllBytes();
                if (isOk) {
                    return JsonMapper.shared().readTree(body);
                }
                String message = method + " " + url + ": " + status + " " + new String(body, StandardCharsets.UTF_8);
                throw status == TOO_MANY_REQUESTS ? new ShedException(message) : new IllegalStateException(message);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
