package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorSpecies;

/** SIMD kernel that copies a neighbor list without per-element bounds checks. */
public final class NeighborCopyKernel {
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);

    private NeighborCopyKernel() {}

    /**
     * Copies ints and clears the top bit of each. Aligned ints do not tear.
     *
     * @param count number of ints, a multiple of 16
     */
    @HotPath
    public static void copy(MemorySegment memory, long offset, int[] dest, int count) {
        for (int slot = 0; slot < count; slot += INTS.length()) {
            IntVector.fromMemorySegment(INTS, memory, offset + ((long) slot << 2), ByteOrder.LITTLE_ENDIAN)
                    .and(Integer.MAX_VALUE)
                    .intoArray(dest, slot);
        }
    }
}
