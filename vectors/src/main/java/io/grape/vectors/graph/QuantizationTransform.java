package io.grape.vectors.graph;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Metric;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Rotates and centers vectors before quantization. The centroid is computed before the first code and is
 * persisted with the graph, because every code depends on it. Immutable.
 */
final class QuantizationTransform {
    /** A row is an outlier if its distance from the mean exceeds this multiple of the median distance. */
    private static final double OUTLIER_FACTOR = 8;

    private final Rotation rotation;
    private final float[] centroid;

    /** Creates a transform from a rotation and an unrotated centroid. */
    QuantizationTransform(Rotation rotation, float[] centroid) {
        this.rotation = rotation;
        this.centroid = centroid.clone();
        rotation.apply(this.centroid);
    }

    /**
     * Returns the mean of training rows spread evenly below {@code end}. The next point replaces a key record.
     * Outliers are excluded, because a single one could
     * shift the centroid so far that all other rows get nearly identical codes.
     */
    static float[] mean(RowVectors rows, GraphConfig config, int end) {
        BitSet included = new BitSet();
        long rowCount = rows.rowCount();
        int row = -1;
        for (long i = 0; i < config.trainingRows(); i++) {
            row = Math.max(row + 1, (int) (i * end / config.trainingRows()));
            while (row < rowCount && rows.isKeyRecord(row)) {
                row++;
            }
            included.set(row, row < rowCount && rows.hasVector(row));
        }
        // Do not center inverted rows: their codes must preserve the norm.
        if (rows.metric() == Metric.DOT || included.isEmpty()) {
            return new float[config.dimension()];
        }
        RowSpace space = new RowSpace(rows);
        float[] mean = mean(space, config.dimension(), included);
        // Repeat, because one outlier can mask another.
        while (excludeOutliers(space, mean, included)) {
            mean = mean(space, config.dimension(), included);
        }
        return mean;
    }

    private static float[] mean(RowSpace space, int dimension, BitSet included) {
        float[] vector = new float[dimension];
        double[] sums = new double[dimension];
        for (int row = included.nextSetBit(0); row >= 0; row = included.nextSetBit(row + 1)) {
            space.copy(row, vector);
            for (int i = 0; i < sums.length; i++) {
                sums[i] += (double) vector[i];
            }
        }
        float[] mean = new float[dimension];
        int count = included.cardinality();
        for (int i = 0; i < mean.length; i++) {
            mean[i] = (float) (sums[i] / count);
        }
        return mean;
    }

    /** Excludes outliers and returns whether there were any. At least half of the rows remain. */
    private static boolean excludeOutliers(RowSpace space, float[] mean, BitSet included) {
        int[] rowIds = included.stream().toArray();
        double[] distances = new double[rowIds.length];
        for (int i = 0; i < distances.length; i++) {
            distances[i] = squaredDistance(space, rowIds[i], mean);
        }
        double[] sorted = distances.clone();
        Arrays.sort(sorted);
        double cutoff = OUTLIER_FACTOR * OUTLIER_FACTOR * sorted[sorted.length / 2];
        for (int i = 0; i < distances.length; i++) {
            included.set(rowIds[i], distances[i] <= cutoff);
        }
        return sorted[sorted.length - 1] > cutoff;
    }

    private static double squaredDistance(RowSpace space, int row, float[] mean) {
        float[] vector = new float[mean.length];
        space.copy(row, vector);
        double sum = 0;
        for (int i = 0; i < mean.length; i++) {
            double difference = (double) vector[i] - mean[i];
            sum += difference * difference;
        }
        return sum;
    }

    /** Rotates and centers a zero-padded vector in place. */
    @HotPath
    void apply(float[] vector) {
        rotation.apply(vector);
        for (int i = 0; i < vector.length; i++) {
            vector[i] -= centroid[i];
        }
    }
}
