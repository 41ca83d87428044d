package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.LevelRounding;
import io.grape.vectors.kernel.Kernels;

/**
 * Rounds the components of a query to whole steps.
 *
 * <p>Adding {@code 1.5 * 2^23} leaves a float no bits behind the point: its low bits are the number, rounded half to even. That is
 * the same one component at a time and many at once, so estimates do not depend on the machine's vectors. Stateless.
 */
final class QueryLevels {
    private static final float MAGIC = 0x1.8p23f;
    private static final int MAGIC_BITS = Float.floatToRawIntBits(MAGIC);

    private QueryLevels() {}

    /**
     * Writes the levels and returns their sum.
     *
     * @param perStep one over the step; no level exceeds 2^21
     */
    @HotPath
    static int round(float[] query, float perStep, int[] levels) {
        int bound = 0;
        int sum = 0;
        if (Kernels.usesVectors()) {
            bound = LevelRounding.bound(query.length);
            sum = LevelRounding.round(query, bound, perStep, MAGIC, levels);
        }
        for (int i = bound; i < query.length; i++) {
            levels[i] = Float.floatToRawIntBits(query[i] * perStep + MAGIC) - MAGIC_BITS;
            sum += levels[i];
        }
        return sum;
    }
}
