package io.grape.vectors.graph.simd;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Species;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/** Scores many points for one vector. */
public final class CentreScores {
    private static final VectorSpecies<Float> FLOATS = Species.of(float.class);
    private static final int LANES = FLOATS.length();

    /** Points of a turn of the loop: four sums at once, so that none waits for the one before. */
    private static final int TURN = 4 * LANES;

    private CentreScores() {}

    /**
     * Takes the inner product with each point from what is known of it.
     *
     * @param components of the points, the first one of all before the second one of all
     * @param known      a number for each point, of which there are a multiple of 64
     * @param scores     takes as many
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
