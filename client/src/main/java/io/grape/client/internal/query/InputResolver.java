package io.grape.client.internal.query;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.Hit;
import io.grape.model.query.LookupFrom;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.stage.StageHit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Replaces the point ids among the inputs of queries by the points' vectors, with one read per source. */
final class InputResolver {
    private static final int MAX_EXAMPLE_BYTES = 16 << 20;

    private final StageTransport transport;
    private final Map<String, StageTransport> collections = new HashMap<>();
    private final Map<Source, List<PointId>> wanted = new LinkedHashMap<>();
    private final Map<Source, Map<PointId, Hit>> found = new HashMap<>();

    private record Source(
            StageTransport collection,
            String vector,
            @Nullable ShardKeySelector keys) {}

    private InputResolver(StageTransport transport) {
        this.transport = transport;
    }

    /** Returns requests without ids as inputs, whose filters exclude the referenced points of this collection. */
    static List<QueryRequest> resolve(StageTransport transport, List<QueryRequest> requests) {
        InputResolver resolver = new InputResolver(transport);
        requests.forEach(request -> resolver.collect(request, request.shardKey()));
        if (resolver.wanted.isEmpty()) {
            return requests;
        }
        resolver.wanted.forEach((source, ids) -> resolver.found.put(source, readExamples(source, ids)));
        List<QueryRequest> resolved = new ArrayList<>();
        for (QueryRequest request : requests) {
            Set<PointId> excluded = new LinkedHashSet<>();
            QueryRequest replaced = resolver.replace(request, request.shardKey(), excluded);
            resolved.add(excluded.isEmpty() ? replaced : replaced.where(Filter.not(Filter.hasId(excluded))));
        }
        return resolved;
    }

    private static Map<PointId, Hit> readExamples(Source source, List<PointId> ids) {
        try {
            return retrieve(source, ids, VectorSelector.of(source.vector()));
        } catch (GrapeException failure) {
            if (failure.code() == ErrorCode.UNKNOWN_VECTOR) {
                // As in Qdrant, an unknown point is reported before an unknown vector.
                Map<PointId, Hit> existing = retrieve(source, ids, VectorSelector.NONE);
                ids.forEach(id -> requirePoint(existing, id));
            }
            throw failure;
        }
    }

    private static Map<PointId, Hit> retrieve(Source source, List<PointId> ids, VectorSelector vectors) {
        return new StageRunner(source.collection())
                .retrieve(new RetrieveRequest(ids, PayloadSelector.NONE, vectors, source.keys()));
    }

    private static Hit requirePoint(Map<PointId, Hit> points, PointId id) {
        Hit point = points.get(id);
        if (point == null) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_POINT,
                    "No point with id " + id + " found; check the id, or pass a vector instead");
        }
        return point;
    }

    private void collect(QueryRequest request, @Nullable ShardKeySelector keys) {
        Source source = sourceOf(request, keys);
        for (VectorInput input : request.query().inputs()) {
            if (input instanceof PointId id) {
                wanted.computeIfAbsent(source, key -> new ArrayList<>()).add(id);
            }
        }
        request.prefetch().forEach(prefetch -> collect(prefetch, keys));
    }

    /** Unless told otherwise, a query under some keys must not take another key's point for its example. */
    private Source sourceOf(QueryRequest request, @Nullable ShardKeySelector keys) {
        LookupFrom lookup = request.lookupFrom();
        if (lookup == null) {
            return new Source(transport, request.using(), keys);
        }
        StageTransport collection = collections.computeIfAbsent(lookup.collection(), transport::to);
        return new Source(
                collection,
                Objects.requireNonNullElse(lookup.vector(), request.using()),
                lookup.shardKey() == null && collection.equals(transport) ? keys : lookup.shardKey());
    }

    private QueryRequest replace(QueryRequest request, @Nullable ShardKeySelector keys, Set<PointId> excluded) {
        UnaryOperator<VectorInput> vectors =
                input -> input instanceof PointId id ? vectorOf(sourceOf(request, keys), id, keys, excluded) : input;
        UnaryOperator<Query.Pair> pairs =
                pair -> new Query.Pair(vectors.apply(pair.positive()), vectors.apply(pair.negative()));
        UnaryOperator<Query.ScoredExample> examples =
                item -> new Query.ScoredExample(vectors.apply(item.example()), item.score());
        Query query = switch (request.query()) {
            case Query.Nearest nearest -> new Query.Nearest(vectors.apply(nearest.vector()), nearest.mmr());
            case Query.Recommend recommend ->
                new Query.Recommend(
                        map(recommend.positive(), vectors), map(recommend.negative(), vectors), recommend.strategy());
            case Query.Discover discover ->
                new Query.Discover(vectors.apply(discover.target()), map(discover.context(), pairs));
            case Query.Context context -> new Query.Context(map(context.pairs(), pairs));
            case Query.RelevanceFeedback given ->
                new Query.RelevanceFeedback(
                        vectors.apply(given.target()),
                        map(given.feedback(), examples),
                        given.a(),
                        given.b(),
                        given.c());
            default -> request.query();
        };
        checkSize(query);
        return request.query(query).prefetch(map(request.prefetch(), prefetch -> replace(prefetch, keys, excluded)));
    }

    /** A short list of ids can stand for more vectors than the heap could encode. */
    private static void checkSize(Query query) {
        long bytes = query.inputs().stream()
                .mapToLong(input -> StageHit.sizeBytes((Vector) input))
                .sum();
        if (bytes > MAX_EXAMPLE_BYTES) {
            throw new GrapeException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the examples of a query have " + bytes + " bytes of vectors, but the maximum is "
                            + MAX_EXAMPLE_BYTES + "; use fewer examples");
        }
    }

    private Vector vectorOf(Source source, PointId id, @Nullable ShardKeySelector keys, Set<PointId> excluded) {
        Hit point = requirePoint(found.getOrDefault(source, Map.of()), id);
        Vector vector = point.vectors().get(source.vector());
        if (vector == null) {
            throw ModelException.badRequest("point " + id + " has no vector " + Checks.quote(source.vector())
                    + "; choose another point or vector");
        }
        boolean isUnderOtherKey =
                keys instanceof ShardKeySelector.Keys named && !named.keys().contains(point.shardKey());
        if (source.collection().equals(transport) && !isUnderOtherKey) {
            excluded.add(id);
        }
        return vector;
    }

    private static <T> List<T> map(List<T> values, UnaryOperator<T> function) {
        return values.stream().map(function).toList();
    }
}
