package io.grape.client.internal.coordinator;

import io.grape.codecs.MessageLimits;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.Metric;
import io.grape.model.stage.Grouping;
import io.grape.model.stage.IdRestriction;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StagePlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Groups the hits of one query by a payload field. Used once, by one thread.
 *
 * <p>It runs the query unless it has a filter, finds more keys if there are too few, and fills the keys that may have more hits. Each of the
 * last two steps is one stage with a {@link Grouping}. With prefetches, they instead repeat the
 * query with a filter on the keys.
 */
final class HitGrouper {
    /** Limit of a query without prefetches, and the limit up to which repetitions widen a prefetch. */
    private static final int MAX_ROUND_HITS = 1024;

    /** No filter excludes values that are not valid keys, so prefetches could otherwise return the whole collection. */
    private static final int MAX_ROUNDS_WITHOUT_KEYS = 8;

    private final QueryEvaluator evaluator;
    private final PayloadPath path;
    private final RestrictedQuery resolved;
    private final QueryRequest query;
    private Grouping grouping;
    private Metric metric = Metric.DOT;
    private boolean hasShardKeys;

    /** The hits selected so far, best first. */
    private List<StageHit> best = new ArrayList<>();

    /** Creates a grouper for the request's query with its inputs resolved, whose restriction may only exclude points. */
    HitGrouper(QueryEvaluator evaluator, GroupsRequest request, RestrictedQuery resolved) {
        this.evaluator = evaluator;
        this.path = request.groupBy();
        this.resolved = resolved;
        this.query = resolved.request();
        this.grouping = new Grouping(query.limit(), request.groupSize(), List.of());
    }

    /** Returns the hits per key, best first, with the keys in the order of their best hits. */
    Map<Object, Map<PointId, StageHit>> group() {
        if (query.query() instanceof Query.Nearest nearest && nearest.mmr() != null) {
            // A second run would not keep its distance from the hits of the first.
            QueryRequest wide = widen(query, 0);
            int candidates = Objects.requireNonNullElse(nearest.mmr().candidatesLimit(), 0);
            best = grouping.select(run(wide.limit(Math.max(wide.limit(), candidates))));
            keepCurrentKeys();
            sort();
            return groups();
        }
        if (query.prefetch().isEmpty() && !query.filter().isAll()) {
            // Each stage reads a payload at most once. A first search could read them all a third time for the filter.
            completeInStages();
            return groups();
        }
        QueryRequest first = round(0);
        List<StageHit> hits = run(first);
        add(hits);
        if (!isExhaustive(first, hits)) {
            if (query.prefetch().isEmpty()) {
                completeInStages();
            } else {
                completeInRounds(hits);
            }
        }
        return groups();
    }

    private void completeInStages() {
        // Only these keys are certain to have their best hits, because a group may omit a key that another one returns.
        Set<Object> complete = new HashSet<>(groups().keySet());
        unfilledKeys().forEach(complete::remove);
        if (lacksKeys()) {
            StageRunner.Merged found = evaluator.evaluateGrouped(resolved, path, grouping);
            metric = found.metric();
            add(found.hits());
            boolean hasAllHits = lacksKeys() && found.plans().values().stream().allMatch(StagePlan::exact);
            if (hasAllHits || grouping.size() == 1) {
                return;
            }
        }
        keepCurrentKeys();
        List<Object> incomplete =
                grouping.keys().stream().filter(key -> !complete.contains(key)).toList();
        if (!incomplete.isEmpty()) {
            add(evaluator
                    .evaluateGrouped(resolved, path, grouping.among(incomplete))
                    .hits());
        }
    }

    private void completeInRounds(List<StageHit> firstHits) {
        Set<PointId> candidates = idsOf(firstHits);
        repeat(candidates, () -> lacksKeys() ? Grouping.hasOtherKey(path, groups().keySet()) : null);
        keepCurrentKeys();
        repeat(candidates, () -> unfilledKeys().isEmpty() ? null : Grouping.hasAnyKey(path, unfilledKeys()));
        Float threshold = query.scoreThreshold();
        if (hasRelativeScores() && threshold != null) {
            best = best.stream().filter(hit -> hit.score() >= threshold).toList();
        }
    }

    /**
     * Adds the hits that match a filter on the keys, until there is no filter or no further hit.
     *
     * @param candidates the points to rank together if scores are relative; receives the best hits of each round
     */
    private void repeat(Set<PointId> candidates, Supplier<@Nullable Filter> wantedKeys) {
        boolean hasNewHits = false;
        Set<PointId> seen = idsOf(best);
        int roundsWithoutKeys = 0;
        int minLimit = 0;
        for (Filter wanted = wantedKeys.get(); wanted != null; wanted = wantedKeys.get()) {
            QueryRequest round = round(minLimit).where(wanted);
            evaluator.onDerived(round);
            List<StageHit> hits = runRestricted(round, new IdRestriction(List.copyOf(seen), true));
            int selected = best.size();
            add(hits);
            seen.addAll(idsOf(hits));
            hasNewHits |= !hits.isEmpty();
            candidates.addAll(idsOf(grouping.select(hits)));
            boolean hasProgressed = best.size() != selected;
            minLimit = Math.clamp((hasProgressed ? 2L : 4L) * hits.size(), minLimit, MAX_ROUND_HITS);
            roundsWithoutKeys += hasProgressed ? 0 : 1;
            if (isExhaustive(round, hits)
                    || (roundsWithoutKeys == MAX_ROUNDS_WITHOUT_KEYS
                            && !query.prefetch().isEmpty())) {
                break;
            }
        }
        if (hasRelativeScores() && hasNewHits) {
            // Each round scored its hits as if they were the best of all. One ranking makes the scores comparable.
            candidates.addAll(idsOf(best));
            QueryRequest all = withLimits(query.scoreThreshold(null), candidates.size());
            best = grouping.select(runRestricted(all, new IdRestriction(List.copyOf(candidates), false)));
        }
    }

    /** Returns the query with limits that could fill every group. It returns all candidates of its prefetches. */
    private QueryRequest round(int minLimit) {
        // A threshold on relative scores applies only to the final ranking.
        QueryRequest wide = widen(hasRelativeScores() ? query.scoreThreshold(null) : query, minLimit);
        long candidates =
                wide.prefetch().stream().mapToLong(QueryRequest::limit).sum();
        return wide.limit(
                candidates == 0
                        ? Math.min(wide.limit(), MAX_ROUND_HITS)
                        : Math.clamp(candidates, 1, MessageLimits.MAX_K));
    }

    private QueryRequest widen(QueryRequest request, int minLimit) {
        int limit = Math.clamp((long) request.limit() * grouping.size(), minLimit, MessageLimits.MAX_K);
        return request.limit(Math.max(request.limit(), limit))
                .prefetch(request.prefetch().stream()
                        .map(child -> widen(child, minLimit))
                        .toList());
    }

    private static QueryRequest withLimits(QueryRequest request, int limit) {
        return request.limit(limit)
                .exact(true)
                .prefetch(request.prefetch().stream()
                        .map(child -> withLimits(child, limit))
                        .toList());
    }

    /** Returns whether no limit can have kept a point from the hits. Rescoring drops points for other reasons too. */
    private static boolean isExhaustive(QueryRequest request, List<StageHit> hits) {
        return hits.isEmpty() || (request.prefetch().isEmpty() && hits.size() < request.limit());
    }

    /** Returns whether the score of a point can depend on the other candidates. */
    private boolean hasRelativeScores() {
        Query root = query.query();
        return root instanceof Query.Rrf || root instanceof Query.Dbsf || root instanceof Query.Formula;
    }

    /** Merges hits into the selection. If runs cannot be compared, earlier ones come first. */
    private void add(List<StageHit> hits) {
        best.addAll(hits);
        if (!hasRelativeScores() && !(query.query() instanceof Query.Sample)) {
            sort();
        }
        best = grouping.select(best);
    }

    private void sort() {
        best.sort(Ranking.of(Stage.Points.of(query), metric));
    }

    private Map<Object, Map<PointId, StageHit>> groups() {
        return grouping.group(best);
    }

    private boolean lacksKeys() {
        return groups().size() < grouping.limit();
    }

    private void keepCurrentKeys() {
        grouping = grouping.among(groups().keySet());
    }

    private List<Object> unfilledKeys() {
        return groups().entrySet().stream()
                .filter(group -> group.getValue().size() < grouping.size())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Set<PointId> idsOf(List<StageHit> hits) {
        return new HashSet<>(hits.stream().map(StageHit::id).toList());
    }

    private List<StageHit> runRestricted(QueryRequest request, IdRestriction restriction) {
        if (!hasShardKeys) {
            return run(request.where(restriction.toFilter()));
        }
        IdRestriction examples = resolved.restriction();
        return run(request, examples == null ? restriction : restriction.without(examples.storedIds()));
    }

    private List<StageHit> run(QueryRequest request) {
        return run(request, resolved.restriction());
    }

    private List<StageHit> run(QueryRequest request, @Nullable IdRestriction restriction) {
        RankedHits result = evaluator
                .evaluate(List.of(new RestrictedQuery(request, restriction)), path)
                .getFirst();
        hasShardKeys |= result.hits().stream().anyMatch(hit -> hit.keyedId() != null);
        metric = result.metric();
        return result.hits();
    }
}
