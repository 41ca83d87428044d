package io.grape.client.internal.coordinator;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.model.Checks;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.LookupFrom;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorColumn;
import io.grape.model.stage.IdRestriction;
import io.grape.model.stage.StageHit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Replaces the point ids among the inputs of queries by the points' vectors, with one read per source. */
final class InputResolver {
    private static final int MAX_EXAMPLE_BYTES = 16 << 20;

    private final StageTransport transport;
    private final KeyResolver ownKeys;
    private final Map<String, StageTransport> collections = new HashMap<>();
    private final Map<Source, List<PointId>> wanted = new LinkedHashMap<>();
    private final Map<Source, Map<PointId, List<StageHit>>> found = new HashMap<>();

    /** With {@code isInherited}, the keys are those of the query, because {@code lookup_from} names none. */
    private record Source(
            StageTransport collection,
            String vector,
            @Nullable ShardKeySelector keys,
            boolean isInherited) {}

    /** The examples that a query must not return. It needs the stored id of one whose id may also exist under another key. */
    private record Excluded(Set<PointId> ids, Set<PointId> storedIds) {}

    private InputResolver(StageTransport transport, KeyResolver ownKeys) {
        this.transport = transport;
        this.ownKeys = ownKeys;
    }

    /** Returns queries without ids as inputs, which exclude the referenced points of this collection. */
    static List<RestrictedQuery> resolve(StageTransport transport, KeyResolver keys, List<QueryRequest> requests) {
        InputResolver resolver = new InputResolver(transport, keys);
        requests.forEach(request -> resolver.collect(request, request.shardKey()));
        resolver.wanted.forEach((source, ids) -> resolver.found.put(source, resolver.readExamples(source, ids)));
        return requests.stream().map(resolver::finish).toList();
    }

    private RestrictedQuery finish(QueryRequest request) {
        QueryRequest keyed = request.shardKey(ownKeys.resolve(request.shardKey()));
        if (wanted.isEmpty()) {
            return new RestrictedQuery(keyed, null);
        }
        Excluded excluded = new Excluded(new LinkedHashSet<>(), new LinkedHashSet<>());
        QueryRequest replaced = replace(keyed, request.shardKey(), excluded);
        return new RestrictedQuery(
                excluded.ids().isEmpty() ? replaced : replaced.where(Filter.not(Filter.hasId(excluded.ids()))),
                excluded.storedIds().isEmpty() ? null : new IdRestriction(List.copyOf(excluded.storedIds()), true));
    }

    private Map<PointId, List<StageHit>> readExamples(Source source, List<PointId> ids) {
        try {
            return retrieve(source, ids, VectorSelector.of(source.vector()));
        } catch (GrapeException failure) {
            if (failure.code() == ErrorCode.UNKNOWN_VECTOR) {
                // As in Qdrant, an unknown point is reported before an unknown vector.
                Map<PointId, List<StageHit>> existing = retrieve(source, ids, VectorSelector.NONE);
                ids.forEach(id -> requirePoint(existing, id));
            }
            throw failure;
        }
    }

    private Map<PointId, List<StageHit>> retrieve(Source source, List<PointId> ids, VectorSelector vectors) {
        var request = new RetrieveRequest(ids, PayloadSelector.NONE, vectors, keysOf(source));
        // If there are more points than ids, the first extra one shows an ambiguous id.
        Map<PointId, List<StageHit>> points = new StageRunner(source.collection())
                .retrieve(request, request.ids().size() + 1);
        points.forEach((id, sameId) -> {
            if (sameId.size() > 1) {
                throw KeyedId.ambiguous(id, "name one shard_key in the query or in lookup_from");
            }
        });
        return points;
    }

    /** Another collection may have only some of the query's keys, or no custom sharding. */
    private @Nullable ShardKeySelector keysOf(Source source) {
        if (source.collection().equals(transport)) {
            return ownKeys.resolve(source.keys());
        }
        if (source.isInherited() && !source.collection().hasShardKeys()) {
            return null;
        }
        return source.isInherited() && source.keys() instanceof ShardKeySelector.Keys named
                ? new ShardKeySelector.Keys(new KeyResolver(source.collection()).existing(named.keys()))
                : source.keys();
    }

    private static StageHit requirePoint(Map<PointId, List<StageHit>> points, PointId id) {
        List<StageHit> sameId = points.get(id);
        if (sameId == null) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_POINT,
                    ErrorDetails.of(ErrorReason.QUERY_INPUT, id.toString()),
                    "No point with id " + id + " found; check the id, or pass a vector instead");
        }
        return sameId.getFirst();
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
            return new Source(transport, request.using(), keys, true);
        }
        StageTransport collection = collections.computeIfAbsent(lookup.collection(), transport::to);
        String vector = Objects.requireNonNullElse(lookup.vector(), request.using());
        VectorColumn searched = transport.findVector(request.using());
        VectorColumn examples =
                searched == null || RecordedModel.of(searched.spec()).isEmpty() ? null : collection.findVector(vector);
        if (searched != null && examples != null) {
            RecordedModel.checkComparable(searched.spec(), examples.spec());
        }
        return new Source(
                collection, vector, lookup.shardKey() == null ? keys : lookup.shardKey(), lookup.shardKey() == null);
    }

    private QueryRequest replace(QueryRequest request, @Nullable ShardKeySelector keys, Excluded excluded) {
        Source source = sourceOf(request, keys);
        Query query = withoutSkippedExamples(request.query(), source)
                .mapInputs(input -> input instanceof PointId id ? vectorOf(source, id, excluded) : input);
        checkSize(query);
        return request.query(query)
                .prefetch(request.prefetch().stream()
                        .map(prefetch -> replace(prefetch, keys, excluded))
                        .toList());
    }

    private Query withoutSkippedExamples(Query query, Source source) {
        if (!(query instanceof Query.Recommend recommend) || !recommend.skipsMissing()) {
            return query;
        }
        Predicate<VectorInput> isUsed = input -> !(input instanceof PointId id) || storedVector(source, id) != null;
        return new Query.Recommend(
                recommend.positive().stream().filter(isUsed).toList(),
                recommend.negative().stream().filter(isUsed).toList(),
                recommend.strategy());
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

    private @Nullable Vector storedVector(Source source, PointId id) {
        return requirePoint(found.getOrDefault(source, Map.of()), id).vectors().get(source.vector());
    }

    private Vector vectorOf(Source source, PointId id, Excluded excluded) {
        StageHit point = requirePoint(found.getOrDefault(source, Map.of()), id);
        Vector vector = point.vectors().get(source.vector());
        if (vector == null) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_POINT,
                    ErrorDetails.of(ErrorReason.QUERY_INPUT, ""),
                    "point " + id + " has no vector " + Checks.quote(source.vector())
                            + "; choose another point or vector");
        }
        if (source.collection().equals(transport)) {
            if (source.isInherited()) {
                excluded.ids().add(id);
            } else {
                excluded.storedIds().add(point.id());
            }
        }
        return vector;
    }
}
