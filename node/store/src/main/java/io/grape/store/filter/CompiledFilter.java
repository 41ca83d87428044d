package io.grape.store.filter;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.VectorColumn;
import io.grape.store.text.TextAnalyzer;
import io.grape.vectors.query.StoreView;
import io.grape.vectors.query.WorkMeter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A filter that is bound to a schema and tests single points. This class defines the meaning of every condition. The
 * result depends only on the filter, the schema and the point. Not thread-safe.
 */
public final class CompiledFilter {
    /** Cost of one condition, in the units of a work meter. */
    private static final int CONDITION_COST = 256;

    /** Cost of comparing one stored value. */
    private static final int VALUE_COST = 32;
    /** Cost of analyzing one character of stored text. */
    private static final int ANALYSIS_COST = 256;

    private final CollectionSchema schema;
    private final PayloadReader payloads = new PayloadReader();
    private final Map<TextAnalysis, TextAnalyzer> analyzers;
    private final Predicate<Subject> root;
    /** The meter of the running test. */
    private WorkMeter meter = WorkMeter.UNLIMITED;

    /** A point or a nested object. The payload is loaded when a condition first needs it. */
    private static final class Subject {
        final Supplier<PointId> id;
        final IntPredicate hasColumn;
        private final Supplier<? extends JsonNode> loader;
        private @Nullable JsonNode payload;

        Subject(Supplier<PointId> id, Supplier<? extends JsonNode> loader, IntPredicate hasColumn) {
            this.id = id;
            this.loader = loader;
            this.hasColumn = hasColumn;
        }

        JsonNode payload() {
            if (payload == null) {
                payload = loader.get();
            }
            return payload;
        }
    }

    private CompiledFilter(Filter filter, CollectionSchema schema, Map<TextAnalysis, TextAnalyzer> analyzers) {
        this.analyzers = analyzers;
        this.schema = schema;
        this.root = condition(filter, PathScope.ROOT);
    }

    /** Compiles a filter. Every filter is valid for every schema. */
    public static CompiledFilter compile(Filter filter, CollectionSchema schema) {
        return compiler(schema).apply(filter);
    }

    /** Returns a compiler for filters that one thread uses together. They share text analyzers, whose buffers can be large. */
    public static Function<Filter, CompiledFilter> compiler(CollectionSchema schema) {
        Map<TextAnalysis, TextAnalyzer> analyzers = new HashMap<>();
        return filter -> new CompiledFilter(filter, schema, analyzers);
    }

    /** Returns whether a live row matches. */
    public boolean test(StoreView view, int row) {
        return test(view, row, WorkMeter.UNLIMITED);
    }

    /** Returns whether a live row matches, and charges the meter. */
    public boolean test(StoreView view, int row, WorkMeter meter) {
        this.meter = meter;
        return root.test(new Subject(
                () -> new PointId(view.idHigh(row), view.idLow(row)),
                () -> payloads.read(view, row, meter),
                column -> view.hasVector(row, column)));
    }

    /**
     * Returns whether a point with the given values matches, and charges the meter.
     *
     * @param payload called at most once
     * @param hasColumn tells whether the point has a vector in the column with a given id
     */
    public boolean test(
            long idHigh, long idLow, Supplier<? extends JsonNode> payload, IntPredicate hasColumn, WorkMeter meter) {
        this.meter = meter;
        return root.test(new Subject(() -> new PointId(idHigh, idLow), payload, hasColumn));
    }

    private Predicate<Subject> condition(Filter filter, PathScope scope) {
        Predicate<Subject> test = unmeteredCondition(filter, scope);
        return point -> {
            meter.charge(CONDITION_COST);
            return test.test(point);
        };
    }

    private Predicate<Subject> unmeteredCondition(Filter filter, PathScope scope) {
        return switch (filter) {
            case Filter.And and -> atLeast(and.filters().size(), and.filters(), scope);
            case Filter.Or or -> atLeast(1, or.filters(), scope);
            case Filter.AtLeast some -> atLeast(some.count(), some.filters(), scope);
            case Filter.Not not -> condition(not.filter(), scope).negate();
            case Filter.HasId hasId -> {
                Set<PointId> ids = new HashSet<>(hasId.ids());
                yield point -> scope.isRoot() && ids.contains(point.id.get());
            }
            case Filter.HasVector hasVector -> {
                VectorColumn column = schema.findColumn(hasVector.name());
                yield point -> scope.isRoot() && column != null && point.hasColumn.test(column.id());
            }
            case Filter.Slice slice ->
                point -> scope.isRoot() && Long.remainderUnsigned(hash(point.id.get()), slice.total()) == slice.index();
            case Filter.OnField field -> {
                if (scope.isRoot()) {
                    payloads.require(field.path());
                }
                Predicate<List<JsonNode>> test = fieldCondition(field, scope);
                yield point -> test.test(charge(field.path().values(point.payload()), 1));
            }
        };
    }

    /** Charges for examining the values, and returns them. */
    private List<JsonNode> charge(List<JsonNode> values, long costPerCharacter) {
        long cost = 0;
        for (JsonNode value : FieldValues.flatten(values)) {
            cost += VALUE_COST
                    + (value.isString() ? costPerCharacter * value.stringValue().length() : 0);
        }
        meter.charge(cost);
        return values;
    }

    private Predicate<Subject> atLeast(int count, List<Filter> filters, PathScope scope) {
        List<Predicate<Subject>> tests =
                filters.stream().map(filter -> condition(filter, scope)).toList();
        return point -> {
            int missing = count;
            for (int i = 0; missing > 0 && missing <= tests.size() - i; i++) {
                missing -= tests.get(i).test(point) ? 1 : 0;
            }
            return missing == 0;
        };
    }

    private Predicate<List<JsonNode>> fieldCondition(Filter.OnField field, PathScope scope) {
        return switch (field) {
            case Filter.Match match -> anyElement(isOneOf(List.of(match.value())));
            case Filter.MatchAny any -> anyElement(isOneOf(any.values()));
            case Filter.MatchExcept except ->
                anyElement(isOneOf(except.values()).or(JsonNode::isNull).negate());
            case Filter.MatchPrefix prefix -> anyString(stored -> stored.startsWith(prefix.prefix()));
            case Filter.MatchText text -> text(text, scope);
            case Filter.Range range ->
                anyElement(value -> value.isNumber()
                        && within(range.bounds(), bound -> Double.compare(FieldValues.toDouble(value), bound + 0.0)));
            case Filter.DatetimeRange range ->
                anyElement(value -> {
                    Long micros = FieldValues.toMicros(value);
                    return micros != null
                            && within(range.bounds(), bound -> Long.compare(micros, Datetimes.toMicros(bound)));
                });
            case Filter.ValuesCount count -> {
                LongPredicate accepts = actual -> within(count.bounds(), bound -> Long.compare(actual, bound));
                yield values -> values.isEmpty()
                        ? accepts.test(0)
                        : FieldValues.any(values, value -> accepts.test(FieldValues.count(value)));
            }
            case Filter.IsEmpty _ -> FieldValues::isEmpty;
            case Filter.IsNull isNull ->
                values -> FieldValues.any(isNull.inArrays() ? FieldValues.flatten(values) : values, JsonNode::isNull);
            case Filter.GeoRadius _, Filter.GeoBox _, Filter.GeoPolygon _ -> {
                GeoShape shape = GeoShape.of(field);
                yield anyElement(value -> {
                    GeoPoint point = GeoPoint.from(value);
                    return point != null && shape.contains(point);
                });
            }
            case Filter.Nested nested -> nested(nested, scope);
        };
    }

    private Predicate<List<JsonNode>> text(Filter.MatchText text, PathScope scope) {
        PayloadPath path = scope.resolve(text.path());
        PayloadIndex index = path == null ? null : schema.indexes().get(path);
        if (index == null || index.type() != IndexType.TEXT) {
            return anyString(TextConditions.substring(text));
        }
        Predicate<List<JsonNode>> test =
                TextConditions.tokens(text, analyzers.computeIfAbsent(index.analysis(), TextAnalyzer::new));
        return values -> test.test(charge(values, ANALYSIS_COST));
    }

    private Predicate<List<JsonNode>> nested(Filter.Nested nested, PathScope scope) {
        Predicate<Subject> inner = condition(nested.filter(), scope.enter(nested.path()));
        // Conditions on the id and the vectors are false in this scope, so they never read these placeholders.
        Predicate<JsonNode> matches = element ->
                element.isObject() && inner.test(new Subject(() -> PointId.of(0), () -> element, _ -> false));
        Predicate<JsonNode> test = nested.path().steps().getLast() instanceof PayloadPath.Each
                ? matches
                : value -> value.isArray() && value.valueStream().anyMatch(matches);
        return values -> FieldValues.any(values, test);
    }

    private static Predicate<List<JsonNode>> anyElement(Predicate<JsonNode> test) {
        return values -> FieldValues.any(FieldValues.flatten(values), test);
    }

    private static Predicate<List<JsonNode>> anyString(Predicate<String> test) {
        return anyElement(value -> value.isString() && test.test(value.stringValue()));
    }

    private static Predicate<JsonNode> isOneOf(List<Object> operands) {
        Set<Object> set = new HashSet<>(operands);
        return value -> (value.isString() && set.contains(value.stringValue()))
                || (value.isBoolean() && set.contains(value.booleanValue()))
                || (FieldValues.isLong(value) && set.contains(value.longValue()));
    }

    private static <T> boolean within(Bounds<T> bounds, ToIntFunction<T> compareTo) {
        return (bounds.gt() == null || compareTo.applyAsInt(bounds.gt()) > 0)
                && (bounds.gte() == null || compareTo.applyAsInt(bounds.gte()) >= 0)
                && (bounds.lt() == null || compareTo.applyAsInt(bounds.lt()) < 0)
                && (bounds.lte() == null || compareTo.applyAsInt(bounds.lte()) <= 0);
    }

    private static long hash(PointId id) {
        return id.isUuid()
                ? SipHash.hash(0, 0, Long.reverseBytes(id.uuid().getMostSignificantBits()), Long.reverseBytes(id.low()))
                : SipHash.hash(0, 0, id.number());
    }
}
