package io.grape.vectors.unindexed;

import io.grape.platform.HotPath;

/**
 * Returns centroids in order of increasing distance from a query. A search needs only a few, so each is found by a
 * branchless minimum scan instead of by sorting. Not thread-safe.
 */
final class CentroidQueue {
    /** Returned by {@link #next} when no centroid remains. */
    static final int NONE = -1;

    private static final int INDEX_MASK = Centroids.COUNT - 1;

    private final float[] distances = new float[Centroids.COUNT];
    /** Sort keys: the float bits of each distance, with the centroid index in the low bits. */
    private final int[] keys = new int[Centroids.COUNT];

    private int remaining;

    /** Scores all centroids against a rotated, centered query and restarts the iteration. */
    @HotPath
    void reset(Centroids centroids, float[] query) {
        centroids.score(query, distances);
        for (int centroid = 0; centroid < Centroids.COUNT; centroid++) {
            keys[centroid] = (Float.floatToRawIntBits(distances[centroid]) & ~INDEX_MASK) | centroid;
        }
        remaining = Centroids.COUNT;
    }

    /** Removes and returns the nearest remaining centroid, or returns {@link #NONE}. */
    @HotPath
    int next() {
        if (remaining == 0) {
            return NONE;
        }
        remaining--;
        int minKey = Integer.MAX_VALUE;
        for (int key : keys) {
            minKey = Math.min(minKey, key);
        }
        keys[minKey & INDEX_MASK] = Integer.MAX_VALUE;
        return minKey & INDEX_MASK;
    }

    /** Returns the squared distance from the query to a centroid. */
    @HotPath
    float distance(int centroid) {
        return distances[centroid];
    }
}
