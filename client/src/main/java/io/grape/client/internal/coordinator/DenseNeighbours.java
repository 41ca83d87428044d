package io.grape.client.internal.coordinator;

import io.grape.model.PointId;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Similarity;
import io.grape.model.update.Updates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Finds the nearest neighbours within a sample of dense vectors. The coordinator already has them, and comparing each pair once costs
 * less than sending each vector back as a query.
 */
record DenseNeighbours(Metric metric, int limit) {
    /** The components that {@link #addTerms} reads. */
    private static final int STEP = 4;

    private record Neighbour(int position, float score) {}

    /** @param ids in ascending order, which breaks ties */
    List<DistanceMatrix.Pair> find(List<PointId> ids, List<float[]> vectors, Runnable checkDeadline) {
        boolean isAscending = Ranking.isAscending(metric);
        Comparator<Neighbour> order = (a, b) -> {
            int byScore = isAscending ? Float.compare(a.score(), b.score()) : Float.compare(b.score(), a.score());
            return byScore != 0 ? byScore : Integer.compare(a.position(), b.position());
        };
        float[][] components = transpose(vectors);
        float[] similarities = new float[vectors.size()];
        List<PriorityQueue<Neighbour>> worstFirst = new ArrayList<>();
        for (int row = 0; row < vectors.size(); row++) {
            checkDeadline.run();
            worstFirst.add(new PriorityQueue<>(order.reversed()));
            Arrays.fill(similarities, 0, row, 0);
            for (int first = 0; first < components.length; first += STEP) {
                addTerms(components, first, row, similarities);
            }
            for (int other = 0; other < row; other++) {
                float score = Similarity.toScore(metric, similarities[other]);
                offer(worstFirst.get(row), new Neighbour(other, score), order);
                offer(worstFirst.get(other), new Neighbour(row, score), order);
            }
        }
        List<DistanceMatrix.Pair> pairs = new ArrayList<>();
        for (int row = 0; row < vectors.size(); row++) {
            for (Neighbour neighbour :
                    worstFirst.get(row).stream().sorted(order).toList()) {
                pairs.add(new DistanceMatrix.Pair(ids.get(row), ids.get(neighbour.position()), neighbour.score()));
            }
        }
        return pairs;
    }

    private void offer(PriorityQueue<Neighbour> worstFirst, Neighbour candidate, Comparator<Neighbour> order) {
        if (worstFirst.size() < limit) {
            worstFirst.add(candidate);
        } else if (order.compare(candidate, worstFirst.element()) < 0) {
            worstFirst.remove();
            worstFirst.add(candidate);
        }
    }

    /** Returns an array per component, normalized for the cosine. Components of zero fill the last step. */
    private float[][] transpose(List<float[]> vectors) {
        float[][] components = new float[(vectors.getFirst().length + STEP - 1) / STEP * STEP][vectors.size()];
        for (int row = 0; row < vectors.size(); row++) {
            float[] vector = vectors.get(row);
            double norm = metric == Metric.COSINE ? Math.sqrt(Updates.squaredNorm(vector)) : 1;
            double scale = norm > 0 ? 1 / norm : 0;
            for (int i = 0; i < vector.length; i++) {
                components[i][row] = (float) (vector[i] * scale);
            }
        }
        return components;
    }

    /** Compares a row with all earlier ones in some components. The JIT vectorizes this loop, but not the sum of one pair. */
    private void addTerms(float[][] components, int first, int row, float[] sums) {
        float[] a = components[first];
        float[] b = components[first + 1];
        float[] c = components[first + 2];
        float[] d = components[first + 3];
        float ownA = a[row];
        float ownB = b[row];
        float ownC = c[row];
        float ownD = d[row];
        if (metric == Metric.EUCLIDEAN) {
            for (int i = 0; i < row; i++) {
                sums[i] -= (square(ownA - a[i]) + square(ownB - b[i])) + (square(ownC - c[i]) + square(ownD - d[i]));
            }
        } else if (metric == Metric.MANHATTAN) {
            for (int i = 0; i < row; i++) {
                sums[i] -= (Math.abs(ownA - a[i]) + Math.abs(ownB - b[i]))
                        + (Math.abs(ownC - c[i]) + Math.abs(ownD - d[i]));
            }
        } else {
            for (int i = 0; i < row; i++) {
                sums[i] += (ownA * a[i] + ownB * b[i]) + (ownC * c[i] + ownD * d[i]);
            }
        }
    }

    private static float square(float value) {
        return value * value;
    }
}
