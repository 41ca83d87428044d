package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.graph.simd.Transforms;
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
final class Rotation {
    private static final int ROUNDS = 4;

    private final int dimension;
    private final int power;
    private final float scale;
    private final float[] signs;

    Rotation(int dimension, long seed) {
        this.dimension = dimension;
        power = Integer.highestOneBit(dimension);
        scale = (float) (1 / Math.sqrt(power));
        signs = new float[ROUNDS * dimension];
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < signs.length; i++) {
            signs[i] = random.nextBoolean() ? 1 : -1;
        }
    }

    /** Rotates {@code vector[0..D)} in place. */
    @HotPath
    void apply(float[] vector) {
        for (int round = 0; round < ROUNDS; round++) {
            int first = round * dimension;
            for (int i = 0; i < dimension; i++) {
                vector[i] *= signs[first + i];
            }
            transform(vector, (round & 1) == 0 ? 0 : dimension - power);
        }
    }

    /**
     * Applies the Walsh-Hadamard transform. The SIMD path runs butterflies within registers first, then across
     * registers.
     */
    @HotPath
    private void transform(float[] vector, int start) {
        int half = 1;
        if (Kernels.usesVectors() && power >= Transforms.lanes()) {
            for (int level = 0; half < Transforms.lanes(); level++) {
                Transforms.lanes(vector, start, power, level);
                half <<= 1;
            }
            for (; half < power; half <<= 1) {
                Transforms.vectors(vector, start, power, half);
            }
        } else {
            for (; half < power; half <<= 1) {
                for (int block = start; block < start + power; block += half << 1) {
                    transformBlock(vector, block, half);
                }
            }
        }
        for (int i = start; i < start + power; i++) {
            vector[i] *= scale;
        }
    }

    @HotPath
    private static void transformBlock(float[] vector, int block, int half) {
        for (int i = block; i < block + half; i++) {
            float a = vector[i];
            float b = vector[i + half];
            vector[i] = a + b;
            vector[i + half] = a - b;
        }
    }
}
