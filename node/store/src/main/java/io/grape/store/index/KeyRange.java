package io.grape.store.index;

import io.grape.model.Datetimes;
import io.grape.model.filter.Bounds;
import io.grape.model.schema.IndexType;
import java.time.Instant;
import java.util.function.LongPredicate;
import org.apache.lucene.util.NumericUtils;

/** An inclusive range of the keys of an {@link IndexedField}. It is empty if {@code min > max}. */
record KeyRange(long min, long max) {
    static final KeyRange ALL = new KeyRange(Long.MIN_VALUE, Long.MAX_VALUE);

    private static final KeyRange EMPTY = new KeyRange(0, -1);

    /** Excludes the keys of NaN, which are not ordered. */
    private static final KeyRange DOUBLES = new KeyRange(
            NumericUtils.doubleToSortableLong(Double.NEGATIVE_INFINITY),
            NumericUtils.doubleToSortableLong(Double.POSITIVE_INFINITY));

    /** Compares the value that a key stands for with a bound. */
    @FunctionalInterface
    private interface Comparison<T> {
        int compare(long key, T bound);
    }

    /** Returns the keys whose values, rounded to doubles, are within the bounds. */
    static KeyRange ofNumbers(IndexedField field, Bounds<Double> bounds) {
        return (field.type() == IndexType.FLOAT ? DOUBLES : ALL)
                .within(bounds, (key, bound) -> Double.compare(field.number(key).doubleValue() + 0.0, bound + 0.0));
    }

    static KeyRange ofDatetimes(Bounds<Instant> bounds) {
        return ALL.within(bounds, (key, bound) -> Long.compare(key, Datetimes.toMicros(bound)));
    }

    /** Returns the keys from {@code start} onwards in the given direction. */
    static KeyRange startingAt(IndexedField field, Number start, boolean descending) {
        if (start instanceof Long key && field.type() != IndexType.FLOAT) {
            return descending ? new KeyRange(Long.MIN_VALUE, key) : new KeyRange(key, Long.MAX_VALUE);
        }
        Double bound = start.doubleValue();
        return ofNumbers(field, new Bounds<>(null, descending ? null : bound, null, descending ? bound : null));
    }

    boolean intersects(long from, long to) {
        return Math.max(min, from) <= Math.min(max, to);
    }

    private <T> KeyRange within(Bounds<T> bounds, Comparison<T> order) {
        LongPredicate meetsLower = key -> (bounds.gt() == null || order.compare(key, bounds.gt()) > 0)
                && (bounds.gte() == null || order.compare(key, bounds.gte()) >= 0);
        LongPredicate meetsUpper = key -> (bounds.lt() == null || order.compare(key, bounds.lt()) < 0)
                && (bounds.lte() == null || order.compare(key, bounds.lte()) <= 0);
        if (!meetsLower.test(max) || !meetsUpper.test(min)) {
            return EMPTY;
        }
        return new KeyRange(first(meetsLower), meetsUpper.test(max) ? max : first(meetsUpper.negate()) - 1);
    }

    /** Finds the first key that passes. Bisection is exact even where many integers round to the same double. */
    private long first(LongPredicate monotonic) {
        long low = min;
        long high = max;
        while (low < high) {
            long middle = low + ((high - low) >>> 1);
            if (monotonic.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
