package io.grape.cli.recall;

import io.grape.client.CollectionClient;
import io.grape.client.CollectionInfo;
import io.grape.client.QueryResult;
import io.grape.codecs.GrapeException;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compares approximate searches on one dense vector of a collection with exact searches. Thread-safe. */
public final class RecallMeter {
    private static final int MIN_EF = 16;
    private static final int MIN_STEPS = 6;

    private final CollectionClient collection;
    private final String using;
    private final Filter filter;
    private final int k;

    /**
     * A query.
     *
     * @param vector vector to search for
     * @param source the stored point that has this vector, which is trivial to find and therefore does not count
     */
    public record Probe(Vector vector, @Nullable PointId source) {}

    /** A probe with the scores of its true neighbours, best first; at least one. */
    private record Truth(Probe probe, List<Float> scores) {}

    /** Creates a meter for top-{@code k} searches on the vector named {@code using}. */
    public RecallMeter(CollectionClient collection, String using, Filter filter, int k) {
        this.collection = collection;
        this.using = using;
        this.filter = filter;
        this.k = k;
    }

    /** Returns queries for vectors that are not stored in the collection. */
    public static List<Probe> probes(List<Vector> vectors) {
        return vectors.stream().map(vector -> new Probe(vector, null)).toList();
    }

    /** Draws up to {@code count} queries uniformly from the stored points, whether or not they match the filter. */
    public List<Probe> sample(int count) {
        QueryRequest request = QueryRequest.sample()
                .where(Filter.hasVector(using))
                .limit(count)
                .withPayload(PayloadSelector.NONE)
                .withVectors(VectorSelector.of(using));
        return collection.query(request).hits().stream()
                .map(hit -> new Probe(Vector.dense(hit.vector(using)), hit.id()))
                .toList();
    }

    /**
     * Measures exact search, the collection's default and several ef values, one search at a time.
     *
     * @param efs values to measure; if empty, powers of two until {@code target} is reached
     * @throws GrapeException with {@code BAD_REQUEST} if no query has a neighbour
     */
    public RecallReport run(List<Probe> probes, List<Integer> efs, double target) {
        CollectionInfo state = collection.describe();
        List<Truth> truths = probes.stream()
                .map(probe -> new Truth(
                        probe,
                        scores(collection.query(request(probe).exact(true)).hits(), probe, k)))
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
                new RecallReport.Setup(
                        state.name(),
                        state.points(),
                        state.unindexedVectors(),
                        truths.size(),
                        probes.getFirst().source() != null,
                        k,
                        target),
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
        boolean largerIsNearer =
                collection.collection().schema().column(using).spec().largerIsNearer();
        double[] recalls = new double[truths.size()];
        long[] latenciesNs = new long[truths.size()];
        boolean allExact = true;
        for (int i = 0; i < truths.size(); i++) {
            Truth truth = truths.get(i);
            QueryRequest request = request(truth.probe()).ef(ef).exact(exact);
            long startNs = System.nanoTime();
            QueryResult result = collection.query(request);
            latenciesNs[i] = System.nanoTime() - startNs;
            recalls[i] = recall(truth.scores(), scores(result.hits(), truth.probe(), k), largerIsNearer);
            allExact &= result.exact();
        }
        return Measurement.of(ef, recalls, latenciesNs, allExact);
    }

    /** Asks for one more hit instead of filtering the source out, because a filter would change the search plan. */
    private QueryRequest request(Probe probe) {
        return QueryRequest.nearest(probe.vector())
                .using(using)
                .where(filter)
                .limit(probe.source() == null ? k : k + 1)
                .withPayload(PayloadSelector.NONE);
    }

    static List<Float> scores(List<Hit> hits, Probe probe, int k) {
        return hits.stream()
                .filter(hit -> !hit.id().equals(probe.source()))
                .limit(k)
                .map(Hit::score)
                .toList();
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
