package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The space in which vectors are coded: rotated, with the mean of the first rows as its origin. Fixed when the first row
 * is linked, and kept with the graph, as every code depends on it. Immutable; any thread.
 */
final class QuerySpace {
    /** Rows count up to so many times the median distance from the mean. */
    private static final double FAR = 8;

    private final Rotation rotation;
    private final float[] centre;

    /** Takes the mean of some rows, not rotated. */
    QuerySpace(Rotation rotation, float[] centre) {
        this.rotation = rotation;
        this.centre = centre.clone();
        rotation.apply(this.centre);
    }

    /**
     * The mean of the first rows of a graph, which exist. Rows that are far from most others do not count: one of them would move the origin
     * so far away that the codes of the rest are all alike.
     */
    static float[] mean(RowVectors rows, GraphConfig config) {
        if (rows.areInverted()) {
            // A code must tell the length of its row.
            return new float[config.dimension()];
        }
        BitSet counted = new BitSet();
        counted.set(0, config.firstRows());
        float[] mean = mean(rows, config.dimension(), counted);
        // One may have hidden another.
        while (dropFar(rows, mean, counted)) {
            mean = mean(rows, config.dimension(), counted);
        }
        return mean;
    }

    private static float[] mean(RowVectors rows, int dimension, BitSet counted) {
        double[] sums = new double[dimension];
        for (int row = counted.nextSetBit(0); row >= 0; row = counted.nextSetBit(row + 1)) {
            long at = rows.address(row);
            for (int i = 0; i < sums.length; i++) {
                sums[i] += (double) AddressSpace.ALL.get(NodeFiles.FLOAT, at + 4L * i) * rows.scale(row);
            }
        }
        float[] mean = new float[dimension];
        for (int i = 0; i < mean.length; i++) {
            mean[i] = (float) (sums[i] / counted.cardinality());
        }
        return mean;
    }

    /** Returns whether any row was too far from the mean to count; half of them never are. */
    private static boolean dropFar(RowVectors rows, float[] mean, BitSet counted) {
        int[] numbers = counted.stream().toArray();
        double[] distances = new double[numbers.length];
        for (int i = 0; i < distances.length; i++) {
            distances[i] = squaredDistance(rows, numbers[i], mean);
        }
        double[] sorted = distances.clone();
        Arrays.sort(sorted);
        double farthest = FAR * FAR * sorted[sorted.length / 2];
        for (int i = 0; i < distances.length; i++) {
            counted.set(numbers[i], distances[i] <= farthest);
        }
        return sorted[sorted.length - 1] > farthest;
    }

    private static double squaredDistance(RowVectors rows, int row, float[] mean) {
        long at = rows.address(row);
        double sum = 0;
        for (int i = 0; i < mean.length; i++) {
            double difference = (double) AddressSpace.ALL.get(NodeFiles.FLOAT, at + 4L * i) * rows.scale(row) - mean[i];
            sum += difference * difference;
        }
        return sum;
    }

    /** Moves {@code vector}, padded with zeros, into this space, in place. */
    @HotPath
    void enter(float[] vector) {
        rotation.apply(vector);
        for (int i = 0; i < vector.length; i++) {
            vector[i] -= centre[i];
        }
    }
}
