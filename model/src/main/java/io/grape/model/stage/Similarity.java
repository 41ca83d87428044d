package io.grape.model.stage;

import io.grape.model.Vector;
import io.grape.model.schema.Metric;

/** Compares vectors on the heap. A similarity is larger for nearer vectors under every metric. */
public final class Similarity {
    private Similarity() {}

    /** Returns the score that a nearest search reports for a similarity. */
    public static float toScore(Metric metric, float similarity) {
        float score = Ranking.isAscending(metric) ? Math.abs(similarity) : similarity;
        return metric == Metric.EUCLIDEAN ? (float) Math.sqrt(score) : score;
    }

    /** Reverses {@link #toScore}. */
    public static double fromScore(Metric metric, double score) {
        double magnitude = metric == Metric.EUCLIDEAN ? score * score : score;
        return Ranking.isAscending(metric) ? -magnitude : magnitude;
    }

    /** Returns the similarity of two values of the same named vector; by MaxSim if they are multi-vectors. */
    public static double of(Metric metric, Vector query, Vector stored) {
        if (query instanceof Vector.Sparse a && stored instanceof Vector.Sparse b) {
            return dot(a, b.indices(), b.values());
        }
        double sum = 0;
        for (float[] a : rows(query)) {
            double best = Double.NEGATIVE_INFINITY;
            for (float[] b : rows(stored)) {
                best = Math.max(best, dense(metric, a, b));
            }
            sum += best;
        }
        return sum;
    }

    /** Returns the rows of a multi-vector, or a dense vector as one row. */
    public static float[][] rows(Vector vector) {
        return vector instanceof Vector.Multi multi ? multi.rows() : new float[][] {((Vector.Dense) vector).values()};
    }

    /** Returns the dot product with a sparse vector whose indices are in ascending unsigned order. */
    public static double dot(Vector.Sparse query, int[] indices, float[] values) {
        double sum = 0;
        for (int i = 0, j = 0; i < query.indices().length && j < indices.length; ) {
            int order = Integer.compareUnsigned(query.indices()[i], indices[j]);
            sum += order == 0 ? (double) query.values()[i] * values[j] : 0;
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
        return sum;
    }

    private static double dense(Metric metric, float[] a, float[] b) {
        double sum = 0;
        if (Ranking.isAscending(metric)) {
            for (int i = 0; i < a.length; i++) {
                double difference = (double) a[i] - b[i];
                sum -= metric == Metric.EUCLIDEAN ? difference * difference : Math.abs(difference);
            }
            return sum;
        }
        double squaredA = 0;
        double squaredB = 0;
        for (int i = 0; i < a.length; i++) {
            sum += (double) a[i] * b[i];
            squaredA += (double) a[i] * a[i];
            squaredB += (double) b[i] * b[i];
        }
        return metric == Metric.DOT || sum == 0 ? sum : sum / Math.sqrt(squaredA * squaredB);
    }
}
