package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.QuantizationKernel;
import io.grape.vectors.kernel.Kernels;

/**
 * Scalar-quantizes a query to integers. Stateless.
 *
 * <p>Adding {@code 1.5 * 2^23} to a float discards its fraction and leaves the value, rounded half to even, in the
 * low mantissa bits. Scalar and SIMD code give the same result, so estimates do not depend on the hardware.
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
        int bound = 0;
        int sum = 0;
        if (Kernels.isSimdEnabled()) {
            bound = QuantizationKernel.loopBound(query.length);
            sum = QuantizationKernel.quantize(query, bound, inverseStep, MAGIC, levels);
        }
        for (int i = bound; i < query.length; i++) {
            levels[i] = Float.floatToRawIntBits(query[i] * inverseStep + MAGIC) - MAGIC_BITS;
            sum += levels[i];
        }
        return sum;
    }
}
