package io.grape.model.stage;

import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.QueryRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A read that each group answers from its own points. */
public sealed interface Stage {
    /** Maximum number of stages in one request. */
    int MAX_PER_REQUEST = 256;

    /**
     * Finds a group's best points. Answered by {@link StageResult.Points}, or by {@link StageResult.Statistics} if
     * the vector is weighted by IDF, the stage has no statistics and the group owns only some of the shards.
     *
     * @param request a query without point ids as inputs, fusion, MMR or offset; its prefetches are not run
     * @param prefetched the scores by id from each prefetch; unless there are none, only these points are ranked
     * @param from inclusive first id of a query in id order, or null
     * @param seed determines the order of a sample
     * @param groupBy path of the keys to return with each hit, or null
     * @param statistics the sum of all groups' statistics, or null
     * @param grouping replaces the request's limit with a limit per key, or null; needs {@code groupBy} and feature
     *     version 3. If it lists no keys, only the best hit of each returned key is guaranteed, unless the plan is exact.
     */
    record Points(
            QueryRequest request,
            List<Map<PointId, Float>> prefetched,
            @Nullable PointId from,
            long seed,
            @Nullable PayloadPath groupBy,
            StageResult.@Nullable Statistics statistics,
            @Nullable Grouping grouping)
            implements Stage {
        /** Ranks all points. */
        public static Points of(QueryRequest request) {
            return new Points(request, List.of(), null, 0, null, null, null);
        }

        /** Ranks only the given points. */
        public static Points among(List<PointId> ids, QueryRequest request) {
            Map<PointId, Float> scores = new LinkedHashMap<>();
            ids.forEach(id -> scores.put(id, 0f));
            return new Points(request, List.of(scores), null, 0, null, null, null);
        }

        /** Returns a copy that reads up to {@code limit} points from the given id on. */
        public Points page(@Nullable PointId first, int limit) {
            return new Points(request.limit(limit), prefetched, first, seed, groupBy, statistics, grouping);
        }

        /** Returns a copy with the statistics of the whole collection. */
        public Points statistics(StageResult.Statistics total) {
            return new Points(request, prefetched, from, seed, groupBy, total, grouping);
        }
    }

    /** Counts the matching points. */
    record Count(Filter filter) implements Stage {}

    /** Counts the points in the payload index on a field. Answered by {@link StageResult.Count}. */
    record IndexedPoints(PayloadPath key) implements Stage {}

    /**
     * Counts the points per value of a field.
     *
     * @param request the field and the filter
     * @param after exclusive first value in {@link Ranking#FACET_VALUES} order, or null
     */
    record Facet(FacetRequest request, @Nullable Object after) implements Stage {}
}
