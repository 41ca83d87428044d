package io.grape.engine.filter;

import io.grape.model.filter.Bounds;
import io.grape.vectors.search.WorkMeter;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Searches the values at a path for the test of one point at a time, and charges that test's meter. An array that many conditions
 * test is searched in its {@linkplain SortedArrays sorted form}, which gives the same result as the given test. Not thread-safe.
 */
final class ValueSearch {
    /** Cost of one condition, in the units of a work meter. */
    private static final int CONDITION_COST = 256;

    /** Cost of comparing one stored value. */
    private static final int VALUE_COST = 32;

    private WorkMeter meter = WorkMeter.UNLIMITED;
    private @Nullable SortedArrays arrays;

    void begin(SortedArrays ofPayload, WorkMeter ofTest) {
        arrays = ofPayload;
        meter = ofTest;
    }

    /** Forgets both, because they can refer to the payload, and a batch has thousands of filters. */
    void end() {
        arrays = null;
        meter = WorkMeter.UNLIMITED;
    }

    void charge(long cost) {
        meter.charge(cost);
    }

    void chargeConditions(int count) {
        meter.charge((long) CONDITION_COST * count);
    }

    void chargeValues(int count) {
        meter.charge((long) VALUE_COST * count);
    }

    /** Returns whether some value or array element passes a test, and charges for each one that is examined. */
    boolean scan(List<JsonNode> values, long costPerCharacter, Predicate<JsonNode> test) {
        return FieldValues.anyElement(values, value -> {
            meter.charge(VALUE_COST
                    + (value.isString() ? costPerCharacter * value.stringValue().length() : 0));
            return test.test(value);
        });
    }

    boolean hasOperand(List<JsonNode> values, List<Object> operands, ValueKeys rules, Predicate<JsonNode> test) {
        SortedArrays.Sorted sorted = Objects.requireNonNull(arrays).find(values, rules);
        if (sorted == null || operands.size() > values.getFirst().size()) {
            return scan(values, 1, test);
        }
        chargeConditions(operands.size());
        return operands.stream().map(rules::operandKey).anyMatch(sorted::contains);
    }

    boolean hasNumber(List<JsonNode> values, Bounds<Number> bounds, ValueKeys rules, Predicate<JsonNode> test) {
        SortedArrays.Sorted sorted = Objects.requireNonNull(arrays).find(values, rules);
        return sorted == null ? scan(values, 1, test) : sorted.hasNumber(bounds);
    }

    boolean hasDatetime(
            List<JsonNode> values, long minMicros, long maxMicros, ValueKeys rules, Predicate<JsonNode> test) {
        SortedArrays.Sorted sorted = Objects.requireNonNull(arrays).findDatetimes(values, rules);
        return sorted == null ? scan(values, 1, test) : sorted.hasDatetime(minMicros, maxMicros);
    }

    /** Returns those keys, all of one type, that equal some value or array element. */
    Set<Object> presentKeys(List<JsonNode> values, Set<Object> keys, Class<?> type, ValueKeys rules) {
        SortedArrays.Sorted sorted = Objects.requireNonNull(arrays).find(values, rules);
        if (sorted != null && keys.size() <= values.getFirst().size()) {
            chargeConditions(keys.size());
            return keys.stream().filter(sorted::contains).collect(Collectors.toSet());
        }
        meter.charge(CONDITION_COST + (long) VALUE_COST * values.size());
        Set<Object> present = new HashSet<>();
        scan(values, 1, value -> {
            Object key = rules.key(value);
            if (key != null && type.isInstance(key) && keys.contains(key)) {
                present.add(key);
            }
            return present.size() == keys.size();
        });
        return present;
    }
}
