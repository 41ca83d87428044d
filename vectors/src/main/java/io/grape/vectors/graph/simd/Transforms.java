package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/** Sums and differences of a Walsh-Hadamard transform: of lanes within a vector, or of two vectors. */
public final class Transforms {
    private static final VectorSpecies<Float> SPECIES = Species.of(float.class);
    private static final int LANES = SPECIES.length();
    private static final VectorShuffle<Float>[] PARTNERS = partners();
    private static final float[] SIDES = sides();

    private Transforms() {}

    /** Returns the distance from which on {@link #vectors} is for: below, {@link #lanes}. */
    @HotPath
    public static int lanes() {
        return LANES;
    }

    /** Sums and differences at the distance {@code 1 << level} of what lies within {@code power} components, a multiple of a vector. */
    @HotPath
    public static void lanes(float[] vector, int start, int power, int level) {
        VectorShuffle<Float> partners = PARTNERS[level];
        FloatVector sides = FloatVector.fromArray(SPECIES, SIDES, level * LANES);
        for (int i = start; i < start + power; i += LANES) {
            FloatVector own = FloatVector.fromArray(SPECIES, vector, i);
            own.mul(sides).add(own.rearrange(partners)).intoArray(vector, i);
        }
    }

    /**
     * Sums and differences at the distance {@code half} of what lies within {@code power} components. One loop for all blocks: to enter one
     * costs more than the few turns of a block.
     */
    @HotPath
    public static void vectors(float[] vector, int start, int power, int half) {
        for (int done = 0; done < power / 2; done += LANES) {
            int i = start + done + (done & -half);
            FloatVector a = FloatVector.fromArray(SPECIES, vector, i);
            FloatVector b = FloatVector.fromArray(SPECIES, vector, i + half);
            a.add(b).intoArray(vector, i);
            a.sub(b).intoArray(vector, i + half);
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static VectorShuffle<Float>[] partners() {
        VectorShuffle<Float>[] partners = new VectorShuffle[Integer.numberOfTrailingZeros(LANES)];
        for (int level = 0; level < partners.length; level++) {
            int distance = 1 << level;
            partners[level] = VectorShuffle.fromOp(SPECIES, lane -> lane ^ distance);
        }
        return partners;
    }

    /** For each level one or minus one a lane: the second of two partners becomes their difference. */
    private static float[] sides() {
        float[] sides = new float[Integer.numberOfTrailingZeros(LANES) * LANES];
        for (int i = 0; i < sides.length; i++) {
            sides[i] = (((i % LANES) >>> (i / LANES)) & 1) == 0 ? 1 : -1;
        }
        return sides;
    }
}
