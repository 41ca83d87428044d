package io.grape.vectors.kernel;

import static io.grape.platform.AddressSpace.ALL;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Scores one binary code against a block of query tokens, each of which has a byte lane, in the order of {@link FastScan#laneOf}. Four bits of the code select a SIMD vector
 * of partial sums from a table, so unlike {@link FastScan}, it needs no shuffle.
 *
 * <pre>
 * A token of D dimensions, a multiple of 128
 * size   field   meaning
 * D / 8  signs   dimension i is bit i % 8 of byte i / 8
 *     4  offset  see {@link Kernels#maxSigns}
 *     4  factor  likewise
 * </pre>
 *
 * <p>The sum over a chunk of 128 dimensions fits in a signed byte, so overflows on the way cancel out. Stateless.
 */
public final class TokenScan {
    /** Number of query tokens in a block. */
    public static final int LANES = SimdSupport.VECTOR_BYTES;

    /** Number of dimensions that are summed in bytes. */
    public static final int CHUNK_DIMENSIONS = 128;

    static final int CHUNK_BYTES = CHUNK_DIMENSIONS / Byte.SIZE;
    static final int GROUP_DIMENSIONS = 4;
    static final int GROUP_ENTRIES = 1 << GROUP_DIMENSIONS;

    /** Leaves half a step for the rounding of each group. */
    private static final int MAX_CHUNK_SUM = Byte.MAX_VALUE - CHUNK_DIMENSIONS / GROUP_DIMENSIONS / 2;

    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private TokenScan() {}

    /** Returns the size of a token. */
    public static int tokenBytes(int dimension) {
        return dimension / Byte.SIZE + 2 * Float.BYTES;
    }

    /** Writes a token, with the factor that makes the product of its signs estimate that of the vector (RaBitQ). */
    public static void writeToken(long token, float[] vector, float offset) {
        float squaredNorm = 0;
        float absoluteSum = 0;
        for (int first = 0; first < vector.length; first += Byte.SIZE) {
            int bits = 0;
            for (int i = 0; i < Byte.SIZE; i++) {
                float component = vector[first + i];
                bits |= (~Float.floatToRawIntBits(component) >>> (Integer.SIZE - 1)) << i;
                squaredNorm += component * component;
                absoluteSum += Math.abs(component);
            }
            ALL.set(ValueLayout.JAVA_BYTE, token + first / Byte.SIZE, (byte) bits);
        }
        ALL.set(FLOAT, token + vector.length / Byte.SIZE, offset);
        ALL.set(
                FLOAT,
                token + vector.length / Byte.SIZE + Float.BYTES,
                absoluteSum > 0 ? squaredNorm / absoluteSum : 0);
    }

    /** Returns the value of one unit in the table of a block of query tokens. */
    public static float step(List<float[]> block) {
        float largest = Float.MIN_NORMAL;
        for (float[] token : block) {
            for (int first = 0; first < token.length; first += CHUNK_DIMENSIONS) {
                float sum = 0;
                for (int i = first; i < first + CHUNK_DIMENSIONS; i++) {
                    sum += Math.abs(token[i]);
                }
                largest = Math.max(largest, sum);
            }
        }
        return largest / MAX_CHUNK_SUM;
    }

    /** Returns the lookup table of a block of query tokens. */
    public static MemorySegment table(List<float[]> block, float step, Arena arena) {
        int groups = block.getFirst().length / GROUP_DIMENSIONS;
        byte[] table = new byte[groups * GROUP_ENTRIES * LANES];
        for (int q = 0; q < block.size(); q++) {
            float[] token = block.get(q);
            for (int entry = 0; entry < groups * GROUP_ENTRIES; entry++) {
                float sum = 0;
                for (int i = 0; i < GROUP_DIMENSIONS; i++) {
                    sum += (2 * (entry >> i & 1) - 1) * token[entry / GROUP_ENTRIES * GROUP_DIMENSIONS + i];
                }
                table[entry * LANES + FastScan.laneOf(q, LANES)] = (byte) Math.round(sum / step);
            }
        }
        return arena.allocate(table.length, LANES).copyFrom(MemorySegment.ofArray(table));
    }
}
