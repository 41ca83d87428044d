package io.grape.engine.stage;

import io.grape.model.ModelException;
import io.grape.model.query.Query;
import io.grape.vectors.search.ExampleQuery;
import io.grape.vectors.search.WorkMeter;
import java.util.List;

/**
 * The score of {@link Query.RelevanceFeedback}. Its sum over pairs is linear in the similarities, so it reduces to one weight
 * per input, and the cost of a row is linear in the number of examples. Immutable.
 */
final class FeedbackScore implements ExampleQuery.Score {
    /** In the order of {@link Query#inputs}, which starts with the target. */
    private final double[] weights;

    FeedbackScore(Query.RelevanceFeedback query, WorkMeter meter) {
        List<Query.ScoredExample> examples = query.feedback();
        weights = new double[1 + examples.size()];
        weights[0] = query.a();
        for (int better = 0; better < examples.size(); better++) {
            meter.charge((long) StageContext.ROW_COST * examples.size());
            double betterScore = examples.get(better).score();
            for (int worse = 0; worse < examples.size(); worse++) {
                double difference = betterScore - examples.get(worse).score();
                if (difference > 0) {
                    double weight = query.c() * StrictMath.pow(difference, query.b());
                    checkFitsFloat(weight);
                    weights[1 + better] += weight;
                    weights[1 + worse] -= weight;
                }
            }
        }
    }

    double weight(int input) {
        return weights[input];
    }

    @Override
    public float of(float[] similarities) {
        double sum = 0;
        for (int i = 0; i < weights.length; i++) {
            sum += weights[i] * similarities[i];
        }
        // Otherwise a similarity is not finite, which makes the search verify the stored vector.
        if (Double.isFinite(sum)) {
            checkFitsFloat(sum);
        }
        return (float) sum;
    }

    private static void checkFitsFloat(double value) {
        if (!Float.isFinite((float) value)) {
            throw ModelException.badRequest("relevance feedback produced a non-finite number: " + value
                    + " is outside the range of float32; use smaller scores or coefficients");
        }
    }
}
