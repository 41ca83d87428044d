package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * Vector API implementation of {@link FastScan}, processing one, two or four groups per SIMD vector. Four lookups are
 * accumulated in bytes. Even and odd bytes are then widened to shorts separately, which is why blocks interleave
 * their rows. The per-group sums are reduced at the end of each block.
 */
final class PanamaFastScan implements FastScan {
    private static final VectorSpecies<Byte> BYTES = Species.of(byte.class);
    private static final VectorSpecies<Short> SHORTS = Species.of(short.class);
    private static final int SIMD_BYTES = BYTES.vectorByteSize();
    private static final int LOOKUPS_PER_WIDENING = 4;
    private static final int LANES = SHORTS.length();
    private static final short LOW_NIBBLES = 0x0F0F;
    private static final short LOW_BYTE = 0xFF;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    /** For each byte lane, the offset of its group's lookup table within the SIMD vector. */
    private static final ShortVector TABLE_OFFSETS = tableOffsets();

    private static final VectorShuffle<Short> BY_16 = VectorShuffle.fromOp(SHORTS, lane -> (lane + 16) % LANES);
    private static final VectorShuffle<Short> BY_8 = VectorShuffle.fromOp(SHORTS, lane -> (lane + 8) % LANES);

    @HotPath
    @Override
    public void scan(
            MemorySegment table, MemorySegment blocks, long blocksOffset, int groups, int blockCount, short[] out) {
        int bytes = groups * GROUP_BYTES;
        for (int block = 0; block < blockCount; block++) {
            scanBlock(table, blocks, blocksOffset + (long) block * bytes, bytes, out, block * BLOCK_ROWS);
        }
    }

    @HotPath
    private static void scanBlock(
            MemorySegment table, MemorySegment blocks, long blockOffset, int bytes, short[] out, int outOffset) {
        ShortVector sum0 = ShortVector.zero(SHORTS);
        ShortVector sum1 = ShortVector.zero(SHORTS);
        ShortVector sum2 = ShortVector.zero(SHORTS);
        ShortVector sum3 = ShortVector.zero(SHORTS);
        for (int i = 0; i < bytes; i += LOOKUPS_PER_WIDENING * SIMD_BYTES) {
            ByteVector low = ByteVector.zero(BYTES);
            ByteVector high = ByteVector.zero(BYTES);
            for (int lookup = 0; lookup < LOOKUPS_PER_WIDENING; lookup++) {
                int offset = i + lookup * SIMD_BYTES;
                ByteVector entries = ByteVector.fromMemorySegment(BYTES, table, offset, ORDER);
                ShortVector codes = ByteVector.fromMemorySegment(BYTES, blocks, blockOffset + offset, ORDER)
                        .reinterpretAsShorts();
                low = codes.and(LOW_NIBBLES)
                        .or(TABLE_OFFSETS)
                        .reinterpretAsBytes()
                        .selectFrom(entries)
                        .add(low);
                high = codes.lanewise(VectorOperators.LSHR, 4)
                        .and(LOW_NIBBLES)
                        .or(TABLE_OFFSETS)
                        .reinterpretAsBytes()
                        .selectFrom(entries)
                        .add(high);
            }
            ShortVector lowPairs = low.reinterpretAsShorts();
            ShortVector highPairs = high.reinterpretAsShorts();
            sum0 = lowPairs.and(LOW_BYTE).add(sum0);
            sum1 = lowPairs.lanewise(VectorOperators.LSHR, 8).add(sum1);
            sum2 = highPairs.and(LOW_BYTE).add(sum2);
            sum3 = highPairs.lanewise(VectorOperators.LSHR, 8).add(sum3);
        }
        store(sum0, out, outOffset);
        store(sum1, out, outOffset + 8);
        store(sum2, out, outOffset + 16);
        store(sum3, out, outOffset + 24);
    }

    @HotPath
    private static void store(ShortVector sum, short[] out, int outOffset) {
        ShortVector folded = sum;
        if (LANES > 16) {
            folded = folded.add(folded.rearrange(BY_16));
        }
        if (LANES > 8) {
            folded = folded.add(folded.rearrange(BY_8));
        }
        ((ShortVector) folded.reinterpretShape(ShortVector.SPECIES_128, 0)).intoArray(out, outOffset);
    }

    private static ShortVector tableOffsets() {
        byte[] starts = new byte[SIMD_BYTES];
        for (int i = 0; i < SIMD_BYTES; i++) {
            starts[i] = (byte) (i / GROUP_BYTES * GROUP_BYTES);
        }
        return ByteVector.fromArray(BYTES, starts, 0).reinterpretAsShorts();
    }
}
