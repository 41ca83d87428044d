package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.SignSums;
import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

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
final class SignScan {
    private static final int STEP = Kernels.vectorBytes();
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

    private static final int FRACTION_BITS = 16;
    /** Distance of the bound below the estimate, in standard errors: a one-sided 95% confidence bound. */
    private static final float ERRORS = 1.65f;

    private final int planeBytes;
    private final int factorOffset;
    private final int levelOffset;
    private final int strideBytes;
    private final MemorySegment planes;
    /** The quantized query, zero-padded to a multiple of 64. */
    private final int[] levels;

    private final long[] products = new long[NodeLayout.DEGREE];
    private final float[] bounds = new float[NodeLayout.DEGREE];

    private float squaredLength;
    private float allowance;
    private float twoSteps;
    private float half;
    private long touched;

    SignScan(NodeLayout layout, Arena arena) {
        int vectors = (layout.signBytes() + STEP - 1) / STEP;
        // The planes are zero-padded, which masks the bytes that a SIMD load reads past the binary code.
        this.planeBytes = vectors * STEP;
        this.factorOffset = layout.signFactorOffset();
        this.levelOffset = layout.levelOffset();
        this.strideBytes = layout.codeStride();
        this.levels = new int[layout.signBytes() * Byte.SIZE];
        this.planes = arena.allocate(Math.max(64L, (long) PLANES * planeBytes), 64);
    }

    /**
     * Sets the query, which must already be rotated and centered.
     *
     * @param query quantized values in [-127, 127], in units of {@code step}
     * @param squared squared norm of the query
     */
    @HotPath
    void prepare(int[] query, float step, float squared) {
        float ofQuery = Math.max(1, dot(query, query));
        int sum = round(query, LEVEL_WIDTH * (float) Math.sqrt(ofQuery / query.length));
        for (int plane = 0; plane < PLANES; plane++) {
            for (int first = 0; first < query.length; first += Long.SIZE) {
                planes.set(LONG, (long) plane * planeBytes + first / Byte.SIZE, bits(first, plane));
            }
        }
        // This scale makes the quantization error orthogonal to the query, so estimates are unbiased.
        float scale = ofQuery / Math.max(1, dot(query, levels));
        float lost = Math.max(0, scale * scale * dot(levels, levels) / ofQuery - 1);
        squaredLength = squared;
        allowance = ERRORS * (float) Math.sqrt(squared * (1 + LOSS_WEIGHT * lost));
        // <q, s> is twice the sum of q over the set bits, minus the sum of all of q.
        twoSteps = 2 * step * scale;
        half = sum / 2f;
    }

    /** Quantizes the query into {@link #levels} and returns their sum. */
    @HotPath
    private int round(int[] query, float width) {
        int perLevel = (int) ((1 << FRACTION_BITS) / width);
        int sum = 0;
        for (int i = 0; i < query.length; i++) {
            int nearest = (query[i] * perLevel + (1 << (FRACTION_BITS - 1))) >> FRACTION_BITS;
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

    /** Packs one bit from each of 64 quantized values into a word. */
    @HotPath
    private long bits(int first, int plane) {
        if (Kernels.usesVectors()) {
            return SignSums.bits(levels, first, plane);
        }
        long bits = 0;
        for (int i = 0; i < Long.SIZE; i++) {
            bits |= ((levels[first + i] >>> plane) & 1L) << i;
        }
        return bits;
    }

    /**
     * Filters candidates in place, retaining those whose lower bound is below the threshold, and prefetches their
     * 4-bit codes.
     *
     * @param addresses code addresses of the candidates, filtered in the same way
     * @return the number of candidates retained
     */
    @HotPath
    int keepNearer(int[] candidates, long[] addresses, int count, float threshold) {
        float[] lower = bounds(addresses, count);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            candidates[kept] = candidates[i];
            addresses[kept] = addresses[i];
            // A NaN bound is retained.
            kept += lower[i] >= threshold ? 0 : 1;
        }
        touched = AddressSpace.touch(addresses, kept, levelOffset, strideBytes);
        return kept;
    }

    /**
     * Computes a 95% confidence lower bound on the distance of each code.
     *
     * @return an internal array that is valid until the next call
     */
    @HotPath
    float[] bounds(long[] addresses, int count) {
        if (Kernels.usesVectors()) {
            SignSums.products(planes.address(), planeBytes, addresses, count, products);
        } else {
            for (int i = 0; i < count; i++) {
                products[i] = product(addresses[i]);
            }
        }
        for (int i = 0; i < count; i++) {
            float product = twoSteps * (products[i] - half);
            long factor = AddressSpace.within(addresses[i] + factorOffset);
            bounds[i] = squaredLength
                    + AddressSpace.ALL.get(FLOAT, factor + 8)
                    - 2 * AddressSpace.ALL.get(FLOAT, factor) * product
                    - allowance * AddressSpace.ALL.get(FLOAT, factor + 4);
        }
        return bounds;
    }

    /** Returns the dot product of the quantized query and the binary code at the given address. */
    @HotPath
    private long product(long code) {
        long total = 0;
        for (int at = 0; at < planeBytes; at += Long.BYTES) {
            long signs = AddressSpace.ALL.get(LONG, code + at);
            long sum = -counted(signs, at + 2L * planeBytes);
            sum = 2 * sum + counted(signs, at + (long) planeBytes);
            total += 2 * sum + counted(signs, at);
        }
        return total;
    }

    @HotPath
    private long counted(long signs, long plane) {
        return Long.bitCount(signs & planes.get(LONG, plane));
    }

    /** Exposes the prefetched data so that the JIT cannot eliminate the loads. */
    long touched() {
        return touched;
    }
}
