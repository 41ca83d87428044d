package io.grape.engine.filter;

import io.grape.model.Scalars;
import io.grape.model.filter.Bounds;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Sorted copies of the long arrays of one payload, made once several conditions have scanned an array. Equality and range
 * conditions then cost a binary search each, so their number does not multiply the size of the payload. Datetimes are kept
 * even for a single string, because parsing them is slow. Not thread-safe.
 */
public final class SortedArrays {
    private static final int MIN_LENGTH = 32;
    private static final int SCANS_BEFORE_SORTING = 8;

    /** Two paths with different rules can lead to the same array. */
    private @Nullable Map<ValueKeys, IdentityHashMap<JsonNode, Sorted>> arrays;

    private int datetimeScans;

    /** Creates an empty instance. */
    public SortedArrays() {}

    /** Forgets all arrays. Call when the payload changes. */
    public void clear() {
        arrays = null;
    }

    /** Returns the sorted form of the values at a path, or null if the caller should scan them. */
    @Nullable
    Sorted find(List<JsonNode> values, ValueKeys rules) {
        if (values.size() != 1 || !(values.getFirst() instanceof ArrayNode array) || array.size() < MIN_LENGTH) {
            return null;
        }
        Sorted sorted = sorted(array, rules);
        return ++sorted.uses > SCANS_BEFORE_SORTING ? sorted : null;
    }

    /** Like {@link #find}, for {@link Sorted#hasDatetime} only. */
    @Nullable
    Sorted findDatetimes(List<JsonNode> values, ValueKeys rules) {
        return values.size() == 1 && ++datetimeScans > SCANS_BEFORE_SORTING ? sorted(values.getFirst(), rules) : null;
    }

    private Sorted sorted(JsonNode value, ValueKeys rules) {
        if (arrays == null) {
            arrays = new EnumMap<>(ValueKeys.class);
        }
        return arrays.computeIfAbsent(rules, _ -> new IdentityHashMap<>())
                .computeIfAbsent(value, _ -> new Sorted(value, rules));
    }

    /** The elements of one array, sorted on demand. */
    static final class Sorted {
        private final JsonNode array;
        private final ValueKeys rules;
        private final Map<Class<?>, Object[]> keysByType = new HashMap<>();
        private Number @Nullable [] numbers;
        private long @Nullable [] micros;
        private int uses;

        private Sorted(JsonNode array, ValueKeys rules) {
            this.array = array;
            this.rules = rules;
        }

        /** Returns whether some element has the given {@link ValueKeys#key}. */
        boolean contains(Object key) {
            Object[] keys = keysByType.computeIfAbsent(
                    key.getClass(),
                    type -> array.valueStream()
                            .map(rules::key)
                            .filter(type::isInstance)
                            .sorted()
                            .distinct()
                            .toArray());
            return Arrays.binarySearch(keys, key) >= 0;
        }

        /** Returns whether some number is within the bounds. */
        boolean hasNumber(Bounds<Number> bounds) {
            if (numbers == null) {
                numbers = array.valueStream()
                        .filter(JsonNode::isNumber)
                        .map(value -> Scalars.canonical(value.numberValue()))
                        .sorted(Scalars::compareNumbers)
                        .toArray(Number[]::new);
            }
            int low = 0;
            int high = numbers.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (bounds.meetsLower(numbers[middle], Scalars::compareNumbers)) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low < numbers.length && bounds.contains(numbers[low], Scalars::compareNumbers);
        }

        /** Returns whether some datetime is within inclusive bounds. */
        boolean hasDatetime(long minMicros, long maxMicros) {
            if (micros == null) {
                micros = FieldValues.flatten(List.of(array)).stream()
                        .map(ValueKeys::micros)
                        .filter(Objects::nonNull)
                        .mapToLong(Long::longValue)
                        .sorted()
                        .toArray();
            }
            int found = Arrays.binarySearch(micros, minMicros);
            int first = found >= 0 ? found : -found - 1;
            return first < micros.length && micros[first] <= maxMicros;
        }
    }
}
