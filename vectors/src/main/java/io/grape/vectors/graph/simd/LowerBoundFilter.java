package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD kernel that converts binary code dot products to lower bounds on squared distance and filters them by a
 * threshold.
 */
public final class LowerBoundFilter {
    private static final VectorSpecies<Float> FLOATS = Species.of(float.class);
    private static final VectorSpecies<Integer> INTS = Species.of(int.class);
    private static final int LANES = FLOATS.length();
    /** Species of shorts with the same lane count as {@link #FLOATS}. */
    private static final VectorSpecies<Short> SUMS =
            VectorSpecies.of(short.class, VectorShape.forBitSize(FLOATS.vectorBitSize() / 2));

    private LowerBoundFilter() {}

    /**
     * Selects the rows whose bound {@code offset - factor * (scale * sum + shift)} is at most the threshold or is
     * NaN.
     *
     * @param sums unsigned 16-bit dot products
     * @param count number of rows, a multiple of 32
     * @param selected receives the selected indexes in ascending order
     * @return the number of rows selected
     */
    @HotPath
    public static int select(
            short[] sums,
            float[] offsets,
            float[] factors,
            int count,
            float scale,
            float shift,
            float threshold,
            int[] selected) {
        int selectedCount = 0;
        for (int first = 0; first < count; first += Integer.SIZE) {
            int rejectedMask = 0;
            for (int i = 0; i < Integer.SIZE; i += LANES) {
                FloatVector product = ((IntVector) ShortVector.fromArray(SUMS, sums, first + i)
                                .convertShape(VectorOperators.ZERO_EXTEND_S2I, INTS, 0))
                        .convert(VectorOperators.I2F, 0)
                        .reinterpretAsFloats()
                        .mul(scale)
                        .add(shift);
                FloatVector bound = FloatVector.fromArray(FLOATS, offsets, first + i)
                        .sub(FloatVector.fromArray(FLOATS, factors, first + i).mul(product));
                rejectedMask |=
                        (int) bound.compare(VectorOperators.GT, threshold).toLong() << i;
            }
            for (int acceptedMask = ~rejectedMask; acceptedMask != 0; acceptedMask &= acceptedMask - 1) {
                selected[selectedCount++] = first + Integer.numberOfTrailingZeros(acceptedMask);
            }
        }
        return selectedCount;
    }
}
