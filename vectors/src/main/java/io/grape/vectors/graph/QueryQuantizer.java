package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * Scalar-quantizes a query to integers. Stateless.
 *
 * <p>Adding {@code 1.5 * 2^23} to a float discards its fraction and leaves the value, rounded half to even, in the
 * low mantissa bits.
 */
final class QueryQuantizer {
    private static final float MAGIC = 0x1.8p23f;
    private static final int MAGIC_BITS = Float.floatToRawIntBits(MAGIC);

    private QueryQuantizer() {}

    /**
     * Writes the quantized values to {@code levels} and returns their sum.
     *
     * @param inverseStep reciprocal of the step size; no quantized value may exceed 2^21
     */
    @HotPath
    static int quantize(float[] query, float inverseStep, int[] levels) {
        for (int i = 0; i < query.length; i++) {
            levels[i] = Float.floatToRawIntBits(query[i] * inverseStep + MAGIC) - MAGIC_BITS;
        }
        int sum = 0;
        for (int i = 0; i < query.length; i++) {
            sum += levels[i];
        }
        return sum;
    }
}
