package io.grape.client.internal.coordinator;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import io.grape.model.stage.IdPosition;
import io.grape.model.stage.Ranking;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one read over the groups that it concerns. Every method blocks, and throws {@code GrapeException} rather
 * than return a partial result. An instance serves one call on one thread.
 */
public final class Coordinator {
    /** Every query of a matrix lists the whole sample, so this bounds the size of a request. */
    private static final int MATRIX_IDS_PER_REQUEST = 1 << 16;

    private final StageTransport transport;
    private final StageRunner runner;
    private final QueryEvaluator evaluator;
    private final KeyResolver keys;
    private final @Nullable ShardKeySelector defaultKeys;

    /**
     * A page of a scroll.
     *
     * @param hits its points
     * @param nextOffset the first id of the next page, or null
     */
    public record Page(List<StageHit> hits, @Nullable PointId nextOffset) {}

    /** Draws the seed of each random sample from {@code seeds}. Requests that name no keys read {@code defaultKeys}. */
    public Coordinator(StageTransport transport, LongSupplier seeds, @Nullable ShardKeySelector defaultKeys) {
        this.keys = new KeyResolver(transport);
        this.defaultKeys = defaultKeys;
        this.transport = transport;
        this.runner = new StageRunner(transport);
        this.evaluator = new QueryEvaluator(transport, runner, seeds);
    }

    /** Returns the only stage of a search for a given dense vector, or null for any other query. */
    public static @Nullable Stage onlyStage(QueryRequest given, @Nullable ShardKeySelector defaultKeys) {
        QueryRequest request = given.shardKey() == null ? given.shardKey(defaultKeys) : given;
        boolean isSearch = request.query() instanceof Query.Nearest nearest
                && nearest.vector() instanceof Vector.Dense
                && nearest.mmr() == null;
        return isSearch
                        && isResolved(request.shardKey())
                        && request.offset() < QueryEvaluator.DEEP_OFFSET
                        && request.prefetch().isEmpty()
                        && request.lookupFrom() == null
                ? Stage.Points.of(request.offset(0).limit(request.offset() + request.limit()))
                : null;
    }

    /** Returns the only stage of a retrieval, or null if it has no ids or more than a search can return. */
    public static @Nullable Stage onlyStage(RetrieveRequest given, @Nullable ShardKeySelector defaultKeys) {
        RetrieveRequest request = given.shardKey() == null ? given.shardKey(defaultKeys) : given;
        List<PointId> ids = request.ids();
        boolean isOnePage = !ids.isEmpty() && ids.size() <= MessageLimits.MAX_K;
        return isOnePage && isResolved(request.shardKey()) ? StageRunner.lookup(ids, request) : null;
    }

    /** Returns whether a read with these keys starts by asking their groups for points. */
    private static boolean isResolved(@Nullable ShardKeySelector keys) {
        return keys == null || (keys instanceof ShardKeySelector.Keys(List<ShardKey> named) && !named.isEmpty());
    }

    /** Returns the result of each query, in order. */
    public List<RankedHits> query(List<QueryRequest> requests) {
        return evaluator.evaluate(resolve(requests), null);
    }

    private List<RestrictedQuery> resolve(List<QueryRequest> requests) {
        return InputResolver.resolve(
                transport,
                keys,
                requests.stream()
                        .map(request -> request.shardKey(orDefault(request.shardKey())))
                        .toList());
    }

    private @Nullable ShardKeySelector keysOf(@Nullable ShardKeySelector requested) {
        return keys.resolve(orDefault(requested));
    }

    private @Nullable ShardKeySelector orDefault(@Nullable ShardKeySelector requested) {
        return requested != null ? requested : defaultKeys;
    }

    /** Returns all shard keys: numbers, then strings, each ascending. */
    public List<ShardKey> shardKeys() {
        return keys.list();
    }

    /** Returns whether a shard key exists. */
    public boolean hasShardKey(ShardKey key) {
        return keys.exists(key);
    }

    /** Returns the hits per key, ordered by each key's best hit. */
    public List<HitGroup> groups(GroupsRequest request) {
        RestrictedQuery query = resolve(List.of(request.query())).getFirst();
        Map<Object, Map<PointId, StageHit>> hitsByKey = new HitGrouper(evaluator, request, query).group();
        // A point with several keys was read once, but is returned once per key.
        Set<PointId> seen = new HashSet<>();
        for (Map<PointId, StageHit> hits : hitsByKey.values()) {
            runner.retain(hits.values().stream()
                    .filter(hit -> seen.contains(hit.id()))
                    .toList());
            seen.addAll(hits.keySet());
        }
        GroupsRequest.Lookup lookup = request.lookup();
        Map<Object, Hit> attached =
                lookup == null ? Map.of() : GroupLookup.find(transport.to(lookup.collection()), lookup, hitsByKey);
        List<HitGroup> groups = new ArrayList<>();
        hitsByKey.forEach((key, hits) -> groups.add(new HitGroup(
                key,
                hits.values().stream()
                        .map(hit -> hit.toHit(query.request().withVectors()))
                        .toList(),
                attached.get(key))));
        return groups;
    }

    /** Returns the points that exist, in request order. */
    public List<Hit> retrieve(RetrieveRequest request) {
        Map<PointId, List<StageHit>> found = runner.retrieve(request.shardKey(orDefault(request.shardKey())));
        List<Hit> hits = new ArrayList<>(found.size());
        for (PointId id : request.ids()) {
            found.getOrDefault(id, List.of()).forEach(hit -> hits.add(hit.toHit(request.withVectors())));
        }
        return Collections.unmodifiableList(hits);
    }

    /**
     * Returns a page. In id order it ends between two ids, because an offset names no shard key.
     *
     * @param maxPoints strict mode's limit for a page whose only id has more points than the request asks for
     */
    public Page scroll(ScrollRequest request, long maxPoints) {
        Stage.Points stage = scrollStage(request);
        List<StageHit> hits = runner.run(stage);
        if (hits.size() <= request.limit()) {
            return new Page(hits, null);
        }
        PointId last = hits.getLast().pointId();
        List<StageHit> earlier =
                hits.stream().takeWhile(hit -> !hit.pointId().equals(last)).toList();
        return earlier.isEmpty() ? pageOfOneId(stage.request(), last, maxPoints) : new Page(earlier, last);
    }

    private Page pageOfOneId(QueryRequest query, PointId id, long maxPoints) {
        int limit = Math.clamp(maxPoints, 1, Integer.MAX_VALUE - 1);
        List<StageHit> hits;
        try {
            hits = runner.run(Stage.Points.among(List.of(id), query.limit(limit + 1)));
        } catch (GrapeException failure) {
            throw failure.code() == ErrorCode.MESSAGE_TOO_LARGE ? needsKey(id, failure.getMessage()) : failure;
        }
        if (hits.size() > limit) {
            throw needsKey(id, "max_query_limit is " + limit);
        }
        QueryRequest idsOnly = query.withPayload(PayloadSelector.NONE).withVectors(VectorSelector.NONE);
        List<StageHit> next = runner.run(Stage.Points.of(idsOnly).page(IdPosition.after(id), 1));
        return new Page(hits, next.isEmpty() ? null : next.getFirst().pointId());
    }

    private static GrapeException needsKey(PointId id, @Nullable String reason) {
        return ModelException.badRequest("the points that share id " + id + " do not fit in one page (" + reason
                + "); scroll one shard key at a time, with shard_key");
    }

    /**
     * Returns a page in id order, followed by the first point of the next one. It may end within an id, and use several snapshots.
     *
     * @param from replaces the request's offset, unless it is null
     */
    public List<StageHit> scrollEveryPoint(ScrollRequest request, @Nullable IdPosition from) {
        Stage.Points stage = scrollStage(request);
        return runner.readPages(
                from == null ? stage : stage.page(from, stage.request().limit()));
    }

    private Stage.Points scrollStage(ScrollRequest request) {
        QueryRequest query = QueryRequest.of(Objects.requireNonNullElse(request.orderBy(), new Query.IdOrder()))
                .shardKey(keysOf(request.shardKey()))
                .filter(request.filter())
                .withPayload(request.withPayload())
                .withVectors(request.withVectors());
        int limit =
                request.orderBy() == null ? Math.clamp(request.limit() + 1L, 1, Integer.MAX_VALUE) : request.limit();
        return Stage.Points.of(query).page(request.offset() == null ? null : IdPosition.first(request.offset()), limit);
    }

    /** Returns the number of matching points. */
    public long count(Filter filter) {
        return sums(List.of(new Stage.Count(filter, keys.resolve(defaultKeys)))).getFirst();
    }

    /** Returns the number of points in the payload index on each field. */
    public List<Long> indexedPoints(List<PayloadPath> paths) {
        return sums(paths.stream().<Stage>map(Stage.IndexedPoints::new).toList());
    }

    private List<Long> sums(List<Stage> counts) {
        long[] sums = new long[counts.size()];
        for (int first = 0; first < sums.length; first += Stage.MAX_PER_REQUEST) {
            List<Stage> stages = counts.subList(first, Math.min(sums.length, first + Stage.MAX_PER_REQUEST));
            for (List<StageResult> results : transport.send(stages).values()) {
                for (int i = 0; i < stages.size(); i++) {
                    sums[first + i] += ((StageResult.Count) results.get(i)).points();
                }
            }
        }
        return Arrays.stream(sums).boxed().toList();
    }

    /**
     * Returns the most frequent values with their exact counts. A value can be frequent overall without being
     * frequent in any group, so all values are added up, one range of values at a time.
     */
    public List<FacetCount> facet(FacetRequest request) {
        FacetRequest resolved = request.shardKey(keysOf(request.shardKey()));
        List<FacetCount> best = new ArrayList<>();
        Object after = null;
        do {
            List<StageResult.Facet> pages = transport.send(new Stage.Facet(resolved, after), StageResult.Facet.class);
            NavigableMap<Object, Long> totals = new TreeMap<>(Ranking.FACET_VALUES);
            pages.forEach(
                    page -> page.counts().forEach(count -> totals.merge(count.value(), count.count(), Long::sum)));
            after = pages.stream()
                    .filter(StageResult.Facet::hasMore)
                    .map(page -> page.counts().getLast().value())
                    .min(Ranking.FACET_VALUES)
                    .orElse(null);
            Map<Object, Long> complete = after == null ? totals : totals.headMap(after, true);
            for (Map.Entry<Object, Long> total : complete.entrySet()) {
                best.add(new FacetCount(total.getKey(), total.getValue()));
            }
            best = Ranking.best(best, Ranking.FACET_COUNTS, FacetCount::value, request.limit());
        } while (after != null);
        return best;
    }

    /** Samples points and returns the nearest neighbours of each within the sample. */
    public DistanceMatrix matrix(MatrixRequest request) {
        QueryRequest sampling = QueryRequest.sample()
                .shardKey(request.shardKey())
                .filter(request.filter().and(Filter.hasVector(request.using())))
                .limit(request.sample())
                .withPayload(PayloadSelector.NONE)
                .withVectors(VectorSelector.of(request.using()));
        // The result has no shard keys, so it could not tell two points with one id apart.
        List<StageHit> sample = Ranking.best(
                query(List.of(sampling)).getFirst().hits(),
                Comparator.comparing(StageHit::pointId),
                StageHit::pointId,
                request.sample());
        if (sample.size() < 2) {
            return new DistanceMatrix(List.of(), List.of());
        }
        List<PointId> ids = sample.stream().map(StageHit::pointId).toList();
        StageHit first = sample.getFirst();
        if (!(first.vectors().get(request.using()) instanceof Vector.Dense(float[] shape))) {
            return new DistanceMatrix(ids, searchWithin(sample, request));
        }
        runner.retainPairs((long) ids.size() * Math.min(request.limit(), ids.size() - 1));
        // A search reports the metric at the consistency of this call, whereas the catalog needs a quorum.
        Metric metric = runner.run(
                        List.of(neighboursOf(first, List.of(sample.getLast().id()), request)))
                .getFirst()
                .metric();
        List<float[]> vectors = sample.stream()
                .map(hit -> denseValues(hit, request.using(), shape.length))
                .toList();
        return new DistanceMatrix(
                ids, new DenseNeighbours(metric, request.limit()).find(ids, vectors, transport::checkDeadline));
    }

    private static float[] denseValues(StageHit hit, String vector, int dimension) {
        if (hit.vectors().get(vector) instanceof Vector.Dense(float[] values) && values.length == dimension) {
            return values;
        }
        throw StageRunner.redefined(vector);
    }

    /** Only the groups can weight sparse vectors by IDF, and they compare multi-vectors faster. */
    private List<DistanceMatrix.Pair> searchWithin(List<StageHit> sample, MatrixRequest request) {
        List<PointId> storedIds = sample.stream().map(StageHit::id).toList();
        List<DistanceMatrix.Pair> pairs = new ArrayList<>();
        int step = Math.max(1, MATRIX_IDS_PER_REQUEST / sample.size());
        for (int first = 0; first < sample.size(); first += step) {
            List<StageRunner.Merged> rows =
                    runner.run(sample.subList(first, Math.min(sample.size(), first + step)).stream()
                            .map(point -> neighboursOf(point, storedIds, request))
                            .toList());
            for (int row = 0; row < rows.size(); row++) {
                PointId id = sample.get(first + row).pointId();
                rows.get(row).hits().forEach(hit -> pairs.add(new DistanceMatrix.Pair(id, hit.pointId(), hit.score())));
            }
        }
        return pairs;
    }

    private Stage.Points neighboursOf(StageHit point, List<PointId> sample, MatrixRequest request) {
        QueryRequest query = QueryRequest.nearest(
                        Objects.requireNonNull(point.vectors().get(request.using())))
                .using(request.using())
                .shardKey(keysOf(request.shardKey()))
                .limit(Math.min(request.limit(), sample.size()))
                .withPayload(PayloadSelector.NONE);
        return Stage.Points.among(
                sample.stream().filter(id -> !id.equals(point.id())).toList(), query);
    }
}
