package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/** SIMD kernel that scores a vector against many centroids. */
public final class CentroidKernel {
    private static final VectorSpecies<Float> FLOATS = Species.of(float.class);
    private static final int LANES = FLOATS.length();

    /** Each iteration uses four independent accumulators to hide FMA latency. */
    private static final int CENTROIDS_PER_ITERATION = 4 * LANES;

    private CentroidKernel() {}

    /**
     * Computes the squared distance to each centroid. Sums differences, because dot products lose all precision in a
     * tight cluster far from the origin.
     *
     * @param coordinates centroid coordinates in dimension-major order
     * @param scores receives one distance per centroid; the length must be a multiple of 64
     */
    @HotPath
    public static void score(float[] vector, float[] coordinates, float[] scores) {
        int centroidCount = scores.length;
        for (int first = 0; first < centroidCount; first += CENTROIDS_PER_ITERATION) {
            FloatVector a = FloatVector.zero(FLOATS);
            FloatVector b = FloatVector.zero(FLOATS);
            FloatVector c = FloatVector.zero(FLOATS);
            FloatVector d = FloatVector.zero(FLOATS);
            for (int i = 0; i < vector.length; i++) {
                FloatVector component = FloatVector.broadcast(FLOATS, vector[i]);
                int offset = i * centroidCount + first;
                FloatVector difference =
                        FloatVector.fromArray(FLOATS, coordinates, offset).sub(component);
                a = difference.fma(difference, a);
                difference = FloatVector.fromArray(FLOATS, coordinates, offset + LANES)
                        .sub(component);
                b = difference.fma(difference, b);
                difference = FloatVector.fromArray(FLOATS, coordinates, offset + 2 * LANES)
                        .sub(component);
                c = difference.fma(difference, c);
                difference = FloatVector.fromArray(FLOATS, coordinates, offset + 3 * LANES)
                        .sub(component);
                d = difference.fma(difference, d);
            }
            a.intoArray(scores, first);
            b.intoArray(scores, first + LANES);
            c.intoArray(scores, first + 2 * LANES);
            d.intoArray(scores, first + 3 * LANES);
        }
    }
}
