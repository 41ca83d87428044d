package io.grape.vectors.unindexed;

import io.grape.platform.HotPath;

/**
 * Returns centroids in order of increasing distance from a query. A search needs only a few, so each is found by a
 * branchless minimum scan instead of by sorting. Not thread-safe.
 */
final class CentreOrder {
    /** Returned by {@link #next} when no centroid remains. */
    static final int NONE = -1;

    private static final int NUMBER = Centres.COUNT - 1;

    private final float[] distances = new float[Centres.COUNT];
    /** Sort keys: the float bits of each distance, with the centroid index in the low bits. */
    private final int[] keys = new int[Centres.COUNT];

    private int left;

    /** Scores all centroids against a rotated, centered query and restarts the iteration. */
    @HotPath
    void begin(Centres centres, float[] query, float squaredLength) {
        centres.score(query, distances);
        for (int centre = 0; centre < Centres.COUNT; centre++) {
            distances[centre] = Math.abs(squaredLength + 2 * distances[centre]);
            keys[centre] = (Float.floatToRawIntBits(distances[centre]) & ~NUMBER) | centre;
        }
        left = Centres.COUNT;
    }

    /** Removes and returns the nearest remaining centroid, or returns {@link #NONE}. */
    @HotPath
    int next() {
        if (left == 0) {
            return NONE;
        }
        left--;
        int least = Integer.MAX_VALUE;
        for (int key : keys) {
            least = Math.min(least, key);
        }
        keys[least & NUMBER] = Integer.MAX_VALUE;
        return least & NUMBER;
    }

    /** Returns the squared distance from the query to a centroid. */
    @HotPath
    float distance(int centre) {
        return distances[centre];
    }
}
