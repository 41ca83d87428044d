package io.grape.store.filter;

import io.grape.model.Datetimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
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
    static boolean anyElement(List<JsonNode> values, Predicate<JsonNode> test) {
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

    /** Returns the String, Long or Boolean that a value equals in a match condition, or null if there is none. */
    public static @Nullable Object equalityKey(JsonNode value) {
        if (value.isString()) {
            return value.stringValue();
        }
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        return isLong(value) ? Long.valueOf(value.longValue()) : null;
    }

    /** Returns whether a value is a signed 64-bit integer, written without a fraction or exponent. */
    public static boolean isLong(JsonNode value) {
        return value.isIntegralNumber() && value.canConvertToLong();
    }

    /** Returns the nearest double to a number; never negative zero. */
    public static double toDouble(JsonNode number) {
        return number.numberValue().doubleValue() + 0.0;
    }

    /** Returns the microseconds since the epoch, or null if the value is not a datetime. */
    public static @Nullable Long toMicros(JsonNode value) {
        Instant instant = value.isString() ? Datetimes.tryParse(value.stringValue()) : null;
        return instant == null ? null : Datetimes.toMicros(instant);
    }

    static long count(JsonNode value) {
        return value.isArray() ? value.size() : value.isNull() ? 0 : 1;
    }
}
