package io.grape.client.internal.coordinator;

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
            List<Float> weights = ((Query.Fusion) request.query()).weights();
            double weight = weights.isEmpty() ? 1 : weights.get(input);
            IntToDoubleFunction scores = request.query() instanceof Query.Rrf rrf
                    ? reciprocalRanks(rrf.k(), weight)
                    : standardised(inputs.get(input), weight);
            // An ordered prefetch lists a point once per value.
            Set<PointId> seen = new HashSet<>();
            for (int rank = 0; rank < hits.size(); rank++) {
                StageHit hit = hits.get(rank)
                        .rescored(
                                (float) scores.applyAsDouble(rank),
                                hits.get(rank).orderValue());
                if (seen.add(hit.id())) {
                    fused.merge(
                            hit.id(),
                            hit,
                            (a, b) -> (a.version() < b.version() ? b : a)
                                    .rescored(a.score() + b.score(), a.orderValue()));
                }
            }
        }
        Float threshold = request.scoreThreshold();
        List<StageHit> kept = fused.values().stream()
                .filter(hit -> threshold == null || hit.score() >= threshold)
                .toList();
        return Ranking.best(kept, Ranking.byScore(false, StageHit::score, StageHit::position), StageHit::id, limit);
    }

    private static IntToDoubleFunction reciprocalRanks(int k, double weight) {
        return rank -> weight <= 0 ? 0 : 1 / (k - 1 + (rank + 1) / weight);
    }

    /** Maps three standard deviations on each side of the mean to the range from 0 to 1, where 1 is best. */
    private static IntToDoubleFunction standardised(RankedHits input, double weight) {
        List<StageHit> hits = input.hits();
        int direction = Ranking.isAscending(input.metric()) ? -1 : 1;
        double mean = hits.stream().mapToDouble(StageHit::score).average().orElse(0);
        double squares = hits.stream()
                .mapToDouble(hit -> Math.pow(hit.score() - mean, 2))
                .sum();
        double deviation = Math.sqrt(squares / (hits.size() - 1));
        double scale = deviation > 0 ? direction / (6 * deviation) : 0;
        return rank -> weight * (0.5 + scale * (hits.get(rank).score() - mean));
    }
}
