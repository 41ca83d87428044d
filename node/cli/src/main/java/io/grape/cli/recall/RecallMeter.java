package io.grape.cli.recall;

import io.grape.client.CollectionClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.QueryResult;
import io.grape.codecs.GrapeException;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import java.util.ArrayList;
import java.util.List;

/** Compares approximate top-{@code k} searches on the dense vector named {@code using} with exact searches. Thread-safe. */
public record RecallMeter(CollectionClient collection, String using, Filter filter, int k) {
    private static final int MIN_EF = 16;
    private static final int MIN_STEPS = 6;

    /** A query with the scores of its true neighbours, best first; at least one. */
    private record Truth(Vector query, List<Float> scores) {}

    /**
     * Measures exact search, the collection's default and several ef values, one search at a time.
     *
     * @param sampled whether the queries come from {@link QuerySampler}
     * @param efs values to measure; if empty, powers of two until {@code target} is reached
     * @throws GrapeException with {@code BAD_REQUEST} if no query has a neighbour
     */
    public RecallReport run(List<Vector> queries, boolean sampled, List<Integer> efs, double target) {
        CollectionInfo state = collection.describe();
        long backlog = collection.indexingBacklog();
        List<Truth> truths = queries.stream()
                .map(query ->
                        new Truth(query, scores(collection.query(request(query).exact(true)))))
                .filter(truth -> !truth.scores().isEmpty())
                .toList();
        if (truths.isEmpty()) {
            throw ModelException.badRequest("no query has a neighbour among the " + state.points() + " points of '"
                    + state.name() + "'; add points or widen the filter");
        }
        // The first round also warms up the client and the server, so only the second is reported.
        List<Measurement> firstRound = efs.isEmpty()
                ? ascend(truths, target)
                : efs.stream()
                        .distinct()
                        .sorted()
                        .map(ef -> measure(truths, ef, false))
                        .toList();
        return new RecallReport(
                new RecallReport.Setup(state.name(), state.points(), backlog, truths.size(), sampled, k, target),
                measure(truths, 0, true),
                measure(truths, 0, false),
                firstRound.stream()
                        .map(step -> measure(truths, step.ef(), false))
                        .toList());
    }

    private List<Measurement> ascend(List<Truth> truths, double target) {
        List<Measurement> steps = new ArrayList<>();
        for (int ef = Math.max(MIN_EF, 2 * Integer.highestOneBit(k)); ef <= CollectionSchema.MAX_EF; ef *= 2) {
            Measurement step = measure(truths, ef, false);
            steps.add(step);
            if (step.exact() || (steps.size() >= MIN_STEPS && step.reaches(target))) {
                break;
            }
        }
        return steps;
    }

    private Measurement measure(List<Truth> truths, int ef, boolean exact) {
        boolean largerIsNearer = collection.info().schema().column(using).spec().largerIsNearer();
        double[] recalls = new double[truths.size()];
        long[] latenciesNs = new long[truths.size()];
        boolean allExact = true;
        for (int i = 0; i < truths.size(); i++) {
            Truth truth = truths.get(i);
            QueryRequest request = request(truth.query()).ef(ef).exact(exact);
            long startNs = System.nanoTime();
            QueryResult result = collection.query(request);
            latenciesNs[i] = System.nanoTime() - startNs;
            recalls[i] = recall(truth.scores(), scores(result), largerIsNearer);
            allExact &= result.exact();
        }
        return Measurement.of(ef, recalls, latenciesNs, allExact);
    }

    private QueryRequest request(Vector query) {
        return QueryRequest.nearest(query).using(using).where(filter).limit(k).withPayload(PayloadSelector.NONE);
    }

    private static List<Float> scores(QueryResult result) {
        return result.hits().stream().map(Hit::score).toList();
    }

    /**
     * Returns the fraction of the true neighbours that have a hit of their own with at least their score. A tied point
     * can thus replace a true neighbour, but not a nearer one. Both kinds of search compute identical scores.
     */
    static double recall(List<Float> truth, List<Float> found, boolean largerIsNearer) {
        int matched = 0;
        for (float expected : truth) {
            if (matched < found.size()
                    && (largerIsNearer ? found.get(matched) >= expected : found.get(matched) <= expected)) {
                matched++;
            }
        }
        return (double) matched / truth.size();
    }
}
