package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.kernel.Kernels;
import java.util.SplittableRandom;

/**
 * A seeded random rotation computed in O(D log D) by rounds of random sign flips and Walsh-Hadamard transforms. It
 * preserves distances and spreads a vector's energy evenly over the dimensions, as low-bit quantization requires.
 *
 * <p>If D is not a power of two, each transform covers the largest power of two below D, alternating between the
 * start and the end of the vector so that all dimensions mix. Results are bit-identical at every SIMD width.
 * Immutable.
 */
public final class Rotation {
    private static final int ROUNDS = 4;

    private final int dimension;
    private final int transformSize;
    private final float scale;
    private final float[][] signs;

    public Rotation(int dimension, long seed) {
        this.dimension = dimension;
        transformSize = Integer.highestOneBit(dimension);
        scale = (float) (1 / Math.sqrt(transformSize));
        signs = new float[ROUNDS][dimension];
        SplittableRandom random = new SplittableRandom(seed);
        for (float[] round : signs) {
            for (int i = 0; i < dimension; i++) {
                round[i] = random.nextBoolean() ? 1 : -1;
            }
        }
    }

    /** Rotates {@code vector[0..D)} in place. */
    @HotPath
    public void apply(float[] vector) {
        for (int round = 0; round < ROUNDS; round++) {
            // C2 vectorizes the loop only if both arrays have the same index.
            float[] flips = signs[round];
            for (int i = 0; i < dimension; i++) {
                vector[i] *= flips[i];
            }
            hadamard(vector, (round & 1) == 0 ? 0 : dimension - transformSize);
        }
    }

    @HotPath
    private void hadamard(float[] vector, int start) {
        Kernels.hadamard(vector, start, transformSize);
        for (int i = start; i < start + transformSize; i++) {
            vector[i] *= scale;
        }
    }
}
