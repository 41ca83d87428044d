package io.grape.vectors.unindexed;

import io.grape.platform.HotPath;

/** Filters rows by the lower bounds on squared distance that follow from their binary dot products. Stateless. */
final class LowerBoundFilter {
    private LowerBoundFilter() {}

    /**
     * Selects the rows whose bound {@code offset - factor * (scale * sum + shift)} is at most the threshold or is NaN.
     *
     * @param sums unsigned 16-bit dot products
     * @param selected receives the selected indexes in ascending order
     * @return the number of rows selected
     */
    @HotPath
    static int select(
            short[] sums,
            float[] offsets,
            float[] factors,
            int count,
            float scale,
            float shift,
            float threshold,
            int[] selected) {
        int selectedCount = 0;
        for (int i = 0; i < count; i++) {
            float bound = offsets[i] - factors[i] * (scale * Short.toUnsignedInt(sums[i]) + shift);
            if (!(bound > threshold)) {
                selected[selectedCount++] = i;
            }
        }
        return selectedCount;
    }
}
