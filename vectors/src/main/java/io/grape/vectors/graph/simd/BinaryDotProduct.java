package io.grape.vectors.graph.simd;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import java.nio.ByteOrder;
import java.util.Arrays;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** SIMD dot products between binary codes and a query stored as three bit planes, computed with popcounts. */
public final class BinaryDotProduct {
    private static final VectorSpecies<Long> LONGS = Species.of(long.class);
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);
    private static final int SIMD_BYTES = LONGS.vectorByteSize();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private BinaryDotProduct() {}

    /** Packs bit {@code plane} of 64 consecutive values into a word. */
    @HotPath
    public static long packBitPlane(int[] levels, int first, int plane) {
        long bits = 0;
        for (int i = 0; i < Long.SIZE; i += INTS.length()) {
            IntVector values = IntVector.fromArray(INTS, levels, first + i);
            bits |= values.and(1 << plane).compare(VectorOperators.NE, 0).toLong() << i;
        }
        return bits;
    }

    /**
     * Computes the dot product of the query with the binary code at each address.
     *
     * @param planes address of the three bit planes, least significant first
     * @param planeBytes size of a plane, a multiple of the SIMD width
     */
    @HotPath
    public static void compute(long planes, int planeBytes, long[] addresses, int count, long[] products) {
        Arrays.fill(products, 0);
        for (int offset = 0; offset < planeBytes; offset += SIMD_BYTES) {
            accumulateBlock(planes, planeBytes, offset, addresses, count, products);
        }
    }

    /** Accumulates one SIMD block of every code, keeping the query planes in registers. */
    @HotPath
    private static void accumulateBlock(
            long planes, int planeBytes, int offset, long[] addresses, int count, long[] products) {
        LongVector ones = load(planes + offset);
        LongVector twos = load(planes + offset + planeBytes);
        LongVector minusFours = load(planes + offset + 2L * planeBytes);
        for (int i = 0; i < count; i++) {
            LongVector code = load(addresses[i] + offset);
            LongVector sum = code.and(minusFours).lanewise(VectorOperators.BIT_COUNT);
            sum = code.and(twos).lanewise(VectorOperators.BIT_COUNT).sub(sum.add(sum));
            sum = sum.add(sum).add(code.and(ones).lanewise(VectorOperators.BIT_COUNT));
            products[i] += sum.reduceLanes(VectorOperators.ADD);
        }
    }

    @HotPath
    private static LongVector load(long address) {
        return LongVector.fromMemorySegment(LONGS, AddressSpace.ALL, address, ORDER);
    }
}
