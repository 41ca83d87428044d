package io.grape.engine.stage;

import io.grape.model.PayloadPath;
import io.grape.model.query.PayloadSelector;
import io.grape.vectors.search.WorkMeter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Includes or excludes paths of a payload. A value on the way to an included path is kept, even a scalar. */
final class PayloadProjection {
    private static final int STEP_COST = 16;

    private static final PayloadPath.Step EACH = new PayloadPath.Each();

    private final boolean includes;
    private final WorkMeter meter;
    private final Branch root = new Branch();

    /** A node in the trie of the paths, so that the cost of a member does not depend on their number. */
    private static final class Branch {
        private final Map<PayloadPath.Step, Branch> children = new HashMap<>();
        private boolean endsPath;
    }

    PayloadProjection(PayloadSelector selector, WorkMeter meter) {
        this.includes = selector.mode() == PayloadSelector.Mode.INCLUDE;
        this.meter = meter;
        for (PayloadPath path : selector.paths()) {
            Branch branch = root;
            for (PayloadPath.Step step : path.steps()) {
                branch = branch.children.computeIfAbsent(step, _ -> new Branch());
            }
            branch.endsPath = true;
        }
    }

    /** Removes the unselected parts of {@code payload} and returns it. */
    ObjectNode apply(ObjectNode payload) {
        prune(payload, List.of(root));
        return payload;
    }

    /** Several branches lead to a container if paths name an element both by its index and by {@code []}. */
    private void prune(JsonNode node, List<Branch> branches) {
        if (node instanceof ObjectNode object) {
            object.properties()
                    .removeIf(member -> !keeps(member.getValue(), branches, new PayloadPath.Key(member.getKey())));
        } else if (node instanceof ArrayNode array) {
            List<JsonNode> kept = IntStream.range(0, array.size())
                    .filter(i -> keeps(array.get(i), branches, EACH, new PayloadPath.Index(i)))
                    .mapToObj(array::get)
                    .toList();
            array.removeAll().addAll(kept);
        }
    }

    private boolean keeps(JsonNode child, List<Branch> branches, PayloadPath.Step... steps) {
        meter.charge((long) STEP_COST * branches.size());
        List<Branch> matching = branches.stream()
                .flatMap(branch -> Stream.of(steps).map(branch.children::get))
                .filter(Objects::nonNull)
                .toList();
        if (matching.stream().anyMatch(branch -> branch.endsPath)) {
            return includes;
        }
        if (matching.isEmpty()) {
            return !includes;
        }
        prune(child, matching);
        return true;
    }
}
