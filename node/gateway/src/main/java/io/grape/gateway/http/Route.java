package io.grape.gateway.http;

import io.grape.codecs.Role;
import io.grape.model.json.Trees;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * An entry of the route table. The first route that matches a request handles it; GET routes also answer HEAD.
 *
 * @param method the HTTP method
 * @param path segments, each a literal or a {@code {name}} that matches any one segment
 * @param role the least role that may call the route, or null if it needs no key
 * @param handler produces the reply; it may block, and whatever it throws is sent in the error envelope
 */
public record Route(String method, String path, @Nullable Role role, Function<Call, Reply> handler) {
    private static final List<String> COLLECTION_PATHS = List.of(
            "/collections",
            "/aliases",
            "/grape/v1/caller",
            "/grape/v1/collections",
            "/grape/v1/dropped",
            "/grape/v1/filter",
            "/grape/v1/openapi.yaml");

    /** Returns a route that sends its result in Qdrant's envelope. */
    public static Route json(String method, String path, Role role, Function<Call, JsonNode> result) {
        return new Route(
                method,
                path,
                role,
                call -> Reply.json(
                        200,
                        Trees.object("result", result.apply(call))
                                .put("status", "ok")
                                .put("time", call.elapsedSeconds())));
    }

    /** Returns whether a key that is limited to some collections may call the route. */
    public boolean allowsScopedKeys() {
        return COLLECTION_PATHS.stream().anyMatch(path::startsWith);
    }
}
