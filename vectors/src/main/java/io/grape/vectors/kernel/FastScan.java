package io.grape.vectors.kernel;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.agrona.BitUtil;

/**
 * Scores binary codes in blocks (FastScan; André, Kermarrec, Le Scouarnec, VLDB 2015). Each group of four bits indexes a table
 * of 16 partial sums, and a byte shuffle performs the lookup for all rows of a block at once.
 *
 * <pre>
 * Block of R rows, where R is the SIMD width in bytes; each code has B bytes
 * offset         size  field    meaning
 * R b            R     byte b   dimensions 8 b to 8 b + 7 of every row, lowest bit first, in the order of {@link #laneOf}
 * R B            4 R   offsets  one float per row, see {@link Kernels#fastScan}
 * R B + 4 R      4 R   factors  likewise
 * </pre>
 *
 * <p>A query's lookup table has R bytes per group. Entry i is the quantized sum of the query values that the bits of i select. The
 * 16 entries are repeated, so the shuffle needs no mask for the other bits of a byte. Blocks and tables are off-heap. Stateless.
 */
public final class FastScan {
    /** Number of rows per block. */
    public static final int BLOCK_ROWS = SimdSupport.VECTOR_BYTES;

    /** Number of dimensions per group. */
    public static final int GROUP_DIMENSIONS = 4;

    /** The kernel reads two bytes of a code per iteration. */
    static final int CODE_ALIGNMENT = 2;

    /** The four entries of an iteration must sum to a byte. */
    private static final int MAX_ENTRY = 63;

    private static final int MAX_SUM = 0xFFFF;

    /** Layout for writing eight table entries at once, lowest byte first. */
    private static final ValueLayout.OfLong ENTRIES =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private FastScan() {}

    /** Returns the padded size of a code. */
    public static int codeBytes(int dimension) {
        return BitUtil.align(Math.ceilDiv(dimension, Byte.SIZE), CODE_ALIGNMENT);
    }

    /** Returns the size of a block. */
    public static int blockBytes(int dimension) {
        return BLOCK_ROWS * (codeBytes(dimension) + 2 * Float.BYTES);
    }

    /** Returns the size of a lookup table. */
    public static int tableBytes(int dimension) {
        return BLOCK_ROWS * 2 * codeBytes(dimension);
    }

    /** Returns the position of a row's byte. Widening a SIMD vector in place then yields four runs of consecutive rows. */
    @HotPath
    static int laneOf(int row) {
        int quarter = BLOCK_ROWS / Integer.BYTES;
        return row % quarter * Integer.BYTES + row / quarter;
    }

    /**
     * Writes one row of a block.
     *
     * @param code has {@link #codeBytes} elements
     */
    @HotPath
    public static void writeRow(long block, int row, byte[] code, float offset, float factor) {
        long lane = block + laneOf(row);
        for (int i = 0; i < code.length; i++) {
            AddressSpace.ALL.set(ValueLayout.JAVA_BYTE, lane + (long) i * BLOCK_ROWS, code[i]);
        }
        long terms = block + (long) code.length * BLOCK_ROWS + (long) row * Float.BYTES;
        AddressSpace.ALL.set(FLOAT, terms, offset);
        AddressSpace.ALL.set(FLOAT, terms + (long) BLOCK_ROWS * Float.BYTES, factor);
    }

    /**
     * Builds a query's lookup table, such that {@code step * sum + offset} approximates the sum of the query values
     * at a code's set bits.
     *
     * @param result receives the step at index 0 and the offset at index 1
     */
    @HotPath
    public static void writeTable(float[] query, MemorySegment table, float[] result) {
        float range = 0;
        float offset = 0;
        for (int first = 0; first < query.length; first += GROUP_DIMENSIONS) {
            float sum = 0;
            float absSum = 0;
            for (int i = 0; i < GROUP_DIMENSIONS; i++) {
                float component = scaledValue(query, first + i, 1);
                sum += component;
                absSum += Math.abs(component);
            }
            // Add the sum of the negative values.
            offset += (sum - absSum) / 2;
            range = Math.max(range, absSum);
        }
        int groups = 2 * codeBytes(query.length);
        int maxEntry = Math.min(MAX_ENTRY, MAX_SUM / groups);
        float inverseStep = range > 0 ? maxEntry / range : 0;
        for (int group = 0; group < groups; group++) {
            writeGroup(query, group, inverseStep, table);
        }
        result[0] = range / maxEntry;
        result[1] = offset;
    }

    @HotPath
    private static void writeGroup(float[] query, int group, float inverseStep, MemorySegment table) {
        int first = group * GROUP_DIMENSIONS;
        float a = scaledValue(query, first, inverseStep);
        float b = scaledValue(query, first + 1, inverseStep);
        float c = scaledValue(query, first + 2, inverseStep);
        float d = scaledValue(query, first + 3, inverseStep);
        // Subtract the group's minimum sum so that no entry is negative, and add 0.5 for rounding.
        float base = (Math.abs(a) + Math.abs(b) + Math.abs(c) + Math.abs(d) - (a + b + c + d) + 1) / 2;
        long lower = packEntries(base, a, b) | packEntries(base + c, a, b) << Integer.SIZE;
        long upper = packEntries(base + d, a, b) | packEntries(base + c + d, a, b) << Integer.SIZE;
        for (int copy = 0; copy < BLOCK_ROWS; copy += 2 * Long.BYTES) {
            table.set(ENTRIES, (long) group * BLOCK_ROWS + copy, lower);
            table.set(ENTRIES, (long) group * BLOCK_ROWS + copy + Long.BYTES, upper);
        }
    }

    @HotPath
    private static float scaledValue(float[] query, int component, float inverseStep) {
        return component < query.length ? query[component] * inverseStep : 0;
    }

    /** Packs the entries for the four subsets of {@code a} and {@code b}, one per byte. */
    @HotPath
    private static long packEntries(float base, float a, float b) {
        return (long) base | (long) (base + a) << 8 | (long) (base + b) << 16 | (long) (base + a + b) << 24;
    }
}
