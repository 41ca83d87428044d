package io.grape.vectors.kernel;

import io.grape.platform.HotPath;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * Adds the lanes of a vector in one fixed order.
 *
 * <p>{@code reduceLanes} leaves the order open and indeed gives other last bits interpreted than compiled. A score must
 * not depend on that: equal vectors would lose their tie, and replicas their common order. Halves are added to halves,
 * so that the folds of several rows overlap.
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
