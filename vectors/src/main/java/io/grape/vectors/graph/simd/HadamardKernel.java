package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/** SIMD butterfly stages of the Walsh-Hadamard transform. */
public final class HadamardKernel {
    private static final VectorSpecies<Float> SPECIES = Species.of(float.class);
    private static final int LANES = SPECIES.length();
    private static final VectorShuffle<Float>[] PARTNERS = partners();
    private static final float[] SIGNS = signs();

    private HadamardKernel() {}

    /** Returns the SIMD lane count, which is the smallest stride that {@link #butterflyAcrossVectors} supports. */
    @HotPath
    public static int lanes() {
        return LANES;
    }

    /**
     * Runs the butterfly stage with stride {@code 1 << level} between the lanes of each SIMD vector.
     *
     * @param size transform size, a multiple of the lane count
     */
    @HotPath
    public static void lanes(float[] vector, int start, int size, int level) {
        VectorShuffle<Float> partners = PARTNERS[level];
        FloatVector signs = FloatVector.fromArray(SPECIES, SIGNS, level * LANES);
        for (int i = start; i < start + size; i += LANES) {
            FloatVector values = FloatVector.fromArray(SPECIES, vector, i);
            values.mul(signs).add(values.rearrange(partners)).intoArray(vector, i);
        }
    }

    /**
     * Runs the butterfly stage with stride {@code half} between SIMD vectors. Uses a single flat loop, because
     * setting up an inner loop per block would cost more than its few iterations.
     */
    @HotPath
    public static void butterflyAcrossVectors(float[] vector, int start, int size, int half) {
        for (int pair = 0; pair < size / 2; pair += LANES) {
            int i = start + pair + (pair & -half);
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

    /** Returns the sign of each lane at each stage: +1 for the first lane of a pair, and -1 for the second. */
    private static float[] signs() {
        float[] signs = new float[Integer.numberOfTrailingZeros(LANES) * LANES];
        for (int i = 0; i < signs.length; i++) {
            signs[i] = (((i % LANES) >>> (i / LANES)) & 1) == 0 ? 1 : -1;
        }
        return signs;
    }
}
