package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.Points;
import java.util.function.IntPredicate;

/** Selects the size of a store's candidate list, so that stores can be compared at equal recall. */
public final class EfTuning {
    /** The largest value that pgvector accepts. */
    private static final int MAX_EF = 1_000;

    private EfTuning() {}

    /** Finds the smallest sufficient value to within 5% by geometric bisection, or the maximum if there is none. */
    public static int smallestEf(IntPredicate isSufficient) {
        int low = Points.K;
        int high = MAX_EF;
        while (high > Math.max(low + 1, 1.05 * low)) {
            int middle = (int) Math.round(Math.sqrt(low * high));
            if (isSufficient.test(middle)) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return high;
    }
}
