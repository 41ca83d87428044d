package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;

/** Scalar-quantizes a query to integers. Stateless. */
final class QueryQuantizer {
    private QueryQuantizer() {}

    /**
     * Writes the quantized values to {@code levels} and returns their sum.
     *
     * @param inverseStep reciprocal of the step size; no quantized value may exceed 2^21
     */
    @HotPath
    static int quantize(float[] query, float inverseStep, int[] levels) {
        for (int i = 0; i < query.length; i++) {
            levels[i] = Kernels.round(query[i] * inverseStep);
        }
        int sum = 0;
        for (int i = 0; i < query.length; i++) {
            sum += levels[i];
        }
        return sum;
    }

    /** Compares the bits, which have the same order, because C2 vectorizes that. */
    @HotPath
    static float maxAbs(float[] vector) {
        int max = 0;
        for (float component : vector) {
            max = Math.max(max, Float.floatToRawIntBits(component) & Integer.MAX_VALUE);
        }
        return Float.intBitsToFloat(max);
    }
}
