package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** SIMD kernel that quantizes a query. It rounds by adding a magic constant that discards a float's fraction. */
public final class QuantizationKernel {
    private static final VectorSpecies<Float> SPECIES = Species.of(float.class);
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);

    private QuantizationKernel() {}

    /** Returns how many of {@code length} elements {@link #quantize} can process. */
    @HotPath
    public static int loopBound(int length) {
        return SPECIES.loopBound(length);
    }

    /**
     * Quantizes the first {@code count} elements into {@code levels} and returns their sum.
     *
     * @param count the result of {@link #loopBound}
     * @param magic 1.5 * 2^23
     */
    @HotPath
    public static int quantize(float[] query, int count, float inverseStep, float magic, int[] levels) {
        int magicBits = Float.floatToRawIntBits(magic);
        IntVector sums = IntVector.zero(INTS);
        for (int i = 0; i < count; i += SPECIES.length()) {
            IntVector rounded = FloatVector.fromArray(SPECIES, query, i)
                    .mul(inverseStep)
                    .add(magic)
                    .reinterpretAsInts()
                    .sub(magicBits);
            rounded.intoArray(levels, i);
            sums = rounded.add(sums);
        }
        return sums.reduceLanes(VectorOperators.ADD);
    }
}
