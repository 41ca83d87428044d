package io.grape.vectors.kernel;

import static io.grape.platform.AddressSpace.ALL;
import static io.grape.platform.AddressSpace.bounded;
import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.BIT_COUNT;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;

import io.grape.platform.HotPath;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * The Vector API implementations of {@link Kernels}. Stateless. Every kernel follows these rules:
 *
 * <ul>
 *   <li>It passes no vector to or from a helper method, because the vector is allocated unless C2 inlines the call.
 *   <li>An accumulator is the argument of an operation in a loop, never its receiver. C2 can infer the class of such a
 *       receiver only from the type profile, and with an immature profile it allocates every vector.
 *   <li>It sums float lanes as a fixed tree, because the order of {@code reduceLanes} is unspecified.
 *   <li>It branches only on sizes and modes, and {@link KernelProbe} takes each branch.
 * </ul>
 *
 * <p>Loops over a code end on {@code !=}, which keeps C2 from splitting and unrolling them. They often run only once.
 */
final class SimdKernels {
    private static final int WIDTH = SimdSupport.VECTOR_BYTES;
    private static final VectorShape SHAPE = VectorShape.forBitSize(WIDTH * Byte.SIZE);
    private static final VectorSpecies<Byte> BYTES = SHAPE.withLanes(byte.class);
    private static final VectorSpecies<Short> SHORTS = SHAPE.withLanes(short.class);
    private static final VectorSpecies<Integer> INTS = SHAPE.withLanes(int.class);
    private static final VectorSpecies<Long> LONGS = SHAPE.withLanes(long.class);
    private static final VectorSpecies<Float> FLOATS = SHAPE.withLanes(float.class);
    private static final int LANES = FLOATS.length();
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ORDER);

    private static final VectorShuffle<Float> SWAP_1 = swap(FLOATS, 1);
    private static final VectorShuffle<Float> SWAP_2 = swap(FLOATS, 2);
    private static final VectorShuffle<Float> SWAP_4 = swap(FLOATS, 4);
    private static final VectorShuffle<Float> SWAP_8 = swap(FLOATS, 8);
    private static final VectorShuffle<Short> SWAP_GROUPS = swap(SHORTS, 8);
    private static final VectorShuffle<Short> SWAP_GROUP_PAIRS = swap(SHORTS, 16);
    private static final FloatVector SIGNS_1 = signs(1);
    private static final FloatVector SIGNS_2 = signs(2);
    private static final FloatVector SIGNS_4 = signs(4);
    private static final FloatVector SIGNS_8 = signs(8);
    private static final ShortVector NIBBLE = ShortVector.broadcast(SHORTS, (short) 0xF);
    private static final ShortVector LOW_NIBBLES = ShortVector.broadcast(SHORTS, (short) 0x0F0F);
    private static final ShortVector LOW_BYTE = ShortVector.broadcast(SHORTS, (short) 0xFF);

    /** For each byte lane, the offset of its group's lookup table within the SIMD vector. */
    private static final ShortVector TABLE_OFFSETS =
            ByteVector.zero(BYTES).addIndex(1).and((byte) -FastScan.GROUP_BYTES).reinterpretAsShorts();

    private SimdKernels() {}

    @HotPath
    static float row(int operation, long a, float aScale, long b, float bScale, int bytes) {
        FloatVector sum = FloatVector.zero(FLOATS);
        for (int i = 0; i < bytes; i += WIDTH) {
            FloatVector x = FloatVector.fromMemorySegment(FLOATS, ALL, bounded(a + i), ORDER);
            FloatVector y = FloatVector.fromMemorySegment(FLOATS, ALL, bounded(b + i), ORDER);
            if (operation == Kernels.DOT) {
                sum = x.fma(y, sum);
            } else if (operation == Kernels.SQUARED) {
                FloatVector difference = x.mul(aScale).sub(y.mul(bScale));
                sum = difference.fma(difference, sum);
            } else {
                sum = x.sub(y).abs().add(sum);
            }
        }
        if (LANES > 8) {
            sum = sum.rearrange(SWAP_8).add(sum);
        }
        if (LANES > 4) {
            sum = sum.rearrange(SWAP_4).add(sum);
        }
        sum = sum.rearrange(SWAP_2).add(sum);
        return sum.rearrange(SWAP_1).add(sum).lane(0);
    }

    /**
     * Four accumulators hide the latency of FMA and share the query load. One row comes from each quarter of the input,
     * because the hardware prefetcher handles four long streams better than four adjacent rows.
     */
    @HotPath
    static void fourRows(boolean isDot, long query, long rows, int bytes, int quarter, float[] out) {
        long step = (long) quarter * bytes;
        for (int row = 0; row < quarter; row++) {
            long first = rows + (long) row * bytes;
            FloatVector sum0 = FloatVector.zero(FLOATS);
            FloatVector sum1 = FloatVector.zero(FLOATS);
            FloatVector sum2 = FloatVector.zero(FLOATS);
            FloatVector sum3 = FloatVector.zero(FLOATS);
            for (int i = 0; i < bytes; i += WIDTH) {
                FloatVector q = FloatVector.fromMemorySegment(FLOATS, ALL, bounded(query + i), ORDER);
                FloatVector x0 = FloatVector.fromMemorySegment(FLOATS, ALL, bounded(first + i), ORDER);
                FloatVector x1 = FloatVector.fromMemorySegment(FLOATS, ALL, bounded(first + step + i), ORDER);
                FloatVector x2 = FloatVector.fromMemorySegment(FLOATS, ALL, bounded(first + 2 * step + i), ORDER);
                FloatVector x3 = FloatVector.fromMemorySegment(FLOATS, ALL, bounded(first + 3 * step + i), ORDER);
                if (isDot) {
                    sum0 = x0.fma(q, sum0);
                    sum1 = x1.fma(q, sum1);
                    sum2 = x2.fma(q, sum2);
                    sum3 = x3.fma(q, sum3);
                } else {
                    x0 = x0.sub(q);
                    x1 = x1.sub(q);
                    x2 = x2.sub(q);
                    x3 = x3.sub(q);
                    sum0 = x0.fma(x0, sum0);
                    sum1 = x1.fma(x1, sum1);
                    sum2 = x2.fma(x2, sum2);
                    sum3 = x3.fma(x3, sum3);
                }
            }
            if (LANES > 8) {
                sum0 = sum0.rearrange(SWAP_8).add(sum0);
                sum1 = sum1.rearrange(SWAP_8).add(sum1);
                sum2 = sum2.rearrange(SWAP_8).add(sum2);
                sum3 = sum3.rearrange(SWAP_8).add(sum3);
            }
            if (LANES > 4) {
                sum0 = sum0.rearrange(SWAP_4).add(sum0);
                sum1 = sum1.rearrange(SWAP_4).add(sum1);
                sum2 = sum2.rearrange(SWAP_4).add(sum2);
                sum3 = sum3.rearrange(SWAP_4).add(sum3);
            }
            sum0 = sum0.rearrange(SWAP_2).add(sum0);
            sum1 = sum1.rearrange(SWAP_2).add(sum1);
            sum2 = sum2.rearrange(SWAP_2).add(sum2);
            sum3 = sum3.rearrange(SWAP_2).add(sum3);
            out[row] = sum0.rearrange(SWAP_1).add(sum0).lane(0);
            out[row + quarter] = sum1.rearrange(SWAP_1).add(sum1).lane(0);
            out[row + 2 * quarter] = sum2.rearrange(SWAP_1).add(sum2).lane(0);
            out[row + 3 * quarter] = sum3.rearrange(SWAP_1).add(sum3).lane(0);
        }
    }

    /** Each lane belongs to one query, so no lanes are summed and the stored vectors need no padding. */
    @HotPath
    static void maxSim(int operation, long queries, long vectors, int dimension, int count, float[] best) {
        long bytes = (long) dimension * Float.BYTES;
        // Repeating the last vector does not change a maximum.
        long vector0 = bounded(vectors);
        long vector1 = bounded(vectors + Math.min(1, count - 1) * bytes);
        long vector2 = bounded(vectors + Math.min(2, count - 1) * bytes);
        long vector3 = bounded(vectors + (count - 1) * bytes);
        for (int first = 0; first != best.length; first += LANES) {
            long block = bounded(queries + first * bytes);
            FloatVector sum0 = FloatVector.zero(FLOATS);
            FloatVector sum1 = FloatVector.zero(FLOATS);
            FloatVector sum2 = FloatVector.zero(FLOATS);
            FloatVector sum3 = FloatVector.zero(FLOATS);
            for (int i = 0; i < dimension; i++) {
                FloatVector q = FloatVector.fromMemorySegment(FLOATS, ALL, block + (long) i * WIDTH, ORDER);
                FloatVector x0 = FloatVector.broadcast(FLOATS, ALL.get(FLOAT, vector0 + (long) i * Float.BYTES));
                FloatVector x1 = FloatVector.broadcast(FLOATS, ALL.get(FLOAT, vector1 + (long) i * Float.BYTES));
                FloatVector x2 = FloatVector.broadcast(FLOATS, ALL.get(FLOAT, vector2 + (long) i * Float.BYTES));
                FloatVector x3 = FloatVector.broadcast(FLOATS, ALL.get(FLOAT, vector3 + (long) i * Float.BYTES));
                if (operation == Kernels.DOT) {
                    sum0 = x0.fma(q, sum0);
                    sum1 = x1.fma(q, sum1);
                    sum2 = x2.fma(q, sum2);
                    sum3 = x3.fma(q, sum3);
                } else {
                    x0 = x0.sub(q);
                    x1 = x1.sub(q);
                    x2 = x2.sub(q);
                    x3 = x3.sub(q);
                    if (operation == Kernels.SQUARED) {
                        sum0 = x0.fma(x0, sum0);
                        sum1 = x1.fma(x1, sum1);
                        sum2 = x2.fma(x2, sum2);
                        sum3 = x3.fma(x3, sum3);
                    } else {
                        sum0 = x0.abs().add(sum0);
                        sum1 = x1.abs().add(sum1);
                        sum2 = x2.abs().add(sum2);
                        sum3 = x3.abs().add(sum3);
                    }
                }
            }
            FloatVector sign = FloatVector.broadcast(FLOATS, operation == Kernels.DOT ? 1f : -1f);
            FloatVector.fromArray(FLOATS, best, first)
                    .max(sign.mul(sum0).max(sign.mul(sum1)))
                    .max(sign.mul(sum2).max(sign.mul(sum3)))
                    .intoArray(best, first);
        }
    }

    /** Scores codes in pairs that share the weight loads. */
    @HotPath
    static void int4Query(long weights, int bytes, long[] codes, int offset, int count, int[] sums) {
        for (int code = 0; code < count; code += 2) {
            long first = codes[code] + offset;
            long second = codes[code + 1] + offset;
            IntVector totalA = IntVector.zero(INTS);
            IntVector totalB = IntVector.zero(INTS);
            for (int i = 0; i != bytes; i += WIDTH) {
                ShortVector a = ShortVector.fromMemorySegment(SHORTS, ALL, bounded(first + i), ORDER);
                ShortVector b = ShortVector.fromMemorySegment(SHORTS, ALL, bounded(second + i), ORDER);
                long block = bounded(weights + 4L * i);
                ShortVector w0 = ShortVector.fromMemorySegment(SHORTS, ALL, block, ORDER);
                ShortVector w1 = ShortVector.fromMemorySegment(SHORTS, ALL, block + WIDTH, ORDER);
                ShortVector w2 = ShortVector.fromMemorySegment(SHORTS, ALL, block + 2L * WIDTH, ORDER);
                ShortVector w3 = ShortVector.fromMemorySegment(SHORTS, ALL, block + 3L * WIDTH, ORDER);
                IntVector pairsA = a.mul(w0)
                        .add(a.lanewise(LSHR, 4).mul(w1))
                        .add(a.lanewise(LSHR, 8).mul(w2))
                        .add(a.lanewise(LSHR, 12).mul(w3))
                        .reinterpretAsInts();
                IntVector pairsB = b.mul(w0)
                        .add(b.lanewise(LSHR, 4).mul(w1))
                        .add(b.lanewise(LSHR, 8).mul(w2))
                        .add(b.lanewise(LSHR, 12).mul(w3))
                        .reinterpretAsInts();
                totalA =
                        pairsA.lanewise(LSHL, 16).add(pairsA).lanewise(ASHR, 16).add(totalA);
                totalB =
                        pairsB.lanewise(LSHL, 16).add(pairsB).lanewise(ASHR, 16).add(totalB);
            }
            sums[code] = totalA.reduceLanes(ADD);
            sums[code + 1] = totalB.reduceLanes(ADD);
        }
    }

    @HotPath
    static int int4Pair(long first, long second, long mask, int bytes) {
        IntVector total = IntVector.zero(INTS);
        for (int i = 0; i != bytes; i += WIDTH) {
            ShortVector used = ShortVector.fromMemorySegment(SHORTS, ALL, bounded(mask + i), ORDER);
            // Masking one code would be enough, but C2 then allocates the other.
            ShortVector a = ShortVector.fromMemorySegment(SHORTS, ALL, bounded(first + i), ORDER)
                    .and(used);
            ShortVector b = ShortVector.fromMemorySegment(SHORTS, ALL, bounded(second + i), ORDER)
                    .and(used);
            IntVector pairs = a.and(NIBBLE)
                    .mul(b.and(NIBBLE))
                    .add(a.lanewise(LSHR, 4).and(NIBBLE).mul(b.lanewise(LSHR, 4).and(NIBBLE)))
                    .add(a.lanewise(LSHR, 8).and(NIBBLE).mul(b.lanewise(LSHR, 8).and(NIBBLE)))
                    .add(a.lanewise(LSHR, 12).mul(b.lanewise(LSHR, 12)))
                    .reinterpretAsInts();
            total = pairs.lanewise(LSHL, 16).add(pairs).lanewise(ASHR, 16).add(total);
        }
        return total.reduceLanes(ADD);
    }

    /** The inner loop runs over the codes, which keeps the planes in registers. */
    @HotPath
    static void bitPlanes(long planes, int bytes, long[] codes, int count, int[] products) {
        for (int i = 0; i != bytes; i += WIDTH) {
            LongVector ones = LongVector.fromMemorySegment(LONGS, ALL, bounded(planes + i), ORDER);
            LongVector twos = LongVector.fromMemorySegment(LONGS, ALL, bounded(planes + bytes + i), ORDER);
            LongVector minusFours = LongVector.fromMemorySegment(LONGS, ALL, bounded(planes + 2L * bytes + i), ORDER);
            for (int code = 0; code < count; code++) {
                LongVector signs = LongVector.fromMemorySegment(LONGS, ALL, bounded(codes[code] + i), ORDER);
                LongVector sum = signs.and(minusFours).lanewise(BIT_COUNT);
                sum = signs.and(twos).lanewise(BIT_COUNT).sub(sum.add(sum));
                sum = sum.add(sum).add(signs.and(ones).lanewise(BIT_COUNT));
                products[code] += (int) sum.reduceLanes(ADD);
            }
        }
    }

    /** Runs the butterflies within each SIMD vector first, then those between vectors. */
    @HotPath
    static void hadamard(float[] vector, int start, int size) {
        for (int i = 0; i < size; i += LANES) {
            FloatVector x = FloatVector.fromArray(FLOATS, vector, start + i);
            x = x.mul(SIGNS_1).add(x.rearrange(SWAP_1));
            x = x.mul(SIGNS_2).add(x.rearrange(SWAP_2));
            if (LANES > 4) {
                x = x.mul(SIGNS_4).add(x.rearrange(SWAP_4));
            }
            if (LANES > 8) {
                x = x.mul(SIGNS_8).add(x.rearrange(SWAP_8));
            }
            x.intoArray(vector, start + i);
        }
        for (int half = LANES; half < size; half <<= 1) {
            for (int pair = 0; pair < size / 2; pair += LANES) {
                int i = start + pair + (pair & -half);
                FloatVector a = FloatVector.fromArray(FLOATS, vector, i);
                FloatVector b = FloatVector.fromArray(FLOATS, vector, i + half);
                a.add(b).intoArray(vector, i);
                a.sub(b).intoArray(vector, i + half);
            }
        }
    }

    /** Even and odd bytes are widened separately, which is why a block interleaves its rows. */
    @HotPath
    static void fastScan(long table, long block, int bytes, short[] out, int outOffset) {
        ShortVector sum0 = ShortVector.zero(SHORTS);
        ShortVector sum1 = ShortVector.zero(SHORTS);
        ShortVector sum2 = ShortVector.zero(SHORTS);
        ShortVector sum3 = ShortVector.zero(SHORTS);
        for (int i = 0; i < bytes; i += 4 * WIDTH) {
            // Four entries sum to at most a byte.
            ByteVector low = ByteVector.zero(BYTES);
            ByteVector high = ByteVector.zero(BYTES);
            for (int j = 0; j < 4 * WIDTH; j += WIDTH) {
                ByteVector entries = ByteVector.fromMemorySegment(BYTES, ALL, bounded(table + i + j), ORDER);
                ShortVector codes = ByteVector.fromMemorySegment(BYTES, ALL, bounded(block + i + j), ORDER)
                        .reinterpretAsShorts();
                low = codes.and(LOW_NIBBLES)
                        .or(TABLE_OFFSETS)
                        .reinterpretAsBytes()
                        .selectFrom(entries)
                        .add(low);
                high = codes.lanewise(LSHR, 4)
                        .and(LOW_NIBBLES)
                        .or(TABLE_OFFSETS)
                        .reinterpretAsBytes()
                        .selectFrom(entries)
                        .add(high);
            }
            ShortVector lowPairs = low.reinterpretAsShorts();
            ShortVector highPairs = high.reinterpretAsShorts();
            sum0 = lowPairs.and(LOW_BYTE).add(sum0);
            sum1 = lowPairs.lanewise(LSHR, 8).add(sum1);
            sum2 = highPairs.and(LOW_BYTE).add(sum2);
            sum3 = highPairs.lanewise(LSHR, 8).add(sum3);
        }
        if (WIDTH > 2 * FastScan.GROUP_BYTES) {
            sum0 = sum0.rearrange(SWAP_GROUP_PAIRS).add(sum0);
            sum1 = sum1.rearrange(SWAP_GROUP_PAIRS).add(sum1);
            sum2 = sum2.rearrange(SWAP_GROUP_PAIRS).add(sum2);
            sum3 = sum3.rearrange(SWAP_GROUP_PAIRS).add(sum3);
        }
        if (WIDTH > FastScan.GROUP_BYTES) {
            sum0 = sum0.rearrange(SWAP_GROUPS).add(sum0);
            sum1 = sum1.rearrange(SWAP_GROUPS).add(sum1);
            sum2 = sum2.rearrange(SWAP_GROUPS).add(sum2);
            sum3 = sum3.rearrange(SWAP_GROUPS).add(sum3);
        }
        ((ShortVector) sum0.reinterpretShape(ShortVector.SPECIES_128, 0)).intoArray(out, outOffset);
        ((ShortVector) sum1.reinterpretShape(ShortVector.SPECIES_128, 0)).intoArray(out, outOffset + 8);
        ((ShortVector) sum2.reinterpretShape(ShortVector.SPECIES_128, 0)).intoArray(out, outOffset + 2 * 8);
        ((ShortVector) sum3.reinterpretShape(ShortVector.SPECIES_128, 0)).intoArray(out, outOffset + 3 * 8);
    }

    @HotPath
    static void fletcher(long address, int bytes, long[] sums) {
        LongVector whole = LongVector.zero(LONGS);
        LongVector wholeSums = LongVector.zero(LONGS);
        LongVector upper = LongVector.zero(LONGS);
        LongVector upperSums = LongVector.zero(LONGS);
        long first = bounded(address);
        for (int i = 0; i < bytes; i += WIDTH) {
            LongVector words = LongVector.fromMemorySegment(LONGS, ALL, first + i, ORDER);
            whole = words.add(whole);
            wholeSums = whole.add(wholeSums);
            upper = words.lanewise(LSHR, Integer.SIZE).add(upper);
            upperSums = upper.add(upperSums);
        }
        LongVector zero = LongVector.zero(LONGS);
        zero.add(whole).intoArray(sums, 0);
        zero.add(wholeSums).intoArray(sums, LONGS.length());
        zero.add(upper).intoArray(sums, 2 * LONGS.length());
        zero.add(upperSums).intoArray(sums, 3 * LONGS.length());
    }

    /** Returns the shuffle that exchanges lanes at the given distance, a power of two. */
    private static <E> VectorShuffle<E> swap(VectorSpecies<E> species, int distance) {
        return VectorShuffle.fromOp(species, lane -> (lane ^ distance) % species.length());
    }

    /** Returns +1 for the first lane of each pair at the given distance, and -1 for the second. */
    private static FloatVector signs(int distance) {
        float[] signs = new float[LANES];
        for (int lane = 0; lane < LANES; lane++) {
            signs[lane] = (lane & distance) == 0 ? 1 : -1;
        }
        return FloatVector.fromArray(FLOATS, signs, 0);
    }
}
