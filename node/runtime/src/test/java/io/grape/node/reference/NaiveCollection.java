package io.grape.node.reference;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.query.FacetCount;
import io.grape.model.query.FacetRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The expected contents of a collection. Every read is a scan. */
final class NaiveCollection {

    /** Integers, then UUIDs, both unsigned. */
    static final Comparator<PointId> ID_ORDER = Comparator.comparing(PointId::isUuid)
            .thenComparing((a, b) -> a.isUuid()
                    ? a.uuid().toString().compareTo(b.uuid().toString())
                    : Long.compareUnsigned(a.number(), b.number()));

    final Map<PointId, Stored> points = new TreeMap<>(ID_ORDER);
    final Map<String, VectorSpec> specs = new TreeMap<>();
    final Map<String, IndexType> indexes = new TreeMap<>();

    record Stored(PointId id, Object payload, Map<String, List<Map<Integer, Double>>> vectors) {

        Stored payload(Object changed) {
            return new Stored(id, changed, vectors);
        }

        Stored without(List<String> names) {
            var kept = new TreeMap<>(vectors);
            names.forEach(kept::remove);
            return new Stored(id, payload, kept);
        }
    }

    /** The effect of an update on one id, which does not depend on any other point. */
    final class Outcome {
        final PointId id;
        Stored point;
        ErrorCode error;
        int changed;
        int inserted;

        Outcome(PointId id, long version, List<Update> operations) {
            this.id = id;
            this.point = points.get(id);
            try {
                operations.forEach(operation -> apply(operation, version));
            } catch (GrapeException rejection) {
                error = rejection.code();
            }
        }

        private void apply(Update operation, long version) {
            switch (operation) {
                case Update.Keyed _, Update.KeyChange _ ->
                    throw new IllegalArgumentException("use one NaiveCollection per shard key");
                case Update.IfVersion guarded -> {
                    require(
                            !guarded.id().equals(id) || guarded.version() == (point == null ? 0 : version),
                            ErrorCode.VERSION_MISMATCH);
                    apply(guarded.update(), version);
                }
                case Update.Upsert upsert ->
                    forOwn(upsert.points(), given -> {
                        boolean isConditional = upsert.mode() == Update.Mode.INSERT_ONLY
                                || !upsert.condition().isAll();
                        int later =
                                upsert.points().stream().map(Point::id).toList().lastIndexOf(given.id());
                        if (isConditional && upsert.points().get(later) != given) {
                            return;
                        }
                        if (point == null
                                ? upsert.mode() != Update.Mode.UPDATE_ONLY
                                : upsert.mode() != Update.Mode.INSERT_ONLY && matches(point, upsert.condition())) {
                            inserted += point == null ? 1 : 0;
                            set(withVectors(new Stored(id, NaiveJson.of(given.payload()), Map.of()), given));
                        }
                    });
                case Update.UpdateVectors update ->
                    forOwn(update.points(), given -> {
                        require(point != null, ErrorCode.UNKNOWN_POINT);
                        if (matches(point, update.condition())) {
                            set(withVectors(point, given));
                        }
                    });
                case Update.Selecting selecting -> {
                    boolean selected = switch (selecting.selector()) {
                        case Selector.Ids listed -> listed.ids().contains(id);
                        case Selector.Where where -> point != null && matches(point, where.filter());
                    };
                    require(!selected || point != null || selecting instanceof Update.Delete, ErrorCode.UNKNOWN_POINT);
                    if (selected && point != null) {
                        set(change(point, selecting));
                    }
                }
            }
        }

        private void forOwn(List<Point> given, Consumer<Point> action) {
            given.stream().filter(candidate -> candidate.id().equals(id)).forEach(action);
        }

        private void set(Stored next) {
            point = next;
            changed++;
        }
    }

    List<Stored> select(Filter filter) {
        return points.values().stream().filter(point -> matches(point, filter)).toList();
    }

    List<FacetCount> facet(FacetRequest request) {
        IndexType type = indexes.get(request.key().toString());
        Map<Object, Long> counts = new TreeMap<>(
                type == IndexType.INTEGER ? Comparator.comparing(value -> NaiveFilter.exact((Number) value)) : null);
        for (Stored point : select(request.filter())) {
            NaiveJson.elementsAt(point.payload(), request.key())
                    .map(value -> facetValue(type, value))
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(value -> counts.merge(value, 1L, Long::sum));
        }
        return counts.entrySet().stream()
                .map(entry -> new FacetCount(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparingLong(count -> -count.count()))
                .limit(request.limit())
                .toList();
    }

    /** Returns the score of every point that a nearest search may return. */
    Map<PointId, Double> scores(String name, Vector vector, Filter filter) {
        VectorSpec spec = specs.get(name);
        var query = NaiveVectors.rows(vector);
        if (spec.idf()) {
            var all = select(Filter.hasVector(name)).stream()
                    .filter(point -> !point.vectors().get(name).getFirst().isEmpty())
                    .toList();
            query.getFirst().replaceAll((index, weight) -> {
                long n = all.stream()
                        .filter(point -> point.vectors().get(name).getFirst().containsKey(index))
                        .count();
                return weight * Math.log(1 + (all.size() - n + 0.5) / (n + 0.5));
            });
        }
        Map<PointId, Double> scores = new HashMap<>();
        for (Stored point : select(new Filter.And(List.of(Filter.hasVector(name), filter)))) {
            scores.put(
                    point.id(), NaiveVectors.score(spec, query, point.vectors().get(name)));
        }
        scores.values().removeIf(score -> score.isNaN());
        return scores;
    }

    private static Object facetValue(IndexType type, Object value) {
        return switch (value) {
            case String text
            when type == IndexType.KEYWORD || (type == IndexType.UUID && text.matches("[-0-9a-f]{36}")) -> text;
            case Long number when type == IndexType.INTEGER -> number;
            case Double number
            when type == IndexType.INTEGER && number % 1 == 0 && number >= -0x1p63 && number < 0x1p63 ->
                number.longValue();
            case Double number
            when type == IndexType.INTEGER && number >= 0x1p63 && number < 0x1p64 ->
                NaiveFilter.exact(number).toBigInteger();
            case Boolean flag when type == IndexType.BOOL -> flag;
            case null, default -> null;
        };
    }

    private boolean matches(Stored point, Filter filter) {
        return new NaiveFilter(indexes, point, point.payload(), "").test(filter);
    }

    private Stored withVectors(Stored point, Point given) {
        var vectors = new TreeMap<>(point.vectors());
        given.vectors().forEach((name, vector) -> vectors.put(name, NaiveVectors.stored(specs.get(name), vector)));
        return new Stored(point.id(), point.payload(), vectors);
    }

    private static Stored change(Stored point, Update.Selecting operation) {
        Object payload = point.payload();
        return switch (operation) {
            case Update.Delete _ -> null;
            case Update.DeleteVectors delete -> point.without(delete.names());
            case Update.ClearPayload _ -> point.payload(Map.of());
            case Update.OverwritePayload overwrite -> point.payload(NaiveJson.of(overwrite.payload()));
            case Update.SetPayload set ->
                point.payload(NaiveJson.edit(
                        payload,
                        set.key() == null ? List.of() : set.key().steps(),
                        false,
                        target -> NaiveJson.merge(target, NaiveJson.of(set.payload()))));
            case Update.Increment add ->
                point.payload(NaiveJson.edit(
                        payload, add.key().steps(), true, value -> NaiveJson.increment(value, add.delta())));
            case Update.Append append ->
                point.payload(NaiveJson.edit(
                        payload, append.key().steps(), true, value -> NaiveJson.append(value, append.values())));
            case Update.DeletePayload delete -> {
                for (PayloadPath path : delete.keys()) {
                    payload = NaiveJson.delete(payload, path.steps());
                }
                yield point.payload(payload);
            }
        };
    }

    private static void require(boolean condition, ErrorCode code) {
        if (!condition) {
            throw new GrapeException(code, "rejected by the model");
        }
    }

    CollectionSchema schema() {
        CollectionSchema schema = CollectionSchema.empty();
        for (var vector : specs.entrySet()) {
            schema = schema.withVector(vector.getKey(), vector.getValue());
        }
        for (var index : indexes.entrySet()) {
            schema = schema.withIndex(index.getKey(), index.getValue());
        }
        return schema;
    }
}
