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

/** Products of signs with a query in three planes of bits, as sums of counted bits. */
public final class SignSums {
    private static final VectorSpecies<Long> LONGS = Species.of(long.class);
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);
    private static final int STEP = LONGS.vectorByteSize();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private SignSums() {}

    /** Returns one bit of 64 levels. */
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
     * Writes the products of the query with the signs at some addresses.
     *
     * @param planes     address of the three planes, the lowest bits first
     * @param planeBytes a multiple of a vector's bytes
     */
    @HotPath
    public static void products(long planes, int planeBytes, long[] addresses, int count, long[] products) {
        Arrays.fill(products, 0);
        for (int at = 0; at < planeBytes; at += STEP) {
            add(planes, planeBytes, at, addresses, count, products);
        }
    }

    /** Adds the products of one vector of the signs; that of the query stays in registers. */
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
