package io.grape.vectors.kernel;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.agrona.BitUtil;

/**
 * Scores binary codes in blocks (FastScan; André, Kermarrec, Le Scouarnec, VLDB 2015). Each group of four bits indexes a table
 * of 16 partial sums, and a byte shuffle performs the lookup for all rows of a block at once.
 *
 * <pre>
 * Block of R rows, where R is the SIMD width in bytes, but at most 32; each code has B bytes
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
    /** Number of rows per block. A neighbor list would leave half of a larger one empty. */
    public static final int BLOCK_ROWS = Math.min(SimdSupport.VECTOR_BYTES, 32);

    /** Number of dimensions per group. */
    public static final int GROUP_DIMENSIONS = 4;

    /** The kernel reads two bytes of a code per iteration. */
    static final int CODE_ALIGNMENT = 2;

    /** The four entries of an iteration must sum to a byte. */
    private static final int MAX_ENTRY = 63;

    private static final int MAX_SUM = 0xFFFF;
    private static final long EVERY_ENTRY = 0x0101_0101_0101_0101L;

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

    /** Returns the size of a lookup table, which must start as zeros. */
    public static int tableBytes(int dimension) {
        return BLOCK_ROWS * 2 * codeBytes(dimension);
    }

    /** Returns the position of a row's byte. Widening a SIMD vector in place then yields four runs of consecutive rows. */
    @HotPath
    static int laneOf(int row, int rows) {
        int quarter = rows / Integer.BYTES;
        return row % quarter * Integer.BYTES + row / quarter;
    }

    /** Returns the offset of a group in a table. Of two bytes, both low halves come first, so that one vector can hold their entries. */
    @HotPath
    static int entriesOf(int group) {
        return ((group & -4) | (group & 1) << 1 | (group >> 1 & 1)) * BLOCK_ROWS;
    }

    /**
     * Writes one row of a block.
     *
     * @param code has {@link #codeBytes} elements
     */
    @HotPath
    public static void writeRow(long block, int row, byte[] code, float offset, float factor) {
        long lane = block + laneOf(row, BLOCK_ROWS);
        for (int i = 0; i < code.length; i++) {
            AddressSpace.ALL.set(ValueLayout.JAVA_BYTE, lane + (long) i * BLOCK_ROWS, code[i]);
        }
        long terms = block + (long) code.length * BLOCK_ROWS + (long) row * Float.BYTES;
        AddressSpace.ALL.set(FLOAT, terms, offset);
        AddressSpace.ALL.set(FLOAT, terms + (long) BLOCK_ROWS * Float.BYTES, factor);
    }

    /**
     * Builds a query's lookup table, such that {@code 2 * step * sum + shift} is the product of a code's signs with the query, once
     * that is rounded to multiples of the step.
     *
     * @param query has a multiple of four elements
     * @param result receives the step at index 0 and the shift at index 1
     */
    @HotPath
    public static void writeTable(float[] query, long table, float[] result) {
        float range = Float.MIN_NORMAL;
        for (int i = 0; i + 3 < query.length; i += GROUP_DIMENSIONS) {
            float sum = Math.abs(query[i]) + Math.abs(query[i + 1]) + Math.abs(query[i + 2]) + Math.abs(query[i + 3]);
            range = sum > range ? sum : range;
        }
        // Rounding adds up to half a step for each dimension of a group.
        int steps = Math.min(MAX_ENTRY, MAX_SUM / (2 * codeBytes(query.length))) - GROUP_DIMENSIONS / 2;
        float step = Math.max(Float.MIN_NORMAL, range / steps);
        int magnitudes = 0;
        for (int i = 0; i + 3 < query.length; i += GROUP_DIMENSIONS) {
            magnitudes += writeGroup(query, i, 1 / step, table + entriesOf(i / GROUP_DIMENSIONS));
        }
        result[0] = step;
        result[1] = -step * magnitudes;
    }

    /** Computes eight entries in each multiplication, and returns the sum of the rounded magnitudes. */
    @HotPath
    private static int writeGroup(float[] query, int first, float inverseStep, long entries) {
        int a = (int) Math.rint(query[first] * inverseStep);
        int b = (int) Math.rint(query[first + 1] * inverseStep);
        int c = (int) Math.rint(query[first + 2] * inverseStep);
        int d = (int) Math.rint(query[first + 3] * inverseStep);
        int magnitudes = Math.abs(a) + Math.abs(b) + Math.abs(c) + Math.abs(d);
        // Less the sum of the negative values, no entry is negative.
        long lower = ((magnitudes - a - b - c - d) >> 1) * EVERY_ENTRY
                + a * 0x0100_0100_0100_0100L
                + b * 0x0101_0000_0101_0000L
                + c * 0x0101_0101_0000_0000L;
        for (int copy = 0; copy < BLOCK_ROWS; copy += 2 * Long.BYTES) {
            AddressSpace.ALL.set(ENTRIES, AddressSpace.bounded(entries) + copy, lower);
            AddressSpace.ALL.set(ENTRIES, AddressSpace.bounded(entries) + copy + Long.BYTES, lower + d * EVERY_ENTRY);
        }
        return magnitudes;
    }
}
