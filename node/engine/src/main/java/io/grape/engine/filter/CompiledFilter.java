package io.grape.engine.filter;

import io.grape.codecs.FeatureVersion;
import io.grape.engine.legacy.Version4Filters;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Scalars;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.filter.GeoCost;
import io.grape.model.rules.FilterRules;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.time.Instant;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A filter that is bound to a schema and tests single points. This class defines the meaning of every condition. The
 * result depends only on the filter, the schema, the feature version and the point. {@link ValueSearch} meters the work, and {@link Disjunctions}
 * makes long lists of alternatives cheap. Not thread-safe.
 *
 * <p>Committed updates contain filters, so a condition may change its meaning only with a new feature version. Reads
 * follow the active version too, so that they select the same points as writes, on every replica.
 */
public final class CompiledFilter {

    /** Cost of analyzing one character of stored text. */
    private static final int ANALYSIS_COST = 256;

    private final CollectionSchema schema;
    private final int featureVersion;
    private final PayloadReader payloads = new PayloadReader();
    private final Map<TextAnalysis, TextAnalyzer> analyzers;
    private final ValueSearch search = new ValueSearch();
    private final Disjunctions disjunctions;
    private final Predicate<Subject> root;

    private CompiledFilter(
            Filter filter, CollectionSchema schema, int featureVersion, Map<TextAnalysis, TextAnalyzer> analyzers) {
        this.featureVersion = featureVersion;
        this.analyzers = analyzers;
        this.schema = schema;
        this.disjunctions = new Disjunctions(schema, payloads, search, this::condition);
        this.root = condition(filter, PathScope.ROOT, 0);
    }

    /** Compiles a filter with its latest meaning. It fails only if a text condition has too many tokens. */
    public static CompiledFilter compile(Filter filter, CollectionSchema schema) {
        return compiler(schema, FeatureVersion.LATEST).apply(filter);
    }

    /** Like {@link #compile}, for a filter that no node has checked. It must not test for a vector that does not exist. */
    public static CompiledFilter compileForCopy(Filter filter, CollectionSchema schema) {
        FilterRules.check(filter);
        requireVectors(filter, schema);
        return compile(filter, schema);
    }

    private static void requireVectors(Filter filter, CollectionSchema schema) {
        if (filter instanceof Filter.HasVector has) {
            var _ = schema.column(has.name());
        }
        filter.children().forEach(child -> requireVectors(child, schema));
    }

    /** Returns a compiler for filters that one thread uses together. They share text analyzers, whose buffers can be large. */
    public static Function<Filter, CompiledFilter> compiler(CollectionSchema schema, int featureVersion) {
        Map<TextAnalysis, TextAnalyzer> analyzers = new HashMap<>();
        return filter -> new CompiledFilter(filter, schema, featureVersion, analyzers);
    }

    /** Returns the type of the index that makes a condition disregard values of other types than its operands, or null. */
    public static @Nullable IndexType limitingIndex(
            Filter.MatchExcept condition, CollectionSchema schema, int featureVersion) {
        PayloadIndex index = schema.indexes().get(condition.path());
        if (index == null || condition.values().isEmpty() || Version4Filters.exceptIgnoresIndex(featureVersion)) {
            return null;
        }
        boolean fits = condition.values().getFirst() instanceof String
                ? index.type() == IndexType.KEYWORD || index.type() == IndexType.UUID
                : index.type() == IndexType.INTEGER;
        return fits ? index.type() : null;
    }

    /** Returns the reader of the members that this filter tests. A caller that needs others too may require them. */
    public PayloadReader payloads() {
        return payloads;
    }

    /** Returns whether a live row matches, and charges the meter. */
    public boolean test(StoreView view, int row, WorkMeter meter) {
        return test(
                () -> pointId(view, row),
                () -> payloads.read(view, row, meter),
                column -> view.hasVector(row, column),
                new SortedArrays(),
                meter);
    }

    /**
     * Returns whether a point with the given values matches, and charges the meter.
     *
     * @param payload called at most once
     * @param hasColumn tells whether the point has a vector in the column with a given id
     * @param arrays may be shared with other filters that test the same payload
     */
    public boolean test(
            Supplier<PointId> id,
            Supplier<? extends JsonNode> payload,
            IntPredicate hasColumn,
            SortedArrays arrays,
            WorkMeter meter) {
        search.begin(arrays, meter);
        try {
            return root.test(new Subject(id, payload, hasColumn));
        } finally {
            search.end();
        }
    }

    private PointId pointId(StoreView view, int row) {
        return schema.sharding() == Sharding.BY_KEY
                ? KeyedRows.pointId(view, row, new Row())
                : new PointId(view.idHigh(row), view.idLow(row));
    }

    /** @param factored the number of equalities that {@link Disjunctions} has factored out of the enclosing conditions */
    private Predicate<Subject> condition(Filter filter, PathScope scope, int factored) {
        Predicate<Subject> test = unmeteredCondition(filter, scope, factored);
        return point -> {
            search.chargeConditions(1);
            return test.test(point);
        };
    }

    private Predicate<Subject> unmeteredCondition(Filter filter, PathScope scope, int factored) {
        return switch (filter) {
            case Filter.And and -> {
                List<Filter> terms = Alternatives.shortenConjunction(and.filters());
                yield atLeast(terms.size(), terms, scope, factored);
            }
            case Filter.Or or -> disjunctions.anyOf(or.filters(), scope, factored);
            case Filter.AtLeast some when some.count() == 1 -> disjunctions.anyOf(some.filters(), scope, factored);
            case Filter.AtLeast some -> atLeast(some.count(), some.filters(), scope, factored);
            case Filter.Not not -> condition(not.filter(), scope, factored).negate();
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
            case Filter.OnField given -> {
                Filter.OnField field = scope.isRoot() ? perDocument(given) : given;
                if (scope.isRoot()) {
                    payloads.require(field.path());
                }
                Predicate<List<JsonNode>> test = fieldCondition(field, scope, factored);
                yield point -> {
                    List<JsonNode> values = field.path().values(point.payload());
                    search.chargeValues(values.size());
                    return test.test(values);
                };
            }
        };
    }

    /** Rewrites the conditions that a nested index applies to each object of its array. */
    private Filter.OnField perDocument(Filter.OnField condition) {
        PayloadIndex index = schema.indexes().get(condition.path());
        if (index == null || index.nested() == null) {
            return condition;
        }
        PayloadPath objects = condition.path().first(index.documentDepth());
        PayloadPath inner = condition.path().after(index.documentDepth());
        return switch (condition) {
            case Filter.IsEmpty _ -> new Filter.Nested(objects, new Filter.IsEmpty(inner));
            case Filter.MatchText text ->
                new Filter.Nested(objects, new Filter.MatchText(inner, text.text(), text.mode()));
            default -> condition;
        };
    }

    private Predicate<Subject> atLeast(int count, List<Filter> filters, PathScope scope, int factored) {
        List<Predicate<Subject>> tests = filters.stream()
                .map(filter -> condition(filter, scope, factored))
                .toList();
        return point -> {
            int missing = count;
            for (int i = 0; missing > 0 && missing <= tests.size() - i; i++) {
                missing -= tests.get(i).test(point) ? 1 : 0;
            }
            return missing == 0;
        };
    }

    private Predicate<List<JsonNode>> fieldCondition(Filter.OnField field, PathScope scope, int factored) {
        ValueKeys rules = ValueKeys.of(schema, scope.resolve(field.path()));
        return switch (field) {
            case Filter.Match match -> equalsAny(List.of(match.value()), rules);
            case Filter.MatchAny any -> equalsAny(any.values(), rules);
            case Filter.MatchExcept except -> {
                IndexType type = scope.isRoot() ? limitingIndex(except, schema, featureVersion) : null;
                Predicate<JsonNode> counts = switch (type) {
                    case null -> value -> !value.isNull();
                    case INTEGER -> value -> Scalars.key(value) instanceof Number;
                    default -> JsonNode::isString;
                };
                yield anyElement(counts.and(isOneOf(except.values(), rules).negate()));
            }
            case Filter.MatchPrefix prefix -> anyString(stored -> stored.startsWith(prefix.prefix()));
            case Filter.MatchSubstring match -> anyString(TextConditions.substring(match.substring()));
            case Filter.MatchText text -> text(text, scope);
            case Filter.Range range -> range(range.bounds().map(Scalars::canonical), rules);
            case Filter.DatetimeRange range -> datetimeRange(range.bounds(), scope, rules);
            case Filter.ValuesCount count -> {
                LongPredicate accepts = actual -> count.bounds().contains(actual, Long::compare);
                yield values -> values.isEmpty()
                        ? accepts.test(0)
                        : FieldValues.any(values, value -> accepts.test(FieldValues.count(value)));
            }
            case Filter.IsEmpty _ -> FieldValues::isEmpty;
            case Filter.IsNull isNull ->
                Version4Filters.searchesArrays(isNull, featureVersion)
                        ? anyElement(JsonNode::isNull)
                        : values -> FieldValues.any(values, JsonNode::isNull);
            case Filter.GeoRadius _, Filter.GeoBox _, Filter.GeoPolygon _ -> {
                GeoShape shape = GeoShape.of(field);
                int tests = GeoCost.testsPerLocation(field);
                yield anyElement(value -> {
                    search.chargeValues(tests);
                    GeoPoint point = GeoPoint.from(value);
                    return point != null && shape.contains(point);
                });
            }
            case Filter.Nested nested -> nested(nested, scope, factored);
        };
    }

    private Predicate<List<JsonNode>> text(Filter.MatchText text, PathScope scope) {
        PayloadPath path = scope.resolve(text.path());
        PayloadIndex index = path == null ? null : schema.indexes().get(path);
        if (index == null || index.type() != IndexType.TEXT) {
            if (Version4Filters.matchesSubstrings(featureVersion)) {
                return anyString(TextConditions.anySubstring(Version4Filters.substrings(text)));
            }
            Predicate<String> test = TextConditions.words(text, search::charge);
            return values ->
                    search.scan(values, ANALYSIS_COST, value -> value.isString() && test.test(value.stringValue()));
        }
        TextAnalyzer analyzer = analyzers.computeIfAbsent(index.analysis(), TextAnalyzer::new);
        Supplier<Predicate<String>> tests = TextConditions.tokens(text, analyzer, search::charge);
        return values -> {
            Predicate<String> test = tests.get();
            return search.scan(values, ANALYSIS_COST, value -> value.isString() && test.test(value.stringValue()));
        };
    }

    private Predicate<List<JsonNode>> equalsAny(List<Object> operands, ValueKeys rules) {
        Predicate<JsonNode> test = isOneOf(operands, rules);
        return values -> search.hasOperand(values, operands, rules, test);
    }

    private Predicate<List<JsonNode>> range(Bounds<Number> bounds, ValueKeys rules) {
        Predicate<JsonNode> test = value ->
                value.isNumber() && bounds.contains(Scalars.canonical(value.numberValue()), Scalars::compareNumbers);
        return values -> search.hasNumber(values, bounds, rules, test);
    }

    private Predicate<List<JsonNode>> datetimeRange(Bounds<Instant> bounds, PathScope scope, ValueKeys rules) {
        long minMicros = Math.max(
                bounds.gt() == null ? Long.MIN_VALUE : Datetimes.toMicros(bounds.gt()) + 1,
                bounds.gte() == null ? Long.MIN_VALUE : Datetimes.toMicros(bounds.gte()));
        long maxMicros = Math.min(
                bounds.lt() == null ? Long.MAX_VALUE : Datetimes.toMicros(bounds.lt()) - 1,
                bounds.lte() == null ? Long.MAX_VALUE : Datetimes.toMicros(bounds.lte()));
        Predicate<JsonNode> test = value -> {
            Long micros = ValueKeys.micros(value);
            return micros != null && micros >= minMicros && micros <= maxMicros;
        };
        // Keeping the sorted datetimes of every nested object would take several times the payload's heap.
        return scope.isRoot()
                ? values -> search.hasDatetime(values, minMicros, maxMicros, rules, test)
                : anyElement(test);
    }

    private Predicate<List<JsonNode>> nested(Filter.Nested nested, PathScope scope, int factored) {
        Predicate<Subject> inner = condition(nested.filter(), scope.enter(nested.path()), factored);
        // Conditions on the id and the vectors are false in this scope, so they never read these placeholders.
        Predicate<JsonNode> matches = element ->
                element.isObject() && inner.test(new Subject(() -> PointId.of(0), () -> element, _ -> false));
        Predicate<JsonNode> test = nested.path().steps().getLast() instanceof PayloadPath.Each
                ? matches
                : value -> value.isArray() && search.scan(List.of(value), 0, matches);
        return values -> FieldValues.any(values, test);
    }

    private Predicate<List<JsonNode>> anyElement(Predicate<JsonNode> test) {
        return values -> search.scan(values, 1, test);
    }

    private Predicate<List<JsonNode>> anyString(Predicate<String> test) {
        return anyElement(value -> value.isString() && test.test(value.stringValue()));
    }

    private static Predicate<JsonNode> isOneOf(List<Object> operands, ValueKeys rules) {
        if (operands.size() == 1) {
            Object only = rules.operandKey(operands.getFirst());
            return value -> only.equals(rules.key(value));
        }
        // One set would compare a key with every operand of another type that has the same hash.
        Map<Class<?>, Set<Object>> byType = Map.copyOf(operands.stream()
                .map(rules::operandKey)
                .collect(Collectors.groupingBy(Object::getClass, Collectors.toSet())));
        return value -> {
            Object key = rules.key(value);
            return key != null && byType.getOrDefault(key.getClass(), Set.of()).contains(key);
        };
    }

    private static long hash(PointId id) {
        return id.isUuid()
                ? SipHash.hash(0, 0, Long.reverseBytes(id.uuid().getMostSignificantBits()), Long.reverseBytes(id.low()))
                : SipHash.hash(0, 0, id.number());
    }
}
