package io.grape.engine.stage;

import io.grape.model.Vector;
import io.grape.model.query.Query;
import io.grape.model.rules.ValueRules;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Similarity;
import io.grape.vectors.search.ExampleQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** The arithmetic of queries with positive and negative examples, as specified in docs/reference/queries.md. */
final class Examples {
    /** Makes a point that is equally near both examples of a context pair count as a violation. */
    private static final double CONTEXT_MARGIN = Math.ulp(1f);

    /** An origin with a larger norm could overflow a score. */
    private static final double MAX_ORIGIN_NORM = 1e15;

    private Examples() {}

    /** Describes how to search for a query whose {@link Query#inputs} are the given dense vectors. */
    static ExampleQuery denseQuery(Query query, Metric metric, List<float[]> examples) {
        ExampleQuery.Score score = score(query);
        int count = examples.size();
        return switch (query) {
            case Query.Recommend recommend ->
                new ExampleQuery(
                        examples,
                        score,
                        guide(recommend),
                        origins(recommend, metric, examples),
                        Float.POSITIVE_INFINITY);
            case Query.Discover _ ->
                new ExampleQuery(
                        examples,
                        score,
                        similarities -> (float) discoverGuide(similarities, count),
                        examples.subList(0, 1),
                        Float.POSITIVE_INFINITY);
            // The points that satisfy a context are scattered, and a traversal misses too many of them.
            default -> new ExampleQuery(examples, score, score, List.of(), 0);
        };
    }

    /** Describes how to search for relevance feedback whose inputs are the given dense vectors. */
    static ExampleQuery feedbackQuery(FeedbackScore score, Metric metric, List<float[]> examples) {
        // The weights of the examples cancel out, so that of the target is also the total.
        double total = score.weight(0);
        // Under Manhattan distance, the best points need not be near the weighted sum.
        List<float[]> origins = total > 0 && metric != Metric.MANHATTAN
                ? weightedOrigin(metric, examples, i -> score.weight(i) / total)
                : List.of();
        return new ExampleQuery(examples, score, score, origins, Float.POSITIVE_INFINITY);
    }

    /** Returns the positives of {@code BEST_SCORE}, or else the vector that maximizes the signed sum of similarities. */
    private static List<float[]> origins(Query.Recommend query, Metric metric, List<float[]> examples) {
        int positives = query.positive().size();
        if (query.strategy() == Query.Strategy.BEST_SCORE && positives > 0) {
            return examples.subList(0, positives);
        }
        int surplus = positives - query.negative().size();
        int divisor = Ranking.isAscending(metric) ? surplus : 1;
        if (surplus < 0 || divisor == 0) {
            // The best points are those far from the negatives. They are not near each other, so the graph misses many.
            return List.of();
        }
        return weightedOrigin(metric, examples, i -> (i < positives ? 1.0 : -1.0) / divisor);
    }

    /** Returns the weighted sum of the examples, or nothing if it is too long to search for. */
    private static List<float[]> weightedOrigin(Metric metric, List<float[]> examples, IntToDoubleFunction weights) {
        float[] sum = new float[examples.getFirst().length];
        for (int i = 0; i < examples.size(); i++) {
            double scale = metric == Metric.COSINE ? Math.max(Float.MIN_NORMAL, norm(examples.get(i))) : 1;
            addScaled(sum, examples.get(i), weights.applyAsDouble(i) / scale);
        }
        return norm(sum) < MAX_ORIGIN_NORM ? List.of(sum) : List.of();
    }

    private static double norm(float[] vector) {
        return Math.sqrt(IntStream.range(0, vector.length)
                .mapToDouble(i -> (double) vector[i] * vector[i])
                .sum());
    }

    /** Replaces the step of {@link #bestScore} by a slope, which leads a traversal to the points nearest a positive. */
    private static ExampleQuery.Score guide(Query.Recommend query) {
        if (query.strategy() != Query.Strategy.BEST_SCORE) {
            return score(query);
        }
        int positives = query.positive().size();
        int count = positives + query.negative().size();
        return similarities -> {
            double positive = max(similarities, 0, positives);
            return (float) unitSigmoid(positive + Math.min(0, positive - max(similarities, positives, count)));
        };
    }

    /** Replaces the steps of {@link #discover} by slopes, which lead a traversal to the points that satisfy all pairs. */
    private static double discoverGuide(float[] similarities, int count) {
        double similarity = similarities[0];
        for (int i = 1; i < count; i += 2) {
            similarity += Math.min(0, similarities[i] - similarities[i + 1]);
        }
        int pairs = count / 2;
        return pairs + unitSigmoid(similarity);
    }

    /** Returns a point's score as a function of its similarity to each of {@link Query#inputs}. */
    static ExampleQuery.Score score(Query query) {
        int count = query.inputs().size();
        if (query instanceof Query.Recommend recommend) {
            int positives = recommend.positive().size();
            return recommend.strategy() == Query.Strategy.SUM_SCORES
                    ? similarities -> (float) sumScores(similarities, positives, count)
                    : similarities -> (float) bestScore(similarities, positives, count);
        }
        return query instanceof Query.Discover
                ? similarities -> (float) discover(similarities, count)
                : similarities -> (float) context(similarities, count);
    }

    private static double sumScores(float[] similarities, int positives, int count) {
        double sum = 0;
        for (int i = 0; i < count; i++) {
            sum += i < positives ? similarities[i] : -similarities[i];
        }
        return sum;
    }

    private static double bestScore(float[] similarities, int positives, int count) {
        float positive = max(similarities, 0, positives);
        float negative = max(similarities, positives, count);
        return positive > negative ? unitSigmoid(positive) : -unitSigmoid(negative);
    }

    private static float max(float[] values, int from, int to) {
        float max = Float.NEGATIVE_INFINITY;
        for (int i = from; i < to; i++) {
            max = Math.max(max, values[i]);
        }
        return max;
    }

    private static double discover(float[] similarities, int count) {
        double score = unitSigmoid(similarities[0]);
        for (int i = 1; i < count; i += 2) {
            score += Math.signum((double) similarities[i] - similarities[i + 1]);
        }
        return score;
    }

    private static double context(float[] similarities, int count) {
        double score = 0;
        for (int i = 0; i < count; i += 2) {
            score += sigmoid(Math.min(0, (double) similarities[i] - similarities[i + 1] - CONTEXT_MARGIN));
        }
        return score;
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
        Vector average = switch (examples.getFirst()) {
            case Vector.Dense first -> denseSum(examples, weights, first.values().length);
            case Vector.Multi _ -> concatenate(examples, positives);
            default -> sparseSum(examples, weights);
        };
        return ValueRules.check(average); // A sum can overflow.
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
