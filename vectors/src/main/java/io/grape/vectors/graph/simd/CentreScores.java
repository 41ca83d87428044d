package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/** SIMD kernel that scores a vector against many centroids. */
public final class CentreScores {
    private static final VectorSpecies<Float> FLOATS = Species.of(float.class);
    private static final int LANES = FLOATS.length();

    /** Each iteration uses four independent accumulators to hide FMA latency. */
    private static final int TURN = 4 * LANES;

    private CentreScores() {}

    /**
     * Computes {@code bias - <vector, centroid>} for each centroid.
     *
     * @param components centroid coordinates in dimension-major order
     * @param known one bias per centroid; the length must be a multiple of 64
     * @param scores receives one score per centroid
     */
    @HotPath
    public static void score(float[] vector, float[] components, float[] known, float[] scores) {
        int points = known.length;
        for (int first = 0; first < points; first += TURN) {
            FloatVector a = FloatVector.fromArray(FLOATS, known, first);
            FloatVector b = FloatVector.fromArray(FLOATS, known, first + LANES);
            FloatVector c = FloatVector.fromArray(FLOATS, known, first + 2 * LANES);
            FloatVector d = FloatVector.fromArray(FLOATS, known, first + 3 * LANES);
            for (int i = 0; i < vector.length; i++) {
                FloatVector component = FloatVector.broadcast(FLOATS, -vector[i]);
                int at = i * points + first;
                a = FloatVector.fromArray(FLOATS, components, at).fma(component, a);
                b = FloatVector.fromArray(FLOATS, components, at + LANES).fma(component, b);
                c = FloatVector.fromArray(FLOATS, components, at + 2 * LANES).fma(component, c);
                d = FloatVector.fromArray(FLOATS, components, at + 3 * LANES).fma(component, d);
            }
            a.intoArray(scores, first);
            b.intoArray(scores, first + LANES);
            c.intoArray(scores, first + 2 * LANES);
            d.intoArray(scores, first + 3 * LANES);
        }
    }
}
