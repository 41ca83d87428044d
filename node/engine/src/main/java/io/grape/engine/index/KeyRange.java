package io.grape.engine.index;

import io.grape.model.Datetimes;
import io.grape.model.filter.Bounds;
import java.time.Instant;

/** An inclusive range of the keys of an {@link IndexedField}. It is empty if {@code min > max}. */
record KeyRange(NumberKey min, NumberKey max) {
    /** Returns the keys within bounds that are canonical numbers. */
    static KeyRange ofNumbers(Bounds<Number> bounds) {
        NumberKey gt =
                bounds.gt() == null ? NumberKey.MIN : NumberKey.of(bounds.gt()).adjacent(1);
        NumberKey gte = bounds.gte() == null ? NumberKey.MIN : NumberKey.of(bounds.gte());
        NumberKey lt =
                bounds.lt() == null ? NumberKey.MAX : NumberKey.of(bounds.lt()).adjacent(-1);
        NumberKey lte = bounds.lte() == null ? NumberKey.MAX : NumberKey.of(bounds.lte());
        return new KeyRange(gt.isAtMost(gte) ? gte : gt, lt.isAtMost(lte) ? lt : lte);
    }

    static KeyRange ofDatetimes(Bounds<Instant> bounds) {
        return ofNumbers(bounds.map(Datetimes::toMicros));
    }

    boolean intersects(NumberKey from, NumberKey to) {
        return min.isAtMost(to) && from.isAtMost(max) && min.isAtMost(max);
    }

    boolean contains(NumberKey from, NumberKey to) {
        return min.isAtMost(from) && to.isAtMost(max);
    }
}
