package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.vectors.kernel.CodeTiles;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * The centres of the groups of a {@link Partition}, as 4-bit codes of one {@link NodeTiles} window. One thread trains them, after which any may read them.
 *
 * <p>They are sampled nodes after one iteration of k-means, which evens out the sizes of the groups. More iterations gain little.
 */
final class Centroids {
    /** Number of nodes from which each centroid should be trained. */
    static final int SAMPLES = 16;

    private final MemorySegment codes;
    private final float[] factors = new float[Partition.MAX_GROUPS];
    private final int[] seeds = new int[Partition.MAX_GROUPS];

    /** Each group's samples form a linked list of positions, which ends with -1. */
    private final int[] heads = new int[Partition.MAX_GROUPS];

    private final int[] links = new int[Partition.MAX_GROUPS * SAMPLES];
    private final byte[] code;
    private final float[] sums;
    private int count;

    Centroids(NodeLayout layout, Arena arena) {
        this.code = new byte[NodeTiles.windowBytes(layout)];
        this.sums = new float[2 * code.length];
        this.codes = arena.allocate((long) Partition.MAX_GROUPS * code.length);
    }

    /** Trains one centroid for every {@link #SAMPLES} nodes of a sample. */
    void train(NodeTiles tiles, int[] sample, int sampleSize) {
        int groups = Math.ceilDiv(sampleSize, SAMPLES);
        for (int group = 0; group < groups; group++) {
            seeds[group] = sample[group * SAMPLES];
        }
        tiles.setTargets(seeds, groups);
        Arrays.fill(heads, -1);
        for (int first = 0; first < sampleSize; first += CodeTiles.QUERIES) {
            int size = Math.min(CodeTiles.QUERIES, sampleSize - first);
            tiles.findNearest(sample, first, size, 1, _ -> groups);
            for (int i = 0; i < size; i++) {
                // A distance that overflowed is no result.
                int group = Math.max(0, tiles.nearest(i, 0));
                links[first + i] = heads[group];
                heads[group] = first + i;
            }
        }
        count = 0;
        for (int group = 0; group < groups; group++) {
            Arrays.fill(sums, 0);
            int size = 0;
            for (int i = heads[group]; i >= 0; i = links[i], size++) {
                accumulate(tiles.levels(sample[i]), tiles.factor(sample[i]));
            }
            if (size > 0) {
                appendMean(size);
            }
        }
    }

    private void accumulate(long levels, float factor) {
        MemorySegment.copy(AddressSpace.ALL, ValueLayout.JAVA_BYTE, levels, code, 0, code.length);
        for (int i = 0; i < code.length; i++) {
            sums[i] += factor * ((code[i] & 0xF) - RaBitQEncoder.ZERO_POINT);
        }
        for (int i = 0; i < code.length; i++) {
            sums[code.length + i] += factor * ((code[i] >> 4 & 0xF) - RaBitQEncoder.ZERO_POINT);
        }
    }

    private void appendMean(int size) {
        double squaredNorm = 0;
        for (float sum : sums) {
            squaredNorm += (double) sum * sum;
        }
        float step = RaBitQEncoder.NORMAL_STEP * (float) Math.sqrt(squaredNorm / sums.length);
        for (int i = 0; i < code.length; i++) {
            int low = RaBitQEncoder.quantize(sums[i], 1 / step);
            code[i] = (byte) (low | RaBitQEncoder.quantize(sums[code.length + i], 1 / step) << 4);
        }
        MemorySegment.copy(code, 0, codes, ValueLayout.JAVA_BYTE, (long) count * code.length, code.length);
        factors[count++] = step / size;
    }

    int count() {
        return count;
    }

    long levels(int centroid) {
        return codes.address() + (long) centroid * code.length;
    }

    float factor(int centroid) {
        return factors[centroid];
    }
}
