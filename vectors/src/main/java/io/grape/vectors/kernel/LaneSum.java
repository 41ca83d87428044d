package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * Sums the lanes of a SIMD vector in a fixed order.
 *
 * <p>The order of {@code reduceLanes} is unspecified, and its rounding differs between interpreted and compiled code.
 * Equal vectors would then score differently, and replicas would disagree on result order. This class uses a tree
 * reduction, which also lets the reductions of several rows overlap.
 */
public final class LaneSum {
    static final VectorSpecies<Float> SPECIES = Species.of(float.class);

    private static final int LANES = SPECIES.length();
    private static final VectorShuffle<Float> BY_8 = shuffle(8);
    private static final VectorShuffle<Float> BY_4 = shuffle(4);
    private static final VectorShuffle<Float> BY_2 = shuffle(2);
    private static final VectorShuffle<Float> BY_1 = shuffle(1);

    private LaneSum() {}

    /** Returns the sum of the lanes of a vector of the preferred width. */
    @HotPath
    public static float of(FloatVector vector) {
        FloatVector sum = vector;
        if (LANES > 8) {
            sum = sum.add(sum.rearrange(BY_8));
        }
        if (LANES > 4) {
            sum = sum.add(sum.rearrange(BY_4));
        }
        sum = sum.add(sum.rearrange(BY_2));
        sum = sum.add(sum.rearrange(BY_1));
        return sum.lane(0);
    }

    private static VectorShuffle<Float> shuffle(int distance) {
        return VectorShuffle.fromOp(SPECIES, lane -> (lane + distance) % LANES);
    }
}
