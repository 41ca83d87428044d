package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** Rounds components to whole steps, by adding a number that leaves a float no bits behind the point. */
public final class LevelRounding {
    private static final VectorSpecies<Float> SPECIES = Species.of(float.class);
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);

    private LevelRounding() {}

    /** Returns how many components {@link #round} takes of so many. */
    @HotPath
    public static int bound(int length) {
        return SPECIES.loopBound(length);
    }

    /**
     * Writes the levels of the first components and returns their sum.
     *
     * @param count {@link #bound} of the length
     * @param magic 1.5 * 2^23
     */
    @HotPath
    public static int round(float[] query, int count, float perStep, float magic, int[] levels) {
        int magicBits = Float.floatToRawIntBits(magic);
        IntVector sums = IntVector.zero(INTS);
        for (int i = 0; i < count; i += SPECIES.length()) {
            IntVector rounded = FloatVector.fromArray(SPECIES, query, i)
                    .mul(perStep)
                    .add(magic)
                    .reinterpretAsInts()
                    .sub(magicBits);
            rounded.intoArray(levels, i);
            sums = rounded.add(sums);
        }
        return sums.reduceLanes(VectorOperators.ADD);
    }
}
