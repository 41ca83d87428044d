package io.grape.gateway.http;

import io.grape.gateway.core.ApiException;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * An HTTP response.
 *
 * @param status the status code
 * @param headers response headers, including the content type
 * @param body writes the content
 */
public record Reply(int status, Map<String, String> headers, Body body) {
    private static final String CONTENT_TYPE = "Content-Type";

    /** Content that is streamed, so that a large result never exists as text in memory. */
    @FunctionalInterface
    public interface Body {
        /** Writes the content, and may close the stream. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Returns a JSON response without an envelope. */
    public static Reply json(int status, JsonNode tree) {
        return new Reply(status, Map.of(CONTENT_TYPE, "application/json"), out -> Trees.writeJson(tree, out));
    }

    /** Returns a response with the given content, which is not copied. */
    public static Reply of(int status, String contentType, byte[] content) {
        return new Reply(status, Map.of(CONTENT_TYPE, contentType), out -> out.write(content));
    }

    /** Returns a plain-text response. */
    public static Reply text(int status, String text) {
        return of(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    static Reply error(ApiException failure, double elapsedSeconds) {
        String message = String.valueOf(failure.getMessage());
        if (failure.status() == 401) {
            return text(401, message).withHeader("WWW-Authenticate", "Bearer realm=\"grape\"");
        }
        Reply reply = json(
                failure.status(),
                Trees.object("status", Trees.object().put("error", message)).put("time", elapsedSeconds));
        int seconds = failure.retryAfterSeconds();
        return seconds > 0 ? reply.withHeader("Retry-After", Integer.toString(seconds)) : reply;
    }

    /** Returns a copy with one more header. */
    public Reply withHeader(String name, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, value);
        return new Reply(status, all, body);
    }
}
