package io.grape.ingest.remote;

import io.grape.client.Retries;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.Parsers;
import io.grape.model.json.Input;
import io.grape.model.json.RequestReader;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

/**
 * Sends reads to the REST API of a Qdrant-compatible server, and repeats them after temporary failures. Uses
 * {@link HttpURLConnection}, whose timeout also covers a response that stalls midway. Not thread-safe.
 */
final class QdrantRest {
    static final int TIMEOUT_MS = 120_000;

    private static final int CONNECT_TIMEOUT_MS = 10_000;
    private static final long FIRST_DELAY_MS = 100;
    private static final long MAX_DELAY_MS = 10_000;
    private static final int MAX_QUOTED_BYTES = 500;
    private static final Set<Integer> TEMPORARY = Set.of(408, 429, 500, 502, 503, 504);
    private static final Set<Integer> REJECTED = Set.of(400, 404, 405, 413, 422, 501);
    private static final Parsers PARSERS = Parsers.json();

    private final String base;
    private final String apiKey;
    private boolean hasResponded;
    private int responseBytes;

    /** The server does not support or permit a request, although it may accept a smaller or older one. */
    static final class RejectedException extends GrapeException {
        private static final long serialVersionUID = 1;

        RejectedException(String message) {
            super(ErrorCode.INVALID_CONFIGURATION, message);
        }
    }

    /** Status 500, with which Qdrant reports an unavailable replica. */
    static final class ServerError extends IOException {
        private static final long serialVersionUID = 1;

        ServerError(String message) {
            super(message);
        }
    }

    QdrantRest(String base, String apiKey) {
        this.base = base;
        this.apiKey = apiKey;
    }

    String base() {
        return base;
    }

    /** Returns the length of the last successful response. */
    int responseBytes() {
        return responseBytes;
    }

    Input get(String path) {
        return send(path, null);
    }

    Input post(String path, JsonNode body) {
        return send(path, body);
    }

    private Input send(String path, @Nullable JsonNode body) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        return Retries.DEFAULT.repeat(() -> sendOnce(path, body), (failure, attempt) -> {
            // A wrong address is reported at once.
            boolean isRepeated = failure.code() == ErrorCode.IO_FAILURE
                    && failure.getCause() instanceof IOException
                    && hasResponded
                    && System.nanoTime() - deadlineNs <= 0
                    && !Thread.currentThread().isInterrupted();
            // The deadline ends the attempts long before the shift overflows.
            return isRepeated ? Duration.ofMillis(Math.min(FIRST_DELAY_MS << (attempt - 1), MAX_DELAY_MS)) : null;
        });
    }

    /** Sends a request without repeating it. It is a POST if it has a body. */
    Input sendOnce(String path, @Nullable JsonNode body) {
        try {
            return exchange(path, body);
        } catch (IOException failure) {
            throw new GrapeException(
                    ErrorCode.IO_FAILURE,
                    "cannot read " + base + path + ": " + failure.getMessage()
                            + "; check that the source is running, and that this is its REST port",
                    failure);
        }
    }

    private Input exchange(String path, @Nullable JsonNode body) throws IOException {
        var connection = (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        // A redirect would pass the key to another server.
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "application/json");
        if (!apiKey.isEmpty()) {
            connection.setRequestProperty("api-key", apiKey);
        }
        if (body != null) {
            connection.setRequestMethod("POST");
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            Trees.writeJson(body, connection.getOutputStream());
        }
        int status = connection.getResponseCode();
        if (status < 0) {
            throw new IOException("the response is not HTTP");
        }
        hasResponded = true;
        if (status != HttpURLConnection.HTTP_OK) {
            throw failure(path, status, connection);
        }
        try (InputStream in = connection.getInputStream()) {
            byte[] json = in.readNBytes(PageSize.MAX_RESPONSE_BYTES);
            if (json.length == PageSize.MAX_RESPONSE_BYTES) {
                throw new RejectedException(base + path + ": the response exceeds " + json.length + " bytes");
            }
            if (json.length < connection.getContentLengthLong()) {
                throw new IOException("the response is incomplete");
            }
            responseBytes = json.length;
            return Input.of(PARSERS.parse(json, 0, json.length, QdrantRest::result));
        } catch (ModelException malformed) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    base + path + " is not Qdrant's REST API: " + malformed.getMessage(),
                    malformed);
        }
    }

    /** Returns the error for a status, or throws if the request should be repeated. */
    private GrapeException failure(String path, int status, HttpURLConnection connection) throws IOException {
        String reason = "status " + status;
        try (InputStream in = connection.getErrorStream()) {
            reason += in == null ? "" : " " + new String(in.readNBytes(MAX_QUOTED_BYTES), StandardCharsets.UTF_8);
        }
        if (TEMPORARY.contains(status)) {
            throw status == HttpURLConnection.HTTP_INTERNAL_ERROR ? new ServerError(reason) : new IOException(reason);
        }
        String message = base + path + " responded with " + reason;
        if (status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN) {
            return new RejectedException(message + "; give a key that can read it with --source-key-file");
        }
        return REJECTED.contains(status)
                ? new RejectedException(message)
                : new GrapeException(ErrorCode.IO_FAILURE, message);
    }

    /** A page has the shape of an upsert, so the request reader parses its vectors into arrays. */
    private static JsonNode result(JsonParser parser) {
        JsonNode result = Trees.object();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            if (name.equals("result")) {
                result = RequestReader.read(parser);
            } else {
                parser.skipChildren();
            }
        }
        return result;
    }
}
