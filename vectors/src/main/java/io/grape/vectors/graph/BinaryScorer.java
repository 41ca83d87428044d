package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Computes probabilistic lower bounds on squared distances from binary codes, so that distant candidates are pruned
 * without reading their 4-bit codes.
 *
 * <p>The query is quantized to {@value #LEVELS} levels and stored as {@value #PLANES} two's complement bit planes, so
 * a dot product is a weighted sum of popcounts. This adds about 5% to the error of the binary codes, and the bounds
 * account for it per query.
 *
 * <p>Not thread-safe. Call {@link #prepare} before scoring.
 */
final class BinaryScorer {
    private static final int SIMD_BYTES = Kernels.vectorBytes();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ORDER);
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ORDER);
    private static final int PLANES = 3;
    private static final int LEVELS = 1 << PLANES;
    /**
     * Step size in standard deviations. Minimizes the quantization loss for a normal distribution, at about 4% of the
     * variance.
     */
    private static final float LEVEL_WIDTH = 0.62f;

    /** Converts the query's relative quantization loss into the relative increase in an estimate's variance. */
    private static final double LOSS_WEIGHT = Math.PI / (Math.PI - 2);

    /** The three bits of each level, 16 positions apart, so that one shift places them in all planes. */
    private static final long[] SPREAD_BITS = LongStream.range(0, LEVELS)
            .map(level -> Long.expand(level, 0x1_0001_0001L))
            .toArray();

    private static final int FRACTION_BITS = 16;
    /** Distance of the bound below the estimate, in standard errors: a one-sided 95% confidence bound. */
    static final float BOUND_STANDARD_ERRORS = 1.65f;

    private final int planeBytes;
    private final int factorOffset;
    private final int quantizedOffset;
    private final int strideBytes;
    private final MemorySegment planes;
    /** The quantized query, zero-padded to a multiple of 64. */
    private final int[] levels;

    private final int[] products = new int[NodeLayout.MAX_DEGREE];
    private final float[] bounds = new float[NodeLayout.MAX_DEGREE];

    private float querySquaredNorm;
    private float queryError;
    private float productScale;
    private float halfLevelSum;

    @SuppressWarnings("UnusedVariable") // the store keeps the JIT from eliminating the loads
    private long prefetchSink;

    BinaryScorer(NodeLayout layout, Arena arena) {
        int simdBlocks = (layout.binaryCodeBytes() + SIMD_BYTES - 1) / SIMD_BYTES;
        // The planes are zero-padded, which masks the bytes that a SIMD load reads past the binary code.
        this.planeBytes = simdBlocks * SIMD_BYTES;
        this.factorOffset = layout.binaryFactorOffset();
        this.quantizedOffset = layout.quantizedOffset();
        this.strideBytes = layout.codeStride();
        this.levels = new int[layout.binaryCodeBytes() * Byte.SIZE];
        this.planes = arena.allocate(Math.max(64L, (long) PLANES * planeBytes), 64);
    }

    /**
     * Sets the query, which must already be rotated and centered.
     *
     * @param query quantized values in [-127, 127], in units of {@code step}
     * @param squaredNorm squared norm of the query
     */
    @HotPath
    void prepare(int[] query, float step, float squaredNorm) {
        float quantizedSquaredNorm = Math.max(1, dot(query, query));
        int sum = quantize(query, LEVEL_WIDTH * (float) Math.sqrt(quantizedSquaredNorm / query.length));
        for (int first = 0; first < query.length; first += Long.SIZE) {
            packBitPlanes(first);
        }
        // This scale makes the quantization error orthogonal to the query, so estimates are unbiased.
        float scale = quantizedSquaredNorm / Math.max(1, dot(query, levels));
        float varianceLoss = Math.max(0, scale * scale * dot(levels, levels) / quantizedSquaredNorm - 1);
        querySquaredNorm = squaredNorm;
        queryError = (float) Math.sqrt(squaredNorm * (1 + LOSS_WEIGHT * varianceLoss));
        // <q, s> is twice the sum of q over the set bits, minus the sum of all of q.
        productScale = 2 * step * scale;
        halfLevelSum = sum / 2f;
    }

    /** Quantizes the query into {@link #levels} and returns their sum. */
    @HotPath
    private int quantize(int[] query, float width) {
        int inverseWidth = (int) ((1 << FRACTION_BITS) / width);
        int sum = 0;
        for (int i = 0; i < query.length; i++) {
            int nearest = (query[i] * inverseWidth + (1 << (FRACTION_BITS - 1))) >> FRACTION_BITS;
            levels[i] = Math.max(-LEVELS / 2, Math.min(LEVELS / 2 - 1, nearest));
            sum += levels[i];
        }
        return sum;
    }

    @HotPath
    private static int dot(int[] shorter, int[] other) {
        int sum = 0;
        for (int i = 0; i < shorter.length; i++) {
            sum += shorter[i] * other[i];
        }
        return sum;
    }

    /** Packs 64 quantized values into one word of each plane. */
    @HotPath
    private void packBitPlanes(int first) {
        long ones = 0;
        long twos = 0;
        long fours = 0;
        for (int part = 0; part < Long.SIZE; part += Short.SIZE) {
            long fields = 0;
            for (int i = 0; i < Short.SIZE; i++) {
                fields |= SPREAD_BITS[levels[first + part + i] & (LEVELS - 1)] << i;
            }
            ones |= (fields & 0xFFFF) << part;
            twos |= ((fields >>> 16) & 0xFFFF) << part;
            fours |= (fields >>> 32) << part;
        }
        long offset = first / Byte.SIZE;
        planes.set(LONG, offset, ones);
        planes.set(LONG, offset + planeBytes, twos);
        planes.set(LONG, offset + 2L * planeBytes, fours);
    }

    /**
     * Filters candidates in place, retaining those whose lower bound is below the threshold, and prefetches their
     * 4-bit codes.
     *
     * @param addresses code addresses of the candidates, filtered in the same way
     * @return the number of candidates retained
     */
    @HotPath
    int retainCompetitive(int[] candidates, long[] addresses, int count, float threshold, float standardErrors) {
        float[] lower = lowerBounds(addresses, count, standardErrors);
        int retained = 0;
        for (int i = 0; i < count; i++) {
            candidates[retained] = candidates[i];
            addresses[retained] = addresses[i];
            // A NaN bound is retained.
            retained += lower[i] >= threshold ? 0 : 1;
        }
        prefetchSink = AddressSpace.prefetch(addresses, retained, quantizedOffset, strideBytes);
        return retained;
    }

    /**
     * Computes a lower bound on the distance of each code, the given number of standard errors below its estimate.
     *
     * @return an internal array that is valid until the next call
     */
    @HotPath
    float[] lowerBounds(long[] addresses, int count, float standardErrors) {
        float errorMargin = standardErrors * queryError;
        Arrays.fill(products, 0);
        Kernels.bitPlanes(planes.address(), planeBytes, addresses, count, products);
        for (int i = 0; i < count; i++) {
            float product = productScale * (products[i] - halfLevelSum);
            long factorAddress = AddressSpace.bounded(addresses[i] + factorOffset);
            float norm = AddressSpace.ALL.get(FLOAT, factorAddress + 8);
            // A row that was skipped as deleted has an all-zero code, which bounds nothing.
            bounds[i] = norm == 0
                    ? Float.NaN
                    : querySquaredNorm
                            + norm
                            - 2 * AddressSpace.ALL.get(FLOAT, factorAddress) * product
                            - errorMargin * AddressSpace.ALL.get(FLOAT, factorAddress + 4);
        }
        return bounds;
    }
}
