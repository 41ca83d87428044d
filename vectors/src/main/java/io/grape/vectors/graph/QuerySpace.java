package io.grape.vectors.graph;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Rotates and centers vectors before quantization. The centroid is computed when the first row is indexed and is
 * persisted with the graph, because every code depends on it. Immutable.
 */
final class QuerySpace {
    /** A row is an outlier if its distance from the mean exceeds this multiple of the median distance. */
    private static final double FAR = 8;

    private final Rotation rotation;
    private final float[] centre;

    /** Creates a transform from a rotation and an unrotated centroid. */
    QuerySpace(Rotation rotation, float[] centre) {
        this.rotation = rotation;
        this.centre = centre.clone();
        rotation.apply(this.centre);
    }

    /**
     * Returns the mean of the training rows, which must exist. Outliers are excluded, because a single one could
     * shift the centroid so far that all other rows get nearly identical codes.
     */
    static float[] mean(RowVectors rows, GraphConfig config) {
        if (rows.areInverted()) {
            // Do not center inverted rows: their codes must preserve the norm.
            return new float[config.dimension()];
        }
        BitSet counted = new BitSet();
        counted.set(0, config.firstRows());
        float[] mean = mean(rows, config.dimension(), counted);
        // Repeat, because one outlier can mask another.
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

    /** Excludes outliers and returns whether there were any. At least half of the rows remain. */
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

    /** Rotates and centers a zero-padded vector in place. */
    @HotPath
    void enter(float[] vector) {
        rotation.apply(vector);
        for (int i = 0; i < vector.length; i++) {
            vector[i] -= centre[i];
        }
    }
}
