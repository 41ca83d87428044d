package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Quantizes a rotated, centered vector to a 4-bit code and, for high dimensions, an additional binary code.
 * Stateless.
 *
 * <p>The 4-bit code is extended RaBitQ (Gao et al., SIGMOD 2025). A vector o is mapped to levels u in 0..15,
 * representing {@code u - 7.5}, using whichever of {@value #GRID_COUNT} grid sizes best preserves its direction. Then
 * {@code f <q, u - 7.5>} with {@code f = |o|^2 / <o, u - 7.5>} is an unbiased estimate of {@code <q, o>}, and
 * {@code |q - o|^2 = |q|^2 + |o|^2 - 2 <q, o>}.
 *
 * <p>The binary code s holds the signs of o (RaBitQ; Gao and Long, SIGMOD 2024). It estimates {@code <q, o>} as
 * {@code f <q, s>} with {@code f = |o|^2 / <o, s>}. The error is about {@code |q| |o| sqrt((1 - c^2) / (c^2 (D -
 * 1)))}, where c is the cosine between o and s.
 */
final class RaBitQEncoder {
    static final int LEVELS = 16;
    static final float ZERO_POINT = (LEVELS - 1) / 2f;

    /**
     * Standard error of {@code <q, o>} for unit vectors, multiplied by {@code sqrt(D)}. This is a third of the
     * paper's bound for 4 bits.
     */
    static final float STANDARD_ERROR = 0.11f;

    /** From this dimension, the components of most rotated vectors are so close to normal that one grid suits them all. */
    private static final int MIN_NORMAL_DIMENSION = 512;

    /** The best step for 16 levels, in standard deviations (Max, "Quantizing for minimum distortion", 1960, table II). */
    static final float NORMAL_STEP = 0.3352f;

    /** That step loses 1.15 % of the variance on average. The other grids are tried if it loses more than this. */
    private static final float MAX_NORMAL_LOSS = 0.013f;

    private static final int GRID_COUNT = 16;
    private static final float MIN_GRID_SCALE = 0.5f;
    private static final float GRID_STEP = 0.035f;
    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private RaBitQEncoder() {}

    /**
     * Encodes {@code vector}, whose length must be a multiple of four, into {@code memory} at the given offset.
     *
     * @param distanceOffset constant to add to every distance that is estimated from the code
     */
    @HotPath
    static void encode(float[] vector, float distanceOffset, MemorySegment memory, long offset, NodeLayout layout) {
        float maxAbs = QueryQuantizer.maxAbs(vector);
        float squaredNorm = 0;
        for (float component : vector) {
            squaredNorm += component * component;
        }
        float inverseStep = maxAbs > 0 ? bestInverseStep(vector, maxAbs, squaredNorm) : 0;
        int words = layout.words();
        float product = 0;
        for (int word = 0; word < words; word++) {
            int bits = 0;
            for (int nibble = 0; nibble < 4; nibble++) {
                float component = vector[nibble * words + word];
                int level = quantize(component, inverseStep);
                product += (level - ZERO_POINT) * component;
                bits |= level << (4 * nibble);
            }
            memory.set(SHORT, offset + layout.quantizedOffset() + 2L * word, (short) bits);
        }
        memory.set(NodeFiles.FLOAT, offset + layout.normOffset(), squaredNorm + distanceOffset);
        if (layout.hasBinaryCode()) {
            writeBinaryCode(vector, squaredNorm, memory, offset, layout);
        }
        // Written last, because it shows that the code is complete.
        VarHandle.releaseFence();
        memory.set(NodeFiles.FLOAT, offset + layout.factorOffset(), product > 0 ? squaredNorm / product : 0);
    }

    @HotPath
    private static void writeBinaryCode(
            float[] vector, float squaredNorm, MemorySegment memory, long offset, NodeLayout layout) {
        float product = 0;
        for (int first = 0; first < vector.length; first += Byte.SIZE) {
            int bits = 0;
            for (int i = first; i < Math.min(vector.length, first + Byte.SIZE); i++) {
                bits |= (vector[i] > 0 ? 1 : 0) << (i - first);
                product += Math.abs(vector[i]);
            }
            memory.set(ValueLayout.JAVA_BYTE, offset + first / Byte.SIZE, (byte) bits);
        }
        // The L1 norm is at most sqrt(D) times the L2 norm, so 1 / c^2 is at least 1.
        double inverseSquaredCosine =
                product > 0 ? (double) vector.length * squaredNorm / ((double) product * product) : 1;
        double error = 2 * Math.sqrt(squaredNorm * Math.max(0, inverseSquaredCosine - 1) / (vector.length - 1));
        long factorOffset = offset + layout.binaryFactorOffset();
        memory.set(NodeFiles.FLOAT, factorOffset, product > 0 ? squaredNorm / product : 0);
        memory.set(NodeFiles.FLOAT, factorOffset + Float.BYTES, (float) error);
    }

    /** Returns the reciprocal of a step size that nearly maximizes the cosine between the vector and its code. */
    @HotPath
    private static float bestInverseStep(float[] vector, float maxAbs, float squaredNorm) {
        if (vector.length >= MIN_NORMAL_DIMENSION) {
            float inverseStep = 1 / (NORMAL_STEP * (float) Math.sqrt(squaredNorm / vector.length));
            float projection = Kernels.gridProjection(vector, maxAbs, inverseStep);
            if (Float.isFinite(inverseStep) && projection * projection > (1 - MAX_NORMAL_LOSS) * squaredNorm) {
                return inverseStep;
            }
        }
        float best = 0;
        float bestProjection = -1;
        for (int grid = 0; grid < GRID_COUNT; grid++) {
            float inverseStep = LEVELS / 2f / (maxAbs * (MIN_GRID_SCALE + GRID_STEP * grid));
            float projection = Kernels.gridProjection(vector, maxAbs, inverseStep);
            if (projection > bestProjection) {
                bestProjection = projection;
                best = inverseStep;
            }
        }
        return best;
    }

    static int quantize(float component, float inverseStep) {
        // Truncation is equivalent to floor here, because negative values are clamped to zero.
        return Math.clamp((int) (component * inverseStep + LEVELS / 2f), 0, LEVELS - 1);
    }
}
