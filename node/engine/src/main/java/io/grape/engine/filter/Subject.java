package io.grape.engine.filter;

import io.grape.model.PointId;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A point or a nested object. The payload is loaded when a condition first needs it. */
final class Subject {
    final Supplier<PointId> id;
    final IntPredicate hasColumn;
    private final Supplier<? extends JsonNode> loader;
    private @Nullable JsonNode payload;

    Subject(Supplier<PointId> id, Supplier<? extends JsonNode> loader, IntPredicate hasColumn) {
        this.id = id;
        this.loader = loader;
        this.hasColumn = hasColumn;
    }

    JsonNode payload() {
        if (payload == null) {
            payload = loader.get();
        }
        return payload;
    }
}
