package io.grape.server.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.grape.codecs.sbe.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Serves JSON for GET and HEAD requests. A path that ends in a slash matches as a prefix; any other path must match
 * exactly.
 *
 * <p>The body is rendered in memory first, so that a failure produces a well-formed 500 response. Thread-safe.
 */
final class JsonPage implements HttpHandler {
    static final int OK = 200;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int INTERNAL_SERVER_ERROR = 500;
    static final int UNAVAILABLE = 503;

    private static final Logger LOG = LoggerFactory.getLogger(JsonPage.class);
    private static final JsonFactory JSON = new JsonFactory();
    private static final int NO_BODY = -1;

    private final String path;
    private final Renderer renderer;

    /** Renders a response body. */
    @FunctionalInterface
    interface Renderer {
        /**
         * Writes one JSON value.
         *
         * @param subPath the part of the request path after the page's path
         * @param query the query string, or an empty string
         * @return the HTTP status code
         */
        int write(String subPath, String query, JsonGenerator json);
    }

    JsonPage(String path, Renderer renderer) {
        this.path = path;
        this.renderer = renderer;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            if (!method.equals("GET") && !method.equals("HEAD")) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                exchange.sendResponseHeaders(METHOD_NOT_ALLOWED, NO_BODY);
                return;
            }
            String requestPath = exchange.getRequestURI().getPath();
            ByteArrayOutputStream body = new ByteArrayOutputStream(1024);
            int status = render(requestPath, query(exchange), body);
            exchange.getResponseHeaders().set("Content-Type", "application/json; charset=utf-8");
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            if (method.equals("HEAD")) {
                exchange.sendResponseHeaders(status, NO_BODY);
            } else {
                exchange.sendResponseHeaders(status, body.size());
                body.writeTo(exchange.getResponseBody());
            }
        }
    }

    private int render(String requestPath, String query, ByteArrayOutputStream body) {
        boolean matches = path.endsWith("/") ? requestPath.startsWith(path) : requestPath.equals(path);
        if (!matches) {
            writeError(body, "not found; available paths: " + HttpEndpoint.PATHS);
            return NOT_FOUND;
        }
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), body)) {
            return renderer.write(requestPath.substring(path.length()), query, json);
        } catch (RuntimeException e) {
            LOG.error("HTTP request failed: path={} code={}", requestPath, ErrorCode.INTERNAL, e);
            body.reset();
            writeError(body, "internal error; see the node's log for details");
            return INTERNAL_SERVER_ERROR;
        }
    }

    private static String query(HttpExchange exchange) {
        String query = exchange.getRequestURI().getQuery();
        return query == null ? "" : query;
    }

    private static void writeError(ByteArrayOutputStream body, String text) {
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), body)) {
            json.writeStartObject();
            json.writeStringProperty("error", text);
            json.writeEndObject();
        }
    }

    /** Writes a property whose value is an array of strings. */
    static void writeStringArray(JsonGenerator json, String name, List<String> values) {
        json.writeArrayPropertyStart(name);
        values.forEach(json::writeString);
        json.writeEndArray();
    }
}
