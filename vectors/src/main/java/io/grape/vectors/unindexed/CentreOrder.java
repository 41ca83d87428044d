package io.grape.vectors.unindexed;

import io.grape.platform.HotPath;

/**
 * Centres by their distance from a query, the nearest first. Few are asked for, so each is looked for when it is: a minimum of ints takes
 * no branch, where a sort mispredicts a thousand. Owned by one thread.
 */
final class CentreOrder {
    /** All have had their turn. */
    static final int NONE = -1;

    private static final int NUMBER = Centres.COUNT - 1;

    private final float[] distances = new float[Centres.COUNT];
    /** Bits of a distance, which sort as it does, with the number of its centre in place of the last ones. */
    private final int[] keys = new int[Centres.COUNT];

    private int left;

    /** Begins with a query in the space of the centres. */
    @HotPath
    void begin(Centres centres, float[] query, float squaredLength) {
        centres.score(query, distances);
        for (int centre = 0; centre < Centres.COUNT; centre++) {
            distances[centre] = Math.abs(squaredLength + 2 * distances[centre]);
            keys[centre] = (Float.floatToRawIntBits(distances[centre]) & ~NUMBER) | centre;
        }
        left = Centres.COUNT;
    }

    /** Returns the nearest centre that was not returned yet, or {@link #NONE}. */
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

    /** The squared distance of a centre. */
    @HotPath
    float distance(int centre) {
        return distances[centre];
    }
}
