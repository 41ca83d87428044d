package io.grape.store.filter;

import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoublePredicate;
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

    private @Nullable IdentityHashMap<JsonNode, Sorted> arrays;
    private int datetimeScans;

    /** Creates an empty instance. */
    public SortedArrays() {}

    /** Forgets all arrays. Call when the payload changes. */
    public void clear() {
        arrays = null;
    }

    /** Returns the sorted form of the values at a path, or null if the caller should scan them. */
    @Nullable
    Sorted find(List<JsonNode> values) {
        if (values.size() != 1 || !(values.getFirst() instanceof ArrayNode array) || array.size() < MIN_LENGTH) {
            return null;
        }
        Sorted sorted = sorted(array);
        return ++sorted.uses > SCANS_BEFORE_SORTING ? sorted : null;
    }

    /** Like {@link #find}, for {@link Sorted#hasDatetime} only. */
    @Nullable
    Sorted findDatetimes(List<JsonNode> values) {
        return values.size() == 1 && ++datetimeScans > SCANS_BEFORE_SORTING ? sorted(values.getFirst()) : null;
    }

    private Sorted sorted(JsonNode value) {
        if (arrays == null) {
            arrays = new IdentityHashMap<>();
        }
        return arrays.computeIfAbsent(value, Sorted::new);
    }

    /** The elements of one array, sorted on demand. */
    static final class Sorted {
        private final JsonNode array;
        private final Map<Class<?>, Object[]> keysByType = new HashMap<>();
        private double @Nullable [] numbers;
        private long @Nullable [] micros;
        private int uses;

        private Sorted(JsonNode array) {
            this.array = array;
        }

        /** Returns whether some element has the given {@link FieldValues#equalityKey}. */
        boolean contains(Object key) {
            Object[] keys = keysByType.computeIfAbsent(
                    key.getClass(),
                    type -> array.valueStream()
                            .map(FieldValues::equalityKey)
                            .filter(type::isInstance)
                            .sorted()
                            .distinct()
                            .toArray());
            return Arrays.binarySearch(keys, key) >= 0;
        }

        /** Returns whether the smallest number that passes a lower bound also passes an upper bound. */
        boolean hasNumber(DoublePredicate lowerBound, DoublePredicate upperBound) {
            if (numbers == null) {
                numbers = array.valueStream()
                        .filter(JsonNode::isNumber)
                        .mapToDouble(FieldValues::toDouble)
                        .toArray();
                Arrays.sort(numbers);
            }
            int low = 0;
            int high = numbers.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (lowerBound.test(numbers[middle])) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low < numbers.length && upperBound.test(numbers[low]);
        }

        /** Returns whether some datetime is within inclusive bounds. */
        boolean hasDatetime(long minMicros, long maxMicros) {
            if (micros == null) {
                micros = FieldValues.flatten(List.of(array)).stream()
                        .map(FieldValues::toMicros)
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
