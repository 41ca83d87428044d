package io.grape.vectors.graph;

import io.grape.vectors.graph.simd.SignSums;
import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.model.HotPath;
import io.grape.vectors.segment.AddressSpace;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Bounds squared distances from below by the signs of long codes, so that the levels of what is far away are never read.
 *
 * <p>The query is rounded to {@value #LARGEST} steps to either side and laid out in {@value #PLANES} planes of bits, two's
 * complement, so that a product with signs is a sum of counted bits. Owned by one thread; {@link #prepare} fixes the query.
 */
final class SignScan {
    private static final int STEP = Kernels.vectorBytes();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ORDER);
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ORDER);
    private static final int PLANES = 5;
    private static final int LARGEST = (1 << (PLANES - 1)) - 1;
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
     * @param largest its largest component, without sign
     */
    @HotPath
    void prepare(float[] query, float largest, float squared) {
        squaredLength = squared;
        allowance = ERRORS * (float) Math.sqrt(squared);
        float perStep = largest > 0 ? LARGEST / largest : 0;
        int sum = QueryLevels.round(query, perStep, levels);
        for (int plane = 0; plane < PLANES; plane++) {
            for (int first = 0; first < query.length; first += Long.SIZE) {
                planes.set(LONG, (long) plane * planeBytes + first / Byte.SIZE, bits(first, plane));
            }
        }
        // <q, s> is twice the sum over the components above zero, less the sum of all.
        twoSteps = 2 * largest / LARGEST;
        half = sum / 2f;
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
            long sum = -counted(signs, at + 4L * planeBytes);
            sum = 2 * sum + counted(signs, at + 3L * planeBytes);
            sum = 2 * sum + counted(signs, at + 2L * planeBytes);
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
