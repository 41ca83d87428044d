package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Scores binary codes in blocks of 32 rows (FastScan; André, Kermarrec, Le Scouarnec, VLDB 2015). Each group of four
 * bits indexes a 16-entry table of partial sums, and a byte shuffle performs the lookup for many rows at once.
 *
 * <pre>
 * Block of 32 rows; G groups of four dimensions, where G is a multiple of 16
 * offset  size  field    meaning
 *   16 g    16  group g  dimensions 4 g to 4 g + 3 of every row, starting at the lowest bit of a nibble:
 *                        rows  0..7  in the low  nibbles of bytes 0, 2 .. 14
 *                        rows  8..15 in the low  nibbles of bytes 1, 3 .. 15
 *                        rows 16..23 in the high nibbles of bytes 0, 2 .. 14
 *                        rows 24..31 in the high nibbles of bytes 1, 3 .. 15
 * </pre>
 *
 * <p>A query's lookup table has 16 bytes per group. Entry i is the sum of the query values selected by the bits of i,
 * quantized to 0..63. Blocks and tables are off-heap. {@link Kernels#fastScan} scans them. Stateless.
 */
public final class FastScan {
    /** Number of rows per block. */
    public static final int BLOCK_ROWS = 32;

    /** Number of dimensions per group. */
    public static final int GROUP_DIMENSIONS = 4;

    /** Size of a group, both in a block and in a lookup table. */
    public static final int GROUP_BYTES = 16;

    /** The group count is padded to a multiple of this, the number processed per iteration at the widest SIMD width. */
    public static final int GROUP_MULTIPLE = 16;

    /** Maximum table entry, chosen so that the sum of four fits in a byte. */
    public static final int MAX_ENTRY = 63;

    /** Layout for writing eight table entries at once, lowest byte first. */
    private static final ValueLayout.OfLong ENTRIES =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private FastScan() {}

    /** Returns the padded number of groups for the given dimension. */
    public static int groupCount(int dimension) {
        int alignment = GROUP_DIMENSIONS * GROUP_MULTIPLE;
        return (dimension + alignment - 1) / alignment * GROUP_MULTIPLE;
    }

    /** Returns the index of the byte within each group that holds a row's nibble. */
    @HotPath
    public static int byteOfRow(int row) {
        return 2 * (row % 8) + row / 8 % 2;
    }

    /** Returns the bit offset of a row's nibble within its byte. */
    @HotPath
    public static int shiftOfRow(int row) {
        return row < BLOCK_ROWS / 2 ? 0 : GROUP_DIMENSIONS;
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
        float inverseStep = range > 0 ? MAX_ENTRY / range : 0;
        int groups = groupCount(query.length);
        for (int group = 0; group < groups; group++) {
            writeGroup(query, group, inverseStep, table);
        }
        result[0] = range / MAX_ENTRY;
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
        long position = (long) group * GROUP_BYTES;
        table.set(ENTRIES, position, packEntries(base, a, b) | packEntries(base + c, a, b) << Integer.SIZE);
        table.set(
                ENTRIES,
                position + Long.BYTES,
                packEntries(base + d, a, b) | packEntries(base + c + d, a, b) << Integer.SIZE);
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
