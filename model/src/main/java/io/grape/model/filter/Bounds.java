package io.grape.model.filter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
}
