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
public final class SignSums {
    private static final VectorSpecies<Long> LONGS = Species.of(long.class);
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);
    private static final int STEP = LONGS.vectorByteSize();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private SignSums() {}

    /** Packs bit {@code plane} of 64 consecutive values into a word. */
    @HotPath
    public static long bits(int[] levels, int first, int plane) {
        long bits = 0;
        for (int i = 0; i < Long.SIZE; i += INTS.length()) {
            IntVector some = IntVector.fromArray(INTS, levels, first + i);
            bits |= some.and(1 << plane).compare(VectorOperators.NE, 0).toLong() << i;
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
    public static void products(long planes, int planeBytes, long[] addresses, int count, long[] products) {
        Arrays.fill(products, 0);
        for (int at = 0; at < planeBytes; at += STEP) {
            add(planes, planeBytes, at, addresses, count, products);
        }
    }

    /** Accumulates one SIMD block of every code, keeping the query planes in registers. */
    @HotPath
    private static void add(long planes, int planeBytes, int at, long[] addresses, int count, long[] products) {
        LongVector ones = load(planes + at);
        LongVector twos = load(planes + at + planeBytes);
        LongVector negative = load(planes + at + 2L * planeBytes);
        for (int i = 0; i < count; i++) {
            LongVector signs = load(addresses[i] + at);
            LongVector sum = signs.and(negative).lanewise(VectorOperators.BIT_COUNT);
            sum = signs.and(twos).lanewise(VectorOperators.BIT_COUNT).sub(sum.add(sum));
            sum = sum.add(sum).add(signs.and(ones).lanewise(VectorOperators.BIT_COUNT));
            products[i] += sum.reduceLanes(VectorOperators.ADD);
        }
    }

    @HotPath
    private static LongVector load(long address) {
        return LongVector.fromMemorySegment(LONGS, AddressSpace.ALL, address, ORDER);
    }
}
