package io.grape.vectors.tokens;

import io.grape.vectors.kernel.Kernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Centroids of transformed tokens, by k-means in two levels. The nearest of {@value #COUNT} then takes {@value #BRANCHES} distances
 * on each level. Only one thread may call {@link #nearest}, and any may call {@link #score}.
 */
final class TokenCentroids {
    static final int BRANCHES = 64;
    static final int COUNT = BRANCHES * BRANCHES;

    /** A query token is compared with the centroids of this many branches. */
    private static final int NEAR_BRANCHES = 16;

    private static final int ITERATIONS = 4;
    private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final int dimension;
    private final int vectorBytes;

    /** The centroids of the lower level, and then those of the upper one. */
    private final MemorySegment vectors;

    private final float[] offsets = new float[COUNT + BRANCHES];
    private final MemorySegment token;
    private final float[] distances = new float[BRANCHES];

    /** Trains on at least one transformed token. */
    TokenCentroids(TokenSpace space, List<float[]> sample, Arena arena) {
        this.dimension = space.dimension();
        this.vectorBytes = dimension * Float.BYTES;
        this.vectors = arena.allocate((long) (COUNT + BRANCHES) * vectorBytes, Kernels.ROW_ALIGNMENT_BYTES);
        this.token = arena.allocate(vectorBytes, Kernels.ROW_ALIGNMENT_BYTES);
        train(BRANCHES, sample);
        List<List<float[]>> clusters = partition(BRANCHES, sample);
        for (int branch = 0; branch < BRANCHES; branch++) {
            train(branch, clusters.get(branch).isEmpty() ? List.of(read(COUNT + branch)) : clusters.get(branch));
        }
        for (int centroid = 0; centroid < offsets.length; centroid++) {
            offsets[centroid] = space.offset(read(centroid));
        }
    }

    private void train(int branch, List<float[]> tokens) {
        for (int i = 0; i < BRANCHES; i++) {
            write(branch * BRANCHES + i, tokens.get(i * tokens.size() / BRANCHES));
        }
        for (int iteration = 0; iteration < ITERATIONS; iteration++) {
            List<List<float[]>> clusters = partition(branch, tokens);
            for (int i = 0; i < BRANCHES; i++) {
                if (!clusters.get(i).isEmpty()) {
                    write(branch * BRANCHES + i, mean(clusters.get(i)));
                }
            }
        }
    }

    private List<List<float[]>> partition(int branch, List<float[]> tokens) {
        List<List<float[]>> clusters =
                Stream.<List<float[]>>generate(ArrayList::new).limit(BRANCHES).toList();
        tokens.forEach(vector -> clusters.get(nearestIn(branch, vector)).add(vector));
        return clusters;
    }

    private float[] mean(List<float[]> tokens) {
        float[] mean = new float[dimension];
        float weight = 1f / tokens.size();
        for (float[] vector : tokens) {
            for (int i = 0; i < mean.length; i++) {
                mean[i] += weight * vector[i];
            }
        }
        return mean;
    }

    /** Returns the number of a centroid near a transformed token. */
    int nearest(float[] vector) {
        int branch = nearestIn(BRANCHES, vector);
        return branch * BRANCHES + nearestIn(branch, vector);
    }

    private int nearestIn(int branch, float[] vector) {
        MemorySegment.copy(vector, 0, token, FLOAT, 0, dimension);
        Kernels.squaredDistances(token.address(), branchAddress(branch), vectorBytes, BRANCHES, distances);
        int nearest = 0;
        for (int i = 1; i < BRANCHES; i++) {
            nearest = distances[i] < distances[nearest] ? i : nearest;
        }
        return nearest;
    }

    /**
     * Returns the similarities of a transformed query token to all centroids; see {@link TokenSpace}. Those of distant branches rarely
     * give a row its maximum, so they get the similarity of their branch.
     */
    float[] score(float[] query, Arena arena) {
        MemorySegment copy = arena.allocate(vectorBytes, Kernels.ROW_ALIGNMENT_BYTES);
        MemorySegment.copy(query, 0, copy, FLOAT, 0, dimension);
        long address = copy.address();
        float[] branches = score(address, BRANCHES);
        float[] sorted = branches.clone();
        Arrays.sort(sorted);
        float[] scores = new float[COUNT];
        for (int branch = 0; branch < BRANCHES; branch++) {
            if (branches[branch] < sorted[BRANCHES - NEAR_BRANCHES]) {
                Arrays.fill(scores, branch * BRANCHES, (branch + 1) * BRANCHES, branches[branch]);
            } else {
                System.arraycopy(score(address, branch), 0, scores, branch * BRANCHES, BRANCHES);
            }
        }
        return scores;
    }

    private float[] score(long query, int branch) {
        float[] scores = new float[BRANCHES];
        Kernels.dots(query, branchAddress(branch), vectorBytes, BRANCHES, scores);
        for (int i = 0; i < BRANCHES; i++) {
            scores[i] += offsets[branch * BRANCHES + i];
        }
        return scores;
    }

    private long branchAddress(int branch) {
        return vectors.address() + (long) branch * BRANCHES * vectorBytes;
    }

    private float[] read(int centroid) {
        return vectors.asSlice((long) centroid * vectorBytes, vectorBytes).toArray(FLOAT);
    }

    private void write(int centroid, float[] vector) {
        MemorySegment.copy(vector, 0, vectors, FLOAT, (long) centroid * vectorBytes, dimension);
    }
}
