package io.grape.gateway.http;

import io.grape.codecs.Role;
import io.grape.gateway.core.Access;
import io.grape.model.json.Trees;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * An entry of the route table. The first route that matches a request handles it; GET routes also answer HEAD.
 *
 * @param method the HTTP method
 * @param path segments, each a literal or a {@code {name}} that matches any one segment
 * @param access the role and scope that a caller needs
 * @param handler produces the reply; it may block, and whatever it throws is sent in the error envelope
 */
public record Route(String method, String path, Access access, Function<Call, Reply> handler) {
    /** Returns a route that sends its result in Qdrant's envelope. */
    public static Route json(String method, String path, Access access, Function<Call, JsonNode> result) {
        return new Route(
                method,
                path,
                access,
                call -> Reply.json(
                        200,
                        Trees.object("result", result.apply(call))
                                .put("status", "ok")
                                .put("time", call.elapsedSeconds())));
    }

    /** Returns the least role that may call the route, or null if it needs no key. */
    public @Nullable Role role() {
        return access.role();
    }
}
