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
     * Computes {@code bias - <vector, centroid>} for each centroid.
     *
     * @param coordinates centroid coordinates in dimension-major order
     * @param biases one bias per centroid; the length must be a multiple of 64
     * @param scores receives one score per centroid
     */
    @HotPath
    public static void score(float[] vector, float[] coordinates, float[] biases, float[] scores) {
        int centroidCount = biases.length;
        for (int first = 0; first < centroidCount; first += CENTROIDS_PER_ITERATION) {
            FloatVector a = FloatVector.fromArray(FLOATS, biases, first);
            FloatVector b = FloatVector.fromArray(FLOATS, biases, first + LANES);
            FloatVector c = FloatVector.fromArray(FLOATS, biases, first + 2 * LANES);
            FloatVector d = FloatVector.fromArray(FLOATS, biases, first + 3 * LANES);
            for (int i = 0; i < vector.length; i++) {
                FloatVector component = FloatVector.broadcast(FLOATS, -vector[i]);
                int offset = i * centroidCount + first;
                a = FloatVector.fromArray(FLOATS, coordinates, offset).fma(component, a);
                b = FloatVector.fromArray(FLOATS, coordinates, offset + LANES).fma(component, b);
                c = FloatVector.fromArray(FLOATS, coordinates, offset + 2 * LANES)
                        .fma(component, c);
                d = FloatVector.fromArray(FLOATS, coordinates, offset + 3 * LANES)
                        .fma(component, d);
            }
            a.intoArray(scores, first);
            b.intoArray(scores, first + LANES);
            c.intoArray(scores, first + 2 * LANES);
            d.intoArray(scores, first + 3 * LANES);
        }
    }
}
