package io.grape.model.strict;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The REST or gRPC request from which a call was translated. Strict mode restricts some members that the model omits
 * because they do not change a result.
 *
 * @param timeout the request's own timeout, or null
 * @param body supplies the body in REST syntax; called only by reads under strict mode
 */
public record SourceRequest(@Nullable Duration timeout, Supplier<JsonNode> body) {
    /** The source of a call that an application makes in Java. */
    public static final SourceRequest NONE = new SourceRequest(null, MissingNode::getInstance);
}
