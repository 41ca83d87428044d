package io.grape.engine.filter;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Interprets the values at a payload path. The evaluator and the indexes share these rules. */
public final class FieldValues {
    private FieldValues() {}

    /** Replaces each array with its elements; one level only. */
    public static List<JsonNode> flatten(List<JsonNode> values) {
        if (values.size() == 1 && !values.getFirst().isArray()) {
            return values;
        }
        List<JsonNode> elements = new ArrayList<>();
        for (JsonNode value : values) {
            if (value.isArray()) {
                value.forEach(elements::add);
            } else {
                elements.add(value);
            }
        }
        return elements;
    }

    /** Returns whether every value is null or an empty array. */
    public static boolean isEmpty(List<JsonNode> values) {
        return !any(values, value -> count(value) > 0);
    }

    /** Returns whether some value passes a test. */
    public static boolean any(List<JsonNode> values, Predicate<JsonNode> test) {
        for (JsonNode value : values) {
            if (test.test(value)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether some result of {@link #flatten} passes a test, without copying the arrays. */
    public static boolean anyElement(List<JsonNode> values, Predicate<JsonNode> test) {
        for (JsonNode value : values) {
            boolean isArray = value.isArray();
            int length = isArray ? value.size() : 1;
            for (int i = 0; i < length; i++) {
                if (test.test(isArray ? value.get(i) : value)) {
                    return true;
                }
            }
        }
        return false;
    }

    static long count(JsonNode value) {
        return value.isArray() ? value.size() : value.isNull() ? 0 : 1;
    }
}
