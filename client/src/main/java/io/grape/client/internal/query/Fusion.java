package io.grape.client.internal.query;

import io.grape.model.PointId;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.StageHit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToDoubleFunction;

/** Combines the results of several prefetches by reciprocal rank or by standardised score. */
final class Fusion {
    private Fusion() {}

    static List<StageHit> fuse(QueryRequest request, List<RankedHits> inputs, int limit) {
        Map<PointId, StageHit> fused = new HashMap<>();
        for (int input = 0; input < inputs.size(); input++) {
            List<StageHit> hits = inputs.get(input).hits();
            IntToDoubleFunction scores = request.query() instanceof Query.Rrf rrf
                    ? reciprocalRanks(rrf, input)
                    : standardised(inputs.get(input));
            // An ordered prefetch lists a point once per value.
            Set<PointId> seen = new HashSet<>();
            for (int rank = 0; rank < hits.size(); rank++) {
                StageHit hit = hits.get(rank).rescored((float) scores.applyAsDouble(rank));
                if (seen.add(hit.id())) {
                    fused.merge(
                            hit.id(),
                            hit,
                            (a, b) -> (a.version() < b.version() ? b : a).rescored(a.score() + b.score()));
                }
            }
        }
        Float threshold = request.scoreThreshold();
        List<StageHit> kept = fused.values().stream()
                .filter(hit -> threshold == null || hit.score() >= threshold)
                .toList();
        return Ranking.best(kept, Ranking.byScore(false, StageHit::score, StageHit::position), StageHit::id, limit);
    }

    private static IntToDoubleFunction reciprocalRanks(Query.Rrf rrf, int input) {
        double weight = rrf.weights().isEmpty() ? 1 : rrf.weights().get(input);
        return rank -> weight <= 0 ? 0 : 1 / (rrf.k() - 1 + (rank + 1) / weight);
    }

    /** Maps three standard deviations on each side of the mean to the range from 0 to 1, where 1 is best. */
    private static IntToDoubleFunction standardised(RankedHits input) {
        List<StageHit> hits = input.hits();
        int direction = Ranking.isAscending(input.metric()) ? -1 : 1;
        double mean = hits.stream().mapToDouble(StageHit::score).average().orElse(0);
        double squares = hits.stream()
                .mapToDouble(hit -> Math.pow(hit.score() - mean, 2))
                .sum();
        double deviation = Math.sqrt(squares / (hits.size() - 1));
        return rank -> deviation > 0 ? 0.5 + direction * (hits.get(rank).score() - mean) / (6 * deviation) : 0.5;
    }
}
