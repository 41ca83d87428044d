package io.grape.store.stage;

import io.grape.model.Vector;
import io.grape.model.query.Query;
import io.grape.model.stage.Similarity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/** The arithmetic of queries with positive and negative examples, as specified in docs/reference/queries.md. */
final class Examples {
    /** Makes a point that is equally near both examples of a context pair count as a violation. */
    private static final double CONTEXT_MARGIN = Math.ulp(1f);

    private Examples() {}

    /** Returns a point's score, given its similarity to each of {@link Query#inputs}. */
    static double score(Query query, double[] similarities) {
        if (query instanceof Query.Recommend recommend) {
            return recommend(recommend, similarities);
        }
        boolean hasTarget = query instanceof Query.Discover;
        double score = hasTarget ? unitSigmoid(similarities[0]) : 0;
        for (int i = hasTarget ? 1 : 0; i < similarities.length; i += 2) {
            double lead = similarities[i] - similarities[i + 1];
            score += hasTarget ? Math.signum(lead) : sigmoid(Math.min(0, lead - CONTEXT_MARGIN));
        }
        return score;
    }

    private static double recommend(Query.Recommend query, double[] similarities) {
        double sum = 0;
        double positive = Double.NEGATIVE_INFINITY;
        double negative = Double.NEGATIVE_INFINITY;
        for (int i = 0; i < similarities.length; i++) {
            if (i < query.positive().size()) {
                sum += similarities[i];
                positive = Math.max(positive, similarities[i]);
            } else {
                sum -= similarities[i];
                negative = Math.max(negative, similarities[i]);
            }
        }
        if (query.strategy() == Query.Strategy.SUM_SCORES) {
            return sum;
        }
        return positive > negative ? unitSigmoid(positive) : -unitSigmoid(negative);
    }

    private static double sigmoid(double x) {
        return x / (1 + Math.abs(x));
    }

    private static double unitSigmoid(double x) {
        return (1 + sigmoid(x)) / 2;
    }

    /** Combines vectors of one kind, of which the first {@code positives} are positive examples. */
    static Vector average(List<Vector> examples, int positives) {
        int negatives = examples.size() - positives;
        IntToDoubleFunction weights = i -> i < positives ? (negatives == 0 ? 1.0 : 2.0) / positives : -1.0 / negatives;
        return switch (examples.getFirst()) {
            case Vector.Dense first -> denseSum(examples, weights, first.values().length);
            case Vector.Multi _ -> concatenate(examples, positives);
            default -> sparseSum(examples, weights);
        };
    }

    private static Vector denseSum(List<Vector> examples, IntToDoubleFunction weights, int dimension) {
        float[] sum = new float[dimension];
        for (int i = 0; i < examples.size(); i++) {
            addScaled(sum, ((Vector.Dense) examples.get(i)).values(), weights.applyAsDouble(i));
        }
        return Vector.dense(sum);
    }

    private static Vector concatenate(List<Vector> examples, int positives) {
        List<float[]> rows = new ArrayList<>();
        for (int i = 0; i < examples.size(); i++) {
            for (float[] row : Similarity.rows(examples.get(i))) {
                rows.add(new float[row.length]);
                addScaled(rows.getLast(), row, i < positives ? 1 : -1);
            }
        }
        return Vector.multi(rows.toArray(float[][]::new));
    }

    private static void addScaled(float[] sum, float[] values, double weight) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] += (float) (weight * values[i]);
        }
    }

    private static Vector sparseSum(List<Vector> examples, IntToDoubleFunction weights) {
        int[] indices = examples.stream()
                .flatMapToInt(example -> Arrays.stream(((Vector.Sparse) example).indices()))
                .sorted()
                .distinct()
                .toArray();
        float[] sum = new float[indices.length];
        for (int i = 0; i < examples.size(); i++) {
            Vector.Sparse example = (Vector.Sparse) examples.get(i);
            for (int j = 0; j < example.indices().length; j++) {
                sum[Arrays.binarySearch(indices, example.indices()[j])] +=
                        (float) (weights.applyAsDouble(i) * example.values()[j]);
            }
        }
        return Vector.sparse(indices, sum);
    }
}
