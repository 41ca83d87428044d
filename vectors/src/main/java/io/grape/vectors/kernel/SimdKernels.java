package io.grape.vectors.kernel;

import static io.grape.platform.AddressSpace.ALL;
import static io.grape.platform.AddressSpace.bounded;
import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.BIT_COUNT;
import static jdk.incubator.vector.VectorOperators.GT;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LE;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.XOR;

import io.grape.platform.HotPath;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorMask;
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
 *   <li>It uses vectors of one width. With two in the type profiles of the Vector API, C2 sometimes allocates in any kernel.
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

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ORDER);

    private static final int BLOCK_WIDTH = FastScan.BLOCK_ROWS;

    /** Whether a vector holds two bytes of each code of a {@link FastScan} block, one in each half. */
    private static final boolean HAS_TWO_COLUMNS = WIDTH > BLOCK_WIDTH;

    private static final ByteVector HALF_OFFSETS =
            ByteVector.zero(BYTES).addIndex(1).and((byte) BLOCK_WIDTH);
    private static final VectorMask<Integer> LOWER_HALF = INTS.indexInRange(0, LANES / 2);
    private static final VectorShuffle<Integer> SWAP_HALVES = swap(INTS, LANES / 2);
    private static final long SLICE = SliceScan.SLICE_BYTES;
    private static final int ENTRY_SHIFT = Integer.numberOfTrailingZeros(TokenScan.LANES);
    private static final long ENTRY_MASK = (TokenScan.GROUP_ENTRIES - 1L) << ENTRY_SHIFT;
    private static final long GROUP_BYTES = (long) TokenScan.GROUP_ENTRIES << ENTRY_SHIFT;

    private static final int TILE_ROW_BYTES = CodeTiles.TILE_TARGETS * Float.BYTES;
    private static final int COLUMN_SHIFT = Integer.numberOfTrailingZeros(TILE_ROW_BYTES / 2);

    private static final VectorShuffle<Float> SWAP_1 = swap(FLOATS, 1);
    private static final VectorShuffle<Float> SWAP_2 = swap(FLOATS, 2);
    private static final VectorShuffle<Float> SWAP_4 = swap(FLOATS, 4);
    private static final VectorShuffle<Float> SWAP_8 = swap(FLOATS, 8);
    private static final FloatVector SIGNS_1 = signs(1);
    private static final FloatVector SIGNS_2 = signs(2);
    private static final FloatVector SIGNS_4 = signs(4);
    private static final FloatVector SIGNS_8 = signs(8);
    private static final ShortVector NIBBLE = ShortVector.broadcast(SHORTS, (short) 0xF);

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
    static int int4Weights(long code, long mask, int bytes, long weights) {
        IntVector total = IntVector.zero(INTS);
        for (int i = 0; i != bytes; i += WIDTH) {
            ShortVector used = ShortVector.fromMemorySegment(SHORTS, ALL, bounded(mask + i), ORDER);
            ShortVector words = ShortVector.fromMemorySegment(SHORTS, ALL, bounded(code + i), ORDER);
            ShortVector w0 = words.and(NIBBLE).lanewise(LSHL, 1).sub(NIBBLE).and(used);
            ShortVector w1 = words.lanewise(LSHR, 4)
                    .and(NIBBLE)
                    .lanewise(LSHL, 1)
                    .sub(NIBBLE)
                    .and(used);
            ShortVector w2 = words.lanewise(LSHR, 8)
                    .and(NIBBLE)
                    .lanewise(LSHL, 1)
                    .sub(NIBBLE)
                    .and(used);
            ShortVector w3 =
                    words.lanewise(LSHR, 12).lanewise(LSHL, 1).sub(NIBBLE).and(used);
            long block = bounded(weights + 4L * i);
            w0.intoMemorySegment(ALL, block, ORDER);
            w1.sub(w0.lanewise(LSHL, 4)).intoMemorySegment(ALL, block + WIDTH, ORDER);
            w2.sub(w1.lanewise(LSHL, 4)).intoMemorySegment(ALL, block + 2L * WIDTH, ORDER);
            w3.sub(w2.lanewise(LSHL, 4)).intoMemorySegment(ALL, block + 3L * WIDTH, ORDER);
            IntVector pairs = w0.add(w1).add(w2).add(w3).reinterpretAsInts();
            total = pairs.lanewise(LSHL, 16)
                    .lanewise(ASHR, 16)
                    .add(pairs.lanewise(ASHR, 16))
                    .add(total);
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

    /** Bytes are summed in pairs, as shorts. The sums of the odd bytes then tell those of the even ones. */
    @HotPath
    static int fastScan(long table, long block, int codeBytes, float scale, float shift, float limit) {
        ShortVector pairSums = ShortVector.zero(SHORTS);
        ShortVector oddSums = ShortVector.zero(SHORTS);
        int bytes = codeBytes * BLOCK_WIDTH;
        for (int i = 0; i != bytes; i += FastScan.CODE_ALIGNMENT * BLOCK_WIDTH) {
            long entries = bounded(table + 2L * i);
            long codes = bounded(block + i);
            ByteVector low = ByteVector.fromMemorySegment(BYTES, ALL, codes, ORDER);
            ByteVector high = low.reinterpretAsShorts().lanewise(LSHR, 4).reinterpretAsBytes();
            if (HAS_TWO_COLUMNS) {
                low = low.and((byte) 0xF).or(HALF_OFFSETS);
                high = high.and((byte) 0xF).or(HALF_OFFSETS);
            }
            ByteVector sums = low.selectFrom(ByteVector.fromMemorySegment(BYTES, ALL, entries, ORDER))
                    .add(high.selectFrom(ByteVector.fromMemorySegment(BYTES, ALL, entries + 2L * BLOCK_WIDTH, ORDER)));
            if (!HAS_TWO_COLUMNS) {
                low = ByteVector.fromMemorySegment(BYTES, ALL, codes + WIDTH, ORDER);
                high = low.reinterpretAsShorts().lanewise(LSHR, 4).reinterpretAsBytes();
                sums = sums.add(low.selectFrom(ByteVector.fromMemorySegment(BYTES, ALL, entries + WIDTH, ORDER)))
                        .add(high.selectFrom(ByteVector.fromMemorySegment(BYTES, ALL, entries + 3L * WIDTH, ORDER)));
            }
            ShortVector pairs = sums.reinterpretAsShorts();
            pairSums = pairs.add(pairSums);
            oddSums = pairs.lanewise(LSHR, Byte.SIZE).add(oddSums);
        }
        ShortVector oddShorts = ShortVector.zero(SHORTS).add(oddSums);
        IntVector even = oddShorts.lanewise(LSHL, Byte.SIZE).neg().add(pairSums).reinterpretAsInts();
        IntVector odd = oddShorts.reinterpretAsInts();
        if (HAS_TWO_COLUMNS) {
            // The lower half gets the total of the even rows, and the upper one that of the odd rows.
            even = even.blend(odd, LOWER_HALF).rearrange(SWAP_HALVES).add(odd.blend(even, LOWER_HALF));
        }
        long ruledOut = 0;
        for (int row = 0; row < BLOCK_WIDTH; row += LANES) {
            long offsets = bounded(block + bytes + (long) row * Float.BYTES);
            IntVector pairs = IntVector.zero(INTS).add(even);
            FloatVector factors = FloatVector.fromMemorySegment(FLOATS, ALL, offsets + 4L * BLOCK_WIDTH, ORDER);
            FloatVector products =
                    ((FloatVector) pairs.and(0xFFFF).convert(I2F, 0)).mul(scale).add(shift);
            ruledOut |= FloatVector.fromMemorySegment(FLOATS, ALL, offsets, ORDER)
                            .sub(factors.mul(products))
                            .compare(GT, limit)
                            .and(factors.compare(GT, 0))
                            .toLong()
                    << row;
            even = HAS_TWO_COLUMNS
                    ? pairs.lanewise(LSHR, Short.SIZE)
                    : IntVector.zero(INTS).add(odd);
            odd = pairs.lanewise(LSHR, Short.SIZE);
        }
        return (int) ruledOut;
    }

    /** Two full adders take four slices, a third takes their carries, and half adders pass its carry up. */
    @HotPath
    static void countSlices(long block, char[] slices, int[] weightEnds, long[] counts) {
        for (int run = 0, first = 0; run != weightEnds.length; run += SliceScan.WEIGHTS, first = weightEnds[run - 1]) {
            for (int word = 0; word != SliceScan.WORDS; word += LONGS.length()) {
                long base = bounded(block + (long) word * Long.BYTES);
                LongVector zero = LongVector.zero(LONGS);
                LongVector bit0 = zero;
                LongVector bit1 = zero;
                LongVector bit2 = zero;
                LongVector bit3 = zero;
                LongVector bit4 = zero;
                LongVector bit5 = zero;
                LongVector bit6 = zero;
                LongVector bit7 = zero;
                for (int power = 0, i = first; power != SliceScan.WEIGHTS; power++) {
                    bit0 = bit1;
                    bit1 = bit2;
                    bit2 = bit3;
                    bit3 = bit4;
                    bit4 = bit5;
                    bit5 = bit6;
                    bit6 = bit7;
                    bit7 = zero;
                    for (int end = weightEnds[run + power]; i != end; i += SliceScan.GROUP_DIMENSIONS) {
                        LongVector a = LongVector.fromMemorySegment(LONGS, ALL, base + slices[i] * SLICE, ORDER);
                        LongVector b = LongVector.fromMemorySegment(LONGS, ALL, base + slices[i + 1] * SLICE, ORDER);
                        LongVector c = LongVector.fromMemorySegment(LONGS, ALL, base + slices[i + 2] * SLICE, ORDER);
                        LongVector d = LongVector.fromMemorySegment(LONGS, ALL, base + slices[i + 3] * SLICE, ORDER);
                        // Where a differs from b, it equals the complement of b, and is the carry.
                        LongVector differ = a.lanewise(XOR, b);
                        LongVector x = a.lanewise(XOR, bit0).and(differ).lanewise(XOR, bit0);
                        LongVector notSum = differ.lanewise(XOR, bit0);
                        differ = c.lanewise(XOR, d);
                        LongVector notY = d.lanewise(XOR, notSum).and(differ).lanewise(XOR, notSum);
                        bit0 = differ.lanewise(XOR, notSum);
                        differ = x.lanewise(XOR, notY);
                        LongVector carry2 = x.lanewise(XOR, bit1).and(differ).lanewise(XOR, bit1);
                        LongVector carry3 = carry2.and(bit2);
                        LongVector carry4 = carry3.and(bit3);
                        LongVector carry5 = carry4.and(bit4);
                        LongVector carry6 = carry5.and(bit5);
                        bit7 = carry6.and(bit6).or(bit7);
                        bit6 = carry6.lanewise(XOR, bit6);
                        bit5 = carry5.lanewise(XOR, bit5);
                        bit4 = carry4.lanewise(XOR, bit4);
                        bit3 = carry3.lanewise(XOR, bit3);
                        bit2 = carry2.lanewise(XOR, bit2);
                        bit1 = differ.not().lanewise(XOR, bit1);
                    }
                }
                int out = run / SliceScan.WEIGHTS * Byte.SIZE * SliceScan.WORDS + word;
                zero.or(bit0).intoArray(counts, out);
                zero.or(bit1).intoArray(counts, out + SliceScan.WORDS);
                zero.or(bit2).intoArray(counts, out + 2 * SliceScan.WORDS);
                zero.or(bit3).intoArray(counts, out + 3 * SliceScan.WORDS);
                zero.or(bit4).intoArray(counts, out + 4 * SliceScan.WORDS);
                zero.or(bit5).intoArray(counts, out + 5 * SliceScan.WORDS);
                zero.or(bit6).intoArray(counts, out + 6 * SliceScan.WORDS);
                zero.or(bit7).intoArray(counts, out + 7 * SliceScan.WORDS);
            }
        }
    }

    /** Each bit of a byte selects 64 rows. Their counts are gathered as bytes, and the parts are summed as shorts. */
    @HotPath
    static void compareCounts(long[] counts, long terms, float scale, float shift, float limit, long[] ruledOut) {
        for (int k = 0; k != Byte.SIZE; k++) {
            long rows = 0;
            for (int word = 0; word != SliceScan.WORDS; word += LONGS.length()) {
                IntVector even = IntVector.zero(INTS);
                IntVector odd = IntVector.zero(INTS);
                for (int part = 0; part != counts.length; part += Byte.SIZE * SliceScan.WORDS) {
                    IntVector bytes = IntVector.zero(INTS);
                    for (int bit = Byte.SIZE - 1; bit >= 0; bit--) {
                        bytes = LongVector.fromArray(LONGS, counts, part + bit * SliceScan.WORDS + word)
                                .reinterpretAsInts()
                                .lanewise(LSHR, k)
                                .and(0x0101_0101)
                                .add(bytes)
                                .add(bytes);
                    }
                    even = IntVector.zero(INTS).add(bytes).and(0x00FF_00FF).add(even);
                    odd = IntVector.zero(INTS)
                            .add(bytes)
                            .lanewise(LSHR, Byte.SIZE)
                            .and(0x00FF_00FF)
                            .add(odd);
                }
                for (int run = 0; run < Integer.BYTES; run++) {
                    int row = run * Short.SIZE + 2 * word;
                    long offsets = bounded(terms + ((long) k * Long.SIZE + row) * Float.BYTES);
                    IntVector pairs = IntVector.zero(INTS).add(even);
                    IntVector sums = pairs.and(0xFFFF);
                    even = IntVector.zero(INTS).add(odd);
                    odd = pairs.lanewise(LSHR, Short.SIZE);
                    FloatVector factors = FloatVector.fromMemorySegment(
                            FLOATS, ALL, offsets + SliceScan.BLOCK_ROWS * Float.BYTES, ORDER);
                    FloatVector products =
                            ((FloatVector) sums.convert(I2F, 0)).mul(scale).add(shift);
                    rows |= FloatVector.fromMemorySegment(FLOATS, ALL, offsets, ORDER)
                                    .sub(factors.mul(products))
                                    .compare(GT, limit)
                                    .and(factors.compare(GT, 0))
                                    .toLong()
                            << row;
                }
            }
            ruledOut[k] = rows;
        }
    }

    /** The loop over the words of a chunk has two sums, which hides the latency of the additions. */
    @HotPath
    static void maxSigns(long table, long tokens, int codeBytes, int count, float step, float[] best) {
        FloatVector best0 = FloatVector.broadcast(FLOATS, Float.NEGATIVE_INFINITY);
        FloatVector best1 = best0;
        FloatVector best2 = best0;
        FloatVector best3 = best0;
        for (int token = 0; token < count; token++) {
            long code = bounded(tokens + token * (codeBytes + 2L * Float.BYTES));
            IntVector total0 = IntVector.zero(INTS);
            IntVector total1 = total0;
            IntVector total2 = total0;
            IntVector total3 = total0;
            for (int chunk = 0; chunk != codeBytes; chunk += TokenScan.CHUNK_BYTES) {
                ByteVector even = ByteVector.zero(BYTES);
                ByteVector odd = even;
                for (int word = 0; word < TokenScan.CHUNK_BYTES; word += Integer.BYTES) {
                    long bits = (long) ALL.get(INT, bounded(code + chunk + word)) << ENTRY_SHIFT;
                    long groups = bounded(table + 2L * GROUP_BYTES * (chunk + word));
                    even = ByteVector.fromMemorySegment(BYTES, ALL, groups + (bits & ENTRY_MASK), ORDER)
                            .add(even);
                    odd = ByteVector.fromMemorySegment(
                                    BYTES, ALL, groups + GROUP_BYTES + (bits >>> 4 & ENTRY_MASK), ORDER)
                            .add(odd);
                    even = ByteVector.fromMemorySegment(
                                    BYTES, ALL, groups + 2 * GROUP_BYTES + (bits >>> 8 & ENTRY_MASK), ORDER)
                            .add(even);
                    odd = ByteVector.fromMemorySegment(
                                    BYTES, ALL, groups + 3 * GROUP_BYTES + (bits >>> 12 & ENTRY_MASK), ORDER)
                            .add(odd);
                    even = ByteVector.fromMemorySegment(
                                    BYTES, ALL, groups + 4 * GROUP_BYTES + (bits >>> 16 & ENTRY_MASK), ORDER)
                            .add(even);
                    odd = ByteVector.fromMemorySegment(
                                    BYTES, ALL, groups + 5 * GROUP_BYTES + (bits >>> 20 & ENTRY_MASK), ORDER)
                            .add(odd);
                    even = ByteVector.fromMemorySegment(
                                    BYTES, ALL, groups + 6 * GROUP_BYTES + (bits >>> 24 & ENTRY_MASK), ORDER)
                            .add(even);
                    odd = ByteVector.fromMemorySegment(
                                    BYTES, ALL, groups + 7 * GROUP_BYTES + (bits >>> 28 & ENTRY_MASK), ORDER)
                            .add(odd);
                }
                IntVector sums = ByteVector.zero(BYTES).add(even).add(odd).reinterpretAsInts();
                total0 = sums.lanewise(LSHL, 24).lanewise(ASHR, 24).add(total0);
                total1 = sums.lanewise(LSHL, 16).lanewise(ASHR, 24).add(total1);
                total2 = sums.lanewise(LSHL, 8).lanewise(ASHR, 24).add(total2);
                total3 = sums.lanewise(ASHR, 24).add(total3);
            }
            FloatVector offset = FloatVector.broadcast(FLOATS, ALL.get(FLOAT, bounded(code + codeBytes)));
            FloatVector factor =
                    FloatVector.broadcast(FLOATS, step * ALL.get(FLOAT, bounded(code + codeBytes + Float.BYTES)));
            IntVector zero = IntVector.zero(INTS);
            FloatVector score0 = factor.mul(zero.add(total0).convert(I2F, 0)).add(offset);
            FloatVector score1 = factor.mul(zero.add(total1).convert(I2F, 0)).add(offset);
            FloatVector score2 = factor.mul(zero.add(total2).convert(I2F, 0)).add(offset);
            FloatVector score3 = factor.mul(zero.add(total3).convert(I2F, 0)).add(offset);
            // A comparison is several times as fast as a maximum, which must handle NaN.
            best0 = score0.blend(best0, score0.lt(best0));
            best1 = score1.blend(best1, score1.lt(best1));
            best2 = score2.blend(best2, score2.lt(best2));
            best3 = score3.blend(best3, score3.lt(best3));
        }
        FloatVector zero = FloatVector.zero(FLOATS);
        zero.add(best0).intoArray(best, 0);
        zero.add(best1).intoArray(best, LANES);
        zero.add(best2).intoArray(best, 2 * LANES);
        zero.add(best3).intoArray(best, 3 * LANES);
    }

    @HotPath
    static int maxCentroids(long table, long numbers, int count) {
        ByteVector best = ByteVector.broadcast(BYTES, Byte.MIN_VALUE);
        long first = bounded(numbers);
        for (int token = 0; token != count; token++) {
            long entry = (long) ALL.get(ValueLayout.JAVA_CHAR_UNALIGNED, bounded(first + 2L * token)) << ENTRY_SHIFT;
            best = ByteVector.fromMemorySegment(BYTES, ALL, bounded(table + entry), ORDER)
                    .max(best);
        }
        IntVector lanes = ByteVector.zero(BYTES).add(best).reinterpretAsInts();
        return lanes.lanewise(LSHL, 24)
                .lanewise(ASHR, 24)
                .add(lanes.lanewise(LSHL, 16).lanewise(ASHR, 24))
                .add(lanes.lanewise(LSHL, 8).lanewise(ASHR, 24))
                .add(lanes.lanewise(ASHR, 24))
                .reduceLanes(ADD);
    }

    @HotPath
    static void unpackLevels(int[] words, int count, int highOffset, float highScale, long levels) {
        for (int i = 0; i != count; i += LANES) {
            IntVector low = IntVector.fromArray(INTS, words, i);
            IntVector high = IntVector.fromArray(INTS, words, highOffset + i);
            for (int nibble = 0; nibble < CodeTiles.NIBBLES; nibble++) {
                long address = bounded(levels + ((long) nibble * count + i) * Float.BYTES);
                ((FloatVector) high.lanewise(LSHR, 4 * nibble)
                                .and(0xF)
                                .sub(CodeTiles.ZERO_LEVEL)
                                .convert(I2F, 0))
                        .mul(highScale)
                        .add(low.lanewise(LSHR, 4 * nibble)
                                .and(0xF)
                                .sub(CodeTiles.ZERO_LEVEL)
                                .convert(I2F, 0))
                        .intoMemorySegment(ALL, address, ORDER);
            }
        }
    }

    /** Takes four targets at a time. They are read as ints, because C2 broadcasts only those straight from memory. */
    @HotPath
    static void multiplyTile(long queries, long targets, int dimension, float[] sums) {
        for (int target = 0; target != CodeTiles.TILE_TARGETS; target += 4) {
            long rows = targets + (long) target * Float.BYTES;
            FloatVector sum0 = FloatVector.zero(FLOATS);
            FloatVector sum1 = FloatVector.zero(FLOATS);
            FloatVector sum2 = FloatVector.zero(FLOATS);
            FloatVector sum3 = FloatVector.zero(FLOATS);
            FloatVector sum4 = FloatVector.zero(FLOATS);
            FloatVector sum5 = FloatVector.zero(FLOATS);
            FloatVector sum6 = FloatVector.zero(FLOATS);
            FloatVector sum7 = FloatVector.zero(FLOATS);
            for (int i = 0; i != dimension * TILE_ROW_BYTES; i += TILE_ROW_BYTES) {
                long column = bounded(queries + (((long) i * WIDTH) >>> COLUMN_SHIFT));
                long row = bounded(rows + i);
                FloatVector a = FloatVector.fromMemorySegment(FLOATS, ALL, column, ORDER);
                FloatVector b = FloatVector.fromMemorySegment(FLOATS, ALL, column + WIDTH, ORDER);
                FloatVector x = IntVector.broadcast(INTS, ALL.get(INT, row)).reinterpretAsFloats();
                sum0 = a.fma(x, sum0);
                sum1 = b.fma(x, sum1);
                x = IntVector.broadcast(INTS, ALL.get(INT, row + 4)).reinterpretAsFloats();
                sum2 = a.fma(x, sum2);
                sum3 = b.fma(x, sum3);
                x = IntVector.broadcast(INTS, ALL.get(INT, row + 8)).reinterpretAsFloats();
                sum4 = a.fma(x, sum4);
                sum5 = b.fma(x, sum5);
                x = IntVector.broadcast(INTS, ALL.get(INT, row + 12)).reinterpretAsFloats();
                sum6 = a.fma(x, sum6);
                sum7 = b.fma(x, sum7);
            }
            int out = 2 * LANES * target;
            FloatVector.zero(FLOATS).add(sum0).intoArray(sums, out);
            FloatVector.zero(FLOATS).add(sum1).intoArray(sums, out + LANES);
            FloatVector.zero(FLOATS).add(sum2).intoArray(sums, out + 2 * LANES);
            FloatVector.zero(FLOATS).add(sum3).intoArray(sums, out + 3 * LANES);
            FloatVector.zero(FLOATS).add(sum4).intoArray(sums, out + 4 * LANES);
            FloatVector.zero(FLOATS).add(sum5).intoArray(sums, out + 5 * LANES);
            FloatVector.zero(FLOATS).add(sum6).intoArray(sums, out + 6 * LANES);
            FloatVector.zero(FLOATS).add(sum7).intoArray(sums, out + 7 * LANES);
        }
    }

    /** The two queries of a lane share the loads of a target. Each result passes through a sorting network, which needs no branch. */
    @HotPath
    static void keepNearest(
            float[] sums, float[] queries, int[] limits, float[] targets, int first, int k, int[] results) {
        int width = CodeTiles.QUERIES;
        for (int low = 0; low != 2 * LANES; low += LANES) {
            int high = low + 2 * LANES;
            for (int target = first; target != first + CodeTiles.TILE_TARGETS; target++) {
                FloatVector sum = FloatVector.fromArray(FLOATS, sums, 2 * LANES * (target - first) + low);
                FloatVector rounded = sum.add(CodeTiles.ROUNDER).sub(CodeTiles.ROUNDER);
                FloatVector factor = FloatVector.broadcast(FLOATS, targets[CodeTiles.TERMS * target]);
                FloatVector norm = FloatVector.broadcast(FLOATS, targets[CodeTiles.TERMS * target + 1]);
                FloatVector correction = FloatVector.broadcast(FLOATS, targets[CodeTiles.TERMS * target + 2]);
                IntVector a = sum.sub(rounded)
                        .add(FloatVector.fromArray(FLOATS, queries, 2 * width + low)
                                .add(correction))
                        .mul(FloatVector.fromArray(FLOATS, queries, low).mul(factor))
                        .add(FloatVector.fromArray(FLOATS, queries, width + low).add(norm))
                        .abs()
                        .reinterpretAsInts()
                        .or(CodeTiles.INDEX_MASK)
                        .sub(target)
                        .blend(
                                Integer.MAX_VALUE,
                                IntVector.fromArray(INTS, limits, low).compare(LE, target));
                IntVector b = rounded.mul(1 / CodeTiles.HIGH_SCALE)
                        .add(FloatVector.fromArray(FLOATS, queries, 2 * width + high)
                                .add(correction))
                        .mul(FloatVector.fromArray(FLOATS, queries, high).mul(factor))
                        .add(FloatVector.fromArray(FLOATS, queries, width + high)
                                .add(norm))
                        .abs()
                        .reinterpretAsInts()
                        .or(CodeTiles.INDEX_MASK)
                        .sub(target)
                        .blend(
                                Integer.MAX_VALUE,
                                IntVector.fromArray(INTS, limits, high).compare(LE, target));
                for (int rank = 0; rank != k * width; rank += width) {
                    IntVector keptA = IntVector.fromArray(INTS, results, rank + low);
                    IntVector keptB = IntVector.fromArray(INTS, results, rank + high);
                    keptA.min(a).intoArray(results, rank + low);
                    keptB.min(b).intoArray(results, rank + high);
                    a = keptA.max(a);
                    b = keptB.max(b);
                }
            }
        }
    }

    @HotPath
    static long gridSums(float[] vector, int from, int to, float inverseStep, float scale) {
        IntVector products = IntVector.zero(INTS);
        IntVector squares = IntVector.zero(INTS);
        for (int i = from; i != to; i += LANES) {
            FloatVector x = FloatVector.fromArray(FLOATS, vector, i);
            IntVector fixed =
                    x.mul(scale).add(Kernels.ROUNDER).reinterpretAsInts().sub(Kernels.ROUNDER_BITS);
            IntVector doubled = x.mul(inverseStep)
                    .add(7.5f)
                    .add(Kernels.ROUNDER)
                    .reinterpretAsInts()
                    .sub(Kernels.ROUNDER_BITS)
                    .max(0)
                    .min(15)
                    .lanewise(LSHL, 1)
                    .sub(15);
            products = doubled.mul(fixed).add(products);
            squares = doubled.mul(doubled).add(squares);
        }
        return ((long) IntVector.zero(INTS).add(products).reduceLanes(ADD) << Integer.SIZE)
                + IntVector.zero(INTS).add(squares).reduceLanes(ADD);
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
