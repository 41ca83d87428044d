package io.grape.model.stage;

import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A read that each group answers from its own points. */
public sealed interface Stage {
    /** Maximum number of stages in one request. */
    int MAX_PER_REQUEST = 256;

    /** Returns the shard keys that the stage reads, or null for the whole collection. */
    default @Nullable ShardKeySelector shardKey() {
        return null;
    }

    /** Returns {@link #shardKey} as a list; throws {@link ModelException} if a fallback has not been resolved. */
    default @Nullable List<ShardKey> namedKeys() {
        ShardKeySelector selector = shardKey();
        if (selector instanceof ShardKeySelector.WithFallback) {
            throw ModelException.badRequest("a group cannot choose a fallback shard key; resolve it in the client");
        }
        return selector instanceof ShardKeySelector.Keys named ? named.keys() : null;
    }

    /** Returns the error for a stage that names shard keys in a collection without them. */
    static ModelException needsCustomSharding() {
        return ModelException.badRequest(
                "the request has a shard_key, but the collection does not have custom sharding; remove the key");
    }

    /**
     * Finds a group's best points. Answered by {@link StageResult.Points}, or by {@link StageResult.Statistics} if
     * the query is weighted by IDF, the stage has no statistics and the group owns only some of the shards.
     *
     * @param request a query without point ids as inputs, fusion or MMR; its prefetches are not run. Its limit includes
     *     its offset, which a group may skip if it has all of the stage's points.
     * @param prefetched the scores by stored id from each prefetch; unless there are none, only these points are ranked.
     *     A query in id order has no prefetches, and lists here the application's ids to retrieve.
     * @param from inclusive first position of a query in id order, or null
     * @param seed determines the order of a sample
     * @param groupBy path of the keys to return with each hit, or null
     * @param statistics the sum of all groups' statistics, or null
     * @param grouping replaces the request's limit with a limit per key, or null; needs {@code groupBy}.
     *     If it lists no keys, only the best hit of each returned key is guaranteed, unless the plan is exact.
     * @param restriction limits the ranked points in addition to the filter, or null
     * @param isListing whether a query in id order lists the versions against which several pages are checked, and so
     *     gets a larger page
     */
    record Points(
            QueryRequest request,
            List<Map<PointId, Float>> prefetched,
            @Nullable IdPosition from,
            long seed,
            @Nullable PayloadPath groupBy,
            StageResult.@Nullable Statistics statistics,
            @Nullable Grouping grouping,
            @Nullable IdRestriction restriction,
            boolean isListing)
            implements Stage {
        /** Ranks all points. */
        public static Points of(QueryRequest request) {
            return new Points(request, List.of(), null, 0, null, null, null, null, false);
        }

        /** Ranks only the given points. */
        public static Points among(List<PointId> ids, QueryRequest request) {
            Map<PointId, Float> scores = new LinkedHashMap<>();
            ids.forEach(id -> scores.put(id, 0f));
            return new Points(request, List.of(scores), null, 0, null, null, null, null, false);
        }

        /** Returns the application's ids that the stage retrieves, or null if it is not a retrieval. */
        public @Nullable Set<PointId> listedIds() {
            boolean isRetrieval = request.query() instanceof Query.IdOrder && prefetched.size() == 1;
            return isRetrieval ? prefetched.getFirst().keySet() : null;
        }

        /** Returns a copy that reads up to {@code limit} points from the given position on. */
        public Points page(@Nullable IdPosition first, int limit) {
            return new Points(
                    request.limit(limit),
                    prefetched,
                    first,
                    seed,
                    groupBy,
                    statistics,
                    grouping,
                    restriction,
                    isListing);
        }

        /** Returns a copy with the statistics of the whole collection. */
        public Points statistics(StageResult.Statistics total) {
            return new Points(request, prefetched, from, seed, groupBy, total, grouping, restriction, isListing);
        }

        @Override
        public @Nullable ShardKeySelector shardKey() {
            return request.shardKey();
        }
    }

    /** Counts the matching points. */
    record Count(Filter filter, @Nullable ShardKeySelector shardKey) implements Stage {
        /** Counts in the whole collection. */
        public Count(Filter filter) {
            this(filter, null);
        }
    }

    /**
     * Lists shard keys that exist.
     *
     * @param shardKey the keys to look for, or null for a page of all keys
     * @param fromPrefix inclusive first prefix of that page, unsigned
     */
    record Keys(@Nullable ShardKeySelector shardKey, long fromPrefix) implements Stage {}

    /** Counts the points in the payload index on a field. Answered by {@link StageResult.Count}. */
    record IndexedPoints(PayloadPath key) implements Stage {}

    /**
     * Counts the points per value of a field.
     *
     * @param request the field and the filter
     * @param after exclusive first value in {@link Ranking#FACET_VALUES} order, or null
     */
    record Facet(FacetRequest request, @Nullable Object after) implements Stage {
        @Override
        public @Nullable ShardKeySelector shardKey() {
            return request.shardKey();
        }
    }
}
