package io.grape.query.stage;

import io.grape.model.PayloadPath;
import io.grape.model.query.PayloadSelector;
import io.grape.vectors.query.WorkMeter;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Includes or excludes paths of a payload. A value on the way to an included path is kept, even a scalar. */
final class PayloadProjection {
    private static final int STEP_COST = 16;

    private final boolean includes;
    private final WorkMeter meter;

    private PayloadProjection(boolean includes, WorkMeter meter) {
        this.includes = includes;
        this.meter = meter;
    }

    /** Removes the unselected parts of {@code payload} and returns it. */
    static ObjectNode apply(PayloadSelector selector, ObjectNode payload, WorkMeter meter) {
        new PayloadProjection(selector.mode() == PayloadSelector.Mode.INCLUDE, meter)
                .prune(payload, selector.paths(), 0);
        return payload;
    }

    /** Prunes a container that the first {@code depth} steps of each path lead to. */
    private void prune(JsonNode node, List<PayloadPath> paths, int depth) {
        if (node instanceof ObjectNode object) {
            object.properties()
                    .removeIf(member -> !keeps(
                            member.getValue(),
                            paths,
                            depth,
                            step -> step instanceof PayloadPath.Key(String name) && name.equals(member.getKey())));
        } else if (node instanceof ArrayNode array) {
            List<JsonNode> kept = IntStream.range(0, array.size())
                    .filter(i -> keeps(
                            array.get(i),
                            paths,
                            depth,
                            step -> step instanceof PayloadPath.Each || step.equals(new PayloadPath.Index(i))))
                    .mapToObj(array::get)
                    .toList();
            array.removeAll().addAll(kept);
        }
    }

    private boolean keeps(
            JsonNode child, List<PayloadPath> paths, int depth, Predicate<PayloadPath.Step> leadsToChild) {
        meter.charge((long) STEP_COST * paths.size());
        List<PayloadPath> matching = paths.stream()
                .filter(path -> leadsToChild.test(path.steps().get(depth)))
                .toList();
        if (matching.stream().anyMatch(path -> path.steps().size() == depth + 1)) {
            return includes;
        }
        if (matching.isEmpty()) {
            return !includes;
        }
        prune(child, matching, depth + 1);
        return true;
    }
}
