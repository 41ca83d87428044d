package io.grape.model.filter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Bounds that one value must meet together. A null bound is absent.
 *
 * @param gt exclusive lower bound
 * @param gte inclusive lower bound
 * @param lt exclusive upper bound
 * @param lte inclusive upper bound
 * @param <T> type of the value
 */
public record Bounds<T>(
        @Nullable T gt,
        @Nullable T gte,
        @Nullable T lt,
        @Nullable T lte) {
    /** Returns the bounds that are present. */
    public List<T> present() {
        List<T> present = new ArrayList<>();
        for (T bound : Arrays.<@Nullable T>asList(gt, gte, lt, lte)) {
            if (bound != null) {
                present.add(bound);
            }
        }
        return present;
    }

    /** Returns these bounds with each present one converted. */
    public <R> Bounds<R> map(Function<T, R> conversion) {
        return new Bounds<>(
                gt == null ? null : conversion.apply(gt),
                gte == null ? null : conversion.apply(gte),
                lt == null ? null : conversion.apply(lt),
                lte == null ? null : conversion.apply(lte));
    }

    /** Returns whether a value meets {@code gt} and {@code gte}. */
    public boolean meetsLower(T value, Comparator<T> order) {
        return (gt == null || order.compare(value, gt) > 0) && (gte == null || order.compare(value, gte) >= 0);
    }

    /** Returns whether a value meets all bounds. */
    public boolean contains(T value, Comparator<T> order) {
        return meetsLower(value, order)
                && (lt == null || order.compare(value, lt) < 0)
                && (lte == null || order.compare(value, lte) <= 0);
    }
}
