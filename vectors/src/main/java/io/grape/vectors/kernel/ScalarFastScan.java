package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Scalar reference implementation of {@link FastScan}. */
public final class ScalarFastScan implements FastScan {
    @HotPath
    @Override
    public void scan(
            MemorySegment table, MemorySegment blocks, long blocksOffset, int groups, int blockCount, short[] out) {
        for (int block = 0; block < blockCount; block++) {
            long blockOffset = blocksOffset + (long) block * groups * GROUP_BYTES;
            for (int row = 0; row < BLOCK_ROWS; row++) {
                int sum = 0;
                for (int group = 0; group < groups; group++) {
                    long groupOffset = (long) group * GROUP_BYTES;
                    int pair =
                            blocks.get(ValueLayout.JAVA_BYTE, blockOffset + groupOffset + 2L * (row % 8) + row / 8 % 2);
                    int nibble = (row < BLOCK_ROWS / 2 ? pair : pair >> 4) & 15;
                    sum += table.get(ValueLayout.JAVA_BYTE, groupOffset + nibble);
                }
                out[block * BLOCK_ROWS + row] = (short) sum;
            }
        }
    }
}
