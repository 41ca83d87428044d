package io.grape.client.internal.query;

import io.grape.codecs.MessageLimits;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.stage.StageHit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Groups the hits of one query by a payload field.
 *
 * <p>It first repeats the query, excluding the keys found so far, until there are enough keys. It then runs one query
 * for each key that may have more hits. A filter would change the scores of a query with prefetches or MMR, so such
 * a query is run once and its hits are grouped as they are.
 */
final class HitGrouper {
    private static final int MAX_DISCOVERY_HITS = 1024;

    private final QueryEvaluator evaluator;
    private final GroupsRequest request;
    private final Map<Object, Map<PointId, StageHit>> hitsByKey = new LinkedHashMap<>();

    HitGrouper(QueryEvaluator evaluator, GroupsRequest request) {
        this.evaluator = evaluator;
        this.request = request;
    }

    /** Returns the hits per key, best first, for the request's query with its inputs resolved. */
    Map<Object, Map<PointId, StageHit>> group(QueryRequest query) {
        if (query.query() instanceof Query.Nearest nearest && nearest.mmr() != null) {
            addNewKeys(run(widen(query)
                    .limit(Math.max(
                            widened(query.limit()),
                            Objects.requireNonNullElse(nearest.mmr().candidatesLimit(), 0)))));
        } else if (!query.prefetch().isEmpty()) {
            long candidates = query.prefetch().stream()
                    .mapToLong(prefetch -> widened(prefetch.limit()))
                    .sum();
            addNewKeys(run(widen(query).limit(Math.clamp(candidates, 1, MessageLimits.MAX_K))));
        } else {
            fill(query, discover(query));
        }
        return hitsByKey;
    }

    private QueryRequest widen(QueryRequest query) {
        return query.limit(widened(query.limit()))
                .prefetch(query.prefetch().stream().map(this::widen).toList());
    }

    private int widened(int limit) {
        return (int) Math.max(limit, Math.min((long) limit * request.groupSize(), MessageLimits.MAX_K));
    }

    /** Finds the best keys, and returns those that may have more hits. */
    private List<Object> discover(QueryRequest query) {
        List<Object> incomplete = new ArrayList<>();
        List<PointId> seen = new ArrayList<>();
        Filter unseen = Filter.all();
        for (int limit = widened(query.limit()); hitsByKey.size() < query.limit(); limit *= 2) {
            limit = Math.min(limit, MAX_DISCOVERY_HITS);
            List<StageHit> hits = run(query.where(unseen).limit(limit));
            Map<Object, Map<PointId, StageHit>> added = addNewKeys(hits);
            if (hits.size() < limit) {
                break;
            }
            added.values().removeIf(group -> group.size() == request.groupSize());
            incomplete.addAll(added.keySet());
            // Excluding the ids guarantees progress past points whose values are not valid keys.
            hits.forEach(hit -> seen.add(hit.id()));
            unseen = Filter.allOf(Filter.not(Filter.hasId(seen)), hasOtherKey(String.class), hasOtherKey(Number.class));
        }
        return incomplete;
    }

    private Filter hasOtherKey(Class<?> type) {
        return new Filter.MatchExcept(
                request.groupBy(),
                hitsByKey.keySet().stream().filter(type::isInstance).toList());
    }

    /** Adds the hits of keys that were not known before. These hits are the best ones of their keys. */
    private Map<Object, Map<PointId, StageHit>> addNewKeys(List<StageHit> hits) {
        Map<Object, Map<PointId, StageHit>> added = new LinkedHashMap<>();
        for (StageHit hit : hits) {
            for (Object key : hit.groupKeys()) {
                if (!hitsByKey.containsKey(key)
                        && hitsByKey.size() + added.size() < request.query().limit()) {
                    added.putIfAbsent(key, new LinkedHashMap<>());
                }
                Map<PointId, StageHit> group = added.get(key);
                if (group != null && group.size() < request.groupSize()) {
                    group.putIfAbsent(hit.id(), hit);
                }
            }
        }
        hitsByKey.putAll(added);
        return added;
    }

    private void fill(QueryRequest query, List<Object> keys) {
        List<QueryRequest> queries = new ArrayList<>();
        for (Object key : keys) {
            queries.add(query.where(new Filter.Match(request.groupBy(), key)).limit(request.groupSize()));
            evaluator.onDerived(queries.getLast());
        }
        Iterator<RankedHits> results =
                evaluator.evaluate(queries, request.groupBy()).iterator();
        for (Object key : keys) {
            Map<PointId, StageHit> group = new LinkedHashMap<>();
            results.next().hits().stream()
                    .filter(hit -> hit.groupKeys().contains(key))
                    .forEach(hit -> group.putIfAbsent(hit.id(), hit));
            hitsByKey.merge(key, group, (found, filled) -> filled.size() > found.size() ? filled : found);
        }
    }

    private List<StageHit> run(QueryRequest query) {
        return evaluator.evaluate(List.of(query), request.groupBy()).getFirst().hits();
    }
}
