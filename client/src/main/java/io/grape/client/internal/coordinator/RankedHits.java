package io.grape.client.internal.coordinator;

import io.grape.client.collection.GroupPlan;
import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.model.query.PrefetchScore;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.StageHit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The merged result of a query or prefetch.
 *
 * @param hits the hits, best first
 * @param metric the metric of the scores, which is the dot product for derived scores
 * @param plans the plans of all its stages
 * @param prefetched the results of its prefetches
 */
public record RankedHits(List<StageHit> hits, Metric metric, List<GroupPlan> plans, List<RankedHits> prefetched) {
    /** Converts the hits of {@code request} for the caller. */
    public List<Hit> toHits(QueryRequest request) {
        List<Map<PointId, PrefetchScore>> scores = request.withPrefetchScores() ? prefetchScores(request) : List.of();
        return hits.stream()
                .map(hit -> hit.toHit(request.withVectors(), scoresOf(hit, scores)))
                .toList();
    }

    /** Returns the number of entries that {@link #toHits} creates for the scores in the prefetches. */
    public long prefetchScoreCount() {
        return (long) hits.size() * prefetched.size()
                + prefetched.stream().mapToLong(RankedHits::prefetchScoreCount).sum();
    }

    /** Returns the scores of each prefetch by stored id. */
    private List<Map<PointId, PrefetchScore>> prefetchScores(QueryRequest request) {
        return IntStream.range(0, prefetched.size())
                .mapToObj(i -> prefetched.get(i).scores(request.prefetch().get(i)))
                .toList();
    }

    private Map<PointId, PrefetchScore> scores(QueryRequest request) {
        Query query = request.query();
        boolean isScored =
                !(query instanceof Query.IdOrder || query instanceof Query.OrderBy || query instanceof Query.Sample);
        List<Map<PointId, PrefetchScore>> inner = prefetchScores(request);
        Map<PointId, PrefetchScore> scores = new HashMap<>();
        hits.forEach(
                hit -> scores.put(hit.id(), new PrefetchScore(isScored ? hit.score() : null, scoresOf(hit, inner))));
        return scores;
    }

    private static List<Optional<PrefetchScore>> scoresOf(StageHit hit, List<Map<PointId, PrefetchScore>> scores) {
        return scores.isEmpty()
                ? List.of()
                : scores.stream()
                        .map(byId -> Optional.ofNullable(byId.get(hit.id())))
                        .toList();
    }
}
