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
 * Bounds squared distances from below by the signs of long codes, so that the levels of what is far away are never read.
 *
 * <p>The query is rounded to {@value #LEVELS} levels and laid out in {@value #PLANES} planes of bits, two's complement, so that a product with signs is a sum of
 * counted bits. So few levels add a twentieth to the error that signs have anyway; the bounds allow for what they add for the query at hand.
 * Owned by one thread; {@link #prepare} fixes the query.
 */
final class SignScan {
    private static final int STEP = Kernels.vectorBytes();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ORDER);
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ORDER);
    private static final int PLANES = 3;
    private static final int LEVELS = 1 << PLANES;
    /** Standard deviations from one level to the next: loses least of a normal variable, some 4 % of its variance. */
    private static final float LEVEL_WIDTH = 0.62f;

    /** What a share of the query's variance that is lost adds to the variance of an estimate by signs. */
    private static final double LOSS_WEIGHT = Math.PI / (Math.PI - 2);

    private static final int FRACTION_BITS = 16;
    /** Standard errors below the estimate where the bound is: of twenty distances one is lower. */
    private static final float ERRORS = 1.65f;

    private final int planeBytes;
    private final int factorOffset;
    private final int levelOffset;
    private final int strideBytes;
    private final MemorySegment planes;
    /** A multiple of 64 of them; those behind the query stay zero. */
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
        // What a vector reads behind the signs is counted against bits that are zero.
        this.planeBytes = vectors * STEP;
        this.factorOffset = layout.signFactorOffset();
        this.levelOffset = layout.levelOffset();
        this.strideBytes = layout.codeStride();
        this.levels = new int[layout.signBytes() * Byte.SIZE];
        this.planes = arena.allocate(Math.max(64L, (long) PLANES * planeBytes), 64);
    }

    /**
     * Fixes a rotated, centred query.
     *
     * @param query   its components in whole steps, at most 127 of them
     * @param squared its squared length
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
        // Scaled so, the levels are the query and something at right angles to it: estimates have no bias.
        float scale = ofQuery / Math.max(1, dot(query, levels));
        float lost = Math.max(0, scale * scale * dot(levels, levels) / ofQuery - 1);
        squaredLength = squared;
        allowance = ERRORS * (float) Math.sqrt(squared * (1 + LOSS_WEIGHT * lost));
        // <q, s> is twice the sum over the components above zero, less the sum of all.
        twoSteps = 2 * step * scale;
        half = sum / 2f;
    }

    /** Writes the levels and returns their sum. */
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

    /** One bit of 64 levels. */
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
     * Moves those to the front whose distance may be below a threshold, and reads their levels ahead.
     *
     * @param addresses of their codes, which are moved alike
     * @return how many there are
     */
    @HotPath
    int keepNearer(int[] candidates, long[] addresses, int count, float threshold) {
        float[] lower = bounds(addresses, count);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            candidates[kept] = candidates[i];
            addresses[kept] = addresses[i];
            // What cannot be compared is kept.
            kept += lower[i] >= threshold ? 0 : 1;
        }
        touched = AddressSpace.touch(addresses, kept, levelOffset, strideBytes);
        return kept;
    }

    /**
     * Returns lower bounds of the distances of the codes at some addresses, but for one in twenty.
     *
     * @return its own array, valid until the next call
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

    /** The product with the signs at an address, word by word. */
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

    /** What was read ahead, so that reading it is not left out. */
    long touched() {
        return touched;
    }
}
