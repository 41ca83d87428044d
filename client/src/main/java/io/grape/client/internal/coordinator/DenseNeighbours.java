package io.grape.client.internal.coordinator;

import io.grape.model.PointId;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Similarity;
import io.grape.model.update.Updates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Finds the nearest neighbours within a sample of dense vectors. The coordinator already has them, and comparing each pair once costs
 * less than sending each vector back as a query.
 */
record DenseNeighbours(Metric metric, int limit) {
    private record Neighbour(int position, float score) {}

    /** @param ids in ascending order, which breaks ties */
    List<DistanceMatrix.Pair> find(List<PointId> ids, List<float[]> vectors, Runnable checkDeadline) {
        Comparator<Neighbour> ascending = Comparator.comparingDouble(Neighbour::score);
        Comparator<Neighbour> order =
                (Ranking.isAscending(metric) ? ascending : ascending.reversed()).thenComparingInt(Neighbour::position);
        List<float[]> rows = metric == Metric.COSINE
                ? vectors.stream().map(DenseNeighbours::normalized).toList()
                : vectors;
        List<PriorityQueue<Neighbour>> worstFirst = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
            checkDeadline.run();
            worstFirst.add(new PriorityQueue<>(order.reversed()));
            for (int other = 0; other < row; other++) {
                float score = Similarity.toScore(metric, similarity(rows.get(row), rows.get(other)));
                offer(worstFirst.get(row), new Neighbour(other, score), order);
                offer(worstFirst.get(other), new Neighbour(row, score), order);
            }
        }
        List<DistanceMatrix.Pair> pairs = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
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

    private static float[] normalized(float[] vector) {
        double norm = Math.sqrt(Updates.squaredNorm(vector));
        float[] unit = new float[vector.length];
        for (int i = 0; i < unit.length && norm > 0; i++) {
            unit[i] = (float) (vector[i] / norm);
        }
        return unit;
    }

    /** Keeps four sums, because an addition must wait for the previous one to the same sum. */
    private float similarity(float[] a, float[] b) {
        float first = 0;
        float second = 0;
        float third = 0;
        float fourth = 0;
        int i = 0;
        for (; i < a.length - 3; i += 4) {
            first += term(a[i], b[i]);
            second += term(a[i + 1], b[i + 1]);
            third += term(a[i + 2], b[i + 2]);
            fourth += term(a[i + 3], b[i + 3]);
        }
        for (; i < a.length; i++) {
            first += term(a[i], b[i]);
        }
        return first + second + third + fourth;
    }

    private float term(float a, float b) {
        if (metric == Metric.EUCLIDEAN) {
            return -(a - b) * (a - b);
        }
        return metric == Metric.MANHATTAN ? -Math.abs(a - b) : a * b;
    }
}
