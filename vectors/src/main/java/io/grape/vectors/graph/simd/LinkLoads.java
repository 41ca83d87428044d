package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorSpecies;

/** Copies lists of edges without the highest bit; vectors spare the checks of single reads. */
public final class LinkLoads {
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);

    private LinkLoads() {}

    /**
     * Copies ints without their highest bits; each is read whole if it is aligned.
     *
     * @param count a multiple of 16
     */
    @HotPath
    public static void copy(MemorySegment memory, long offset, int[] into, int count) {
        for (int slot = 0; slot < count; slot += INTS.length()) {
            IntVector.fromMemorySegment(INTS, memory, offset + ((long) slot << 2), ByteOrder.LITTLE_ENDIAN)
                    .and(Integer.MAX_VALUE)
                    .intoArray(into, slot);
        }
    }
}
