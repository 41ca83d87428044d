package io.grape.client.internal.query;

import io.grape.client.collection.GroupPlan;
import io.grape.model.query.Hit;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.model.stage.StageHit;
import java.util.List;

/**
 * The merged result of a query or prefetch.
 *
 * @param hits the hits, best first
 * @param metric the metric of the scores, which is the dot product for derived scores
 * @param plans the plans of all its stages
 */
public record RankedHits(List<StageHit> hits, Metric metric, List<GroupPlan> plans) {
    /** Converts the hits for the caller. */
    public List<Hit> toHits(VectorSelector vectors) {
        return hits.stream().map(hit -> hit.toHit(vectors)).toList();
    }
}
