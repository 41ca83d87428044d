package io.grape.query.filter;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Scalars;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.filter.GeoCost;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.query.text.TextAnalyzer;
import io.grape.vectors.model.Row;
import io.grape.vectors.query.StoreView;
import io.grape.vectors.query.WorkMeter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * result depends only on the filter, the schema and the point. Not thread-safe.
 *
 * <p>Committed updates contain filters, so a condition may change its meaning only with a new feature version.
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
    /** The number of equalities that have been factored out of the condition being compiled. */
    private int factoredEqualities;
    /** The meter of the running test. */
    private WorkMeter meter = WorkMeter.UNLIMITED;

    /** The arrays of the payload under test. */
    private @Nullable SortedArrays sortedArrays;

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

    /** Compiles a filter for a read. It fails only if a text condition has too many tokens. */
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

    /** Returns the reader of the members that this filter tests. A caller that needs others too may require them. */
    public PayloadReader payloads() {
        return payloads;
    }

    /** Returns whether a live row matches, and charges the meter. */
    public boolean test(StoreView view, int row, WorkMeter meter) {
        return run(
                new Subject(
                        () -> pointId(view, row),
                        () -> payloads.read(view, row, meter),
                        column -> view.hasVector(row, column)),
                new SortedArrays(),
                meter);
    }

    /**
     * Returns whether a point with the given values matches, and charges the meter.
     *
     * @param payload called at most once
     * @param hasColumn tells whether the point has a vector in the column with a given id
     */
    public boolean test(
            long idHigh, long idLow, Supplier<? extends JsonNode> payload, IntPredicate hasColumn, WorkMeter meter) {
        return test(() -> new PointId(idHigh, idLow), payload, hasColumn, new SortedArrays(), meter);
    }

    /** Tests a point whose payload other filters test too, sharing its sorted arrays with them. */
    public boolean test(
            Supplier<PointId> id,
            Supplier<? extends JsonNode> payload,
            IntPredicate hasColumn,
            SortedArrays arrays,
            WorkMeter meter) {
        return run(new Subject(id, payload, hasColumn), arrays, meter);
    }

    private PointId pointId(StoreView view, int row) {
        return schema.sharding() == Sharding.BY_KEY
                ? KeyedRows.pointId(view, row, new Row())
                : new PointId(view.idHigh(row), view.idLow(row));
    }

    private boolean run(Subject point, SortedArrays arrays, WorkMeter testMeter) {
        sortedArrays = arrays;
        meter = testMeter;
        try {
            return root.test(point);
        } finally {
            // Both can refer to the payload, and a batch has thousands of filters.
            sortedArrays = null;
            meter = WorkMeter.UNLIMITED;
        }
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
            case Filter.And and -> {
                List<Filter> terms = Alternatives.shortenConjunction(and.filters());
                yield atLeast(terms.size(), terms, scope);
            }
            case Filter.Or or -> anyOf(or.filters(), scope);
            case Filter.AtLeast some when some.count() == 1 -> anyOf(some.filters(), scope);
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
                yield point -> {
                    List<JsonNode> values = field.path().values(point.payload());
                    meter.charge((long) VALUE_COST * values.size());
                    return test.test(values);
                };
            }
        };
    }

    private Predicate<Subject> anyOf(List<Filter> alternatives, PathScope scope) {
        Alternatives.Factored factored = Alternatives.factor(alternatives, factoredEqualities);
        List<Predicate<Subject>> tests = new ArrayList<>(1);
        Alternatives.mergeEqualities(factored.others()).forEach(filter -> tests.add(condition(filter, scope)));
        factored.branches().forEach(branch -> tests.add(branch(branch, scope)));
        return point -> {
            for (Predicate<Subject> test : tests) {
                if (test.test(point)) {
                    return true;
                }
            }
            return false;
        };
    }

    /** Tests only the remainders whose equality holds. */
    private Predicate<Subject> branch(Alternatives.Branch branch, PathScope scope) {
        PayloadPath path = branch.first().path();
        if (scope.isRoot()) {
            payloads.require(path);
        }
        ValueRules rules = rulesFor(branch.first(), scope);
        // Several spellings of a UUID have one key.
        Map<Object, List<Filter>> remainders = new HashMap<>();
        branch.remainders()
                .forEach((operand, filters) -> remainders
                        .computeIfAbsent(rules.operandKey(operand), _ -> new ArrayList<>(1))
                        .addAll(filters));
        Map<Object, Predicate<Subject>> tests = new HashMap<>();
        factoredEqualities++;
        remainders.forEach((key, filters) -> tests.put(
                key,
                scope.isRoot() && requireEqualities(filters)
                        ? new DeferredAlternatives(filters)
                        : anyOf(filters, scope)));
        factoredEqualities--;
        Class<?> type = branch.first().value().getClass();
        return point -> {
            for (Object key : presentKeys(path.values(point.payload()), tests.keySet(), type, rules)) {
                if (Objects.requireNonNull(tests.get(key)).test(point)) {
                    return true;
                }
            }
            return false;
        };
    }

    /** Returns whether the filters have only equalities, whose compilation cannot fail, and requires their members. */
    private boolean requireEqualities(List<Filter> filters) {
        for (Filter filter : filters) {
            if (filter instanceof Filter.Match match) {
                payloads.require(match.path());
            } else if (!(filter instanceof Filter.And and && requireEqualities(and.filters()))) {
                return false;
            }
        }
        return true;
    }

    /** Remainders that are compiled when a point first reaches them. In a long list of files, few points do. */
    private final class DeferredAlternatives implements Predicate<Subject> {
        private final List<Filter> alternatives;
        private final int depth = factoredEqualities;
        private @Nullable Predicate<Subject> compiled;

        DeferredAlternatives(List<Filter> alternatives) {
            this.alternatives = alternatives;
        }

        @Override
        public boolean test(Subject point) {
            if (compiled == null) {
                factoredEqualities = depth;
                compiled = anyOf(alternatives, PathScope.ROOT);
            }
            return compiled.test(point);
        }
    }

    /** Returns those keys, all of one type, that equal some value or array element. */
    private Set<Object> presentKeys(List<JsonNode> values, Set<Object> keys, Class<?> type, ValueRules rules) {
        SortedArrays.Sorted sorted = Objects.requireNonNull(sortedArrays).find(values, rules);
        if (sorted != null && keys.size() <= values.getFirst().size()) {
            meter.charge((long) CONDITION_COST * keys.size());
            return keys.stream().filter(sorted::contains).collect(Collectors.toSet());
        }
        meter.charge(CONDITION_COST + (long) VALUE_COST * values.size());
        Set<Object> present = new HashSet<>();
        scan(values, 1, value -> {
            Object key = rules.key(value);
            if (key != null && type.isInstance(key) && keys.contains(key)) {
                present.add(key);
            }
            return present.size() == keys.size();
        });
        return present;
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

    private ValueRules rulesFor(Filter.OnField field, PathScope scope) {
        return ValueRules.of(schema, scope.resolve(field.path()));
    }

    private Predicate<List<JsonNode>> fieldCondition(Filter.OnField field, PathScope scope) {
        ValueRules rules = rulesFor(field, scope);
        return switch (field) {
            case Filter.Match match -> equalsAny(List.of(match.value()), rules);
            case Filter.MatchAny any -> equalsAny(any.values(), rules);
            case Filter.MatchExcept except ->
                anyElement(isOneOf(except.values(), rules).or(JsonNode::isNull).negate());
            case Filter.MatchPrefix prefix -> anyString(stored -> stored.startsWith(prefix.prefix()));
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
                isNull.inArrays() ? anyElement(JsonNode::isNull) : values -> FieldValues.any(values, JsonNode::isNull);
            case Filter.GeoRadius _, Filter.GeoBox _, Filter.GeoPolygon _ -> {
                GeoShape shape = GeoShape.of(field);
                long cost = (long) VALUE_COST * GeoCost.testsPerLocation(field);
                yield anyElement(value -> {
                    meter.charge(cost);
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
            if (text.text().codePoints().allMatch(TextAnalyzer::isWhitespace)) {
                return _ -> false;
            }
            return anyString(TextConditions.substring(text));
        }
        TextAnalyzer analyzer = analyzers.computeIfAbsent(index.analysis(), TextAnalyzer::new);
        Supplier<Predicate<String>> tests = TextConditions.tokens(text, analyzer, cost -> meter.charge(cost));
        return values -> {
            Predicate<String> test = tests.get();
            return scan(values, ANALYSIS_COST, value -> value.isString() && test.test(value.stringValue()));
        };
    }

    private Predicate<List<JsonNode>> equalsAny(List<Object> operands, ValueRules rules) {
        Predicate<JsonNode> test = isOneOf(operands, rules);
        return values -> {
            SortedArrays.Sorted sorted = Objects.requireNonNull(sortedArrays).find(values, rules);
            if (sorted == null || operands.size() > values.getFirst().size()) {
                return scan(values, 1, test);
            }
            meter.charge((long) CONDITION_COST * operands.size());
            return operands.stream().map(rules::operandKey).anyMatch(sorted::contains);
        };
    }

    private Predicate<List<JsonNode>> range(Bounds<Number> bounds, ValueRules rules) {
        Predicate<JsonNode> test = value ->
                value.isNumber() && bounds.contains(Scalars.canonical(value.numberValue()), Scalars::compareNumbers);
        return values -> {
            SortedArrays.Sorted sorted = Objects.requireNonNull(sortedArrays).find(values, rules);
            return sorted == null ? scan(values, 1, test) : sorted.hasNumber(bounds);
        };
    }

    private Predicate<List<JsonNode>> datetimeRange(Bounds<Instant> bounds, PathScope scope, ValueRules rules) {
        long minMicros = Math.max(
                bounds.gt() == null ? Long.MIN_VALUE : Datetimes.toMicros(bounds.gt()) + 1,
                bounds.gte() == null ? Long.MIN_VALUE : Datetimes.toMicros(bounds.gte()));
        long maxMicros = Math.min(
                bounds.lt() == null ? Long.MAX_VALUE : Datetimes.toMicros(bounds.lt()) - 1,
                bounds.lte() == null ? Long.MAX_VALUE : Datetimes.toMicros(bounds.lte()));
        Predicate<JsonNode> test = value -> {
            Long micros = ValueRules.micros(value);
            return micros != null && micros >= minMicros && micros <= maxMicros;
        };
        return values -> {
            // Keeping the datetimes of every nested object would take several times the payload's heap.
            SortedArrays.Sorted sorted =
                    scope.isRoot() ? Objects.requireNonNull(sortedArrays).findDatetimes(values, rules) : null;
            return sorted == null ? scan(values, 1, test) : sorted.hasDatetime(minMicros, maxMicros);
        };
    }

    private Predicate<List<JsonNode>> nested(Filter.Nested nested, PathScope scope) {
        Predicate<Subject> inner = condition(nested.filter(), scope.enter(nested.path()));
        // Conditions on the id and the vectors are false in this scope, so they never read these placeholders.
        Predicate<JsonNode> matches = element ->
                element.isObject() && inner.test(new Subject(() -> PointId.of(0), () -> element, _ -> false));
        Predicate<JsonNode> test = nested.path().steps().getLast() instanceof PayloadPath.Each
                ? matches
                : value -> value.isArray() && scan(List.of(value), 0, matches);
        return values -> FieldValues.any(values, test);
    }

    /** Returns whether some value or array element passes a test, and charges for each one that is examined. */
    private boolean scan(List<JsonNode> values, long costPerCharacter, Predicate<JsonNode> test) {
        return FieldValues.anyElement(values, value -> {
            meter.charge(VALUE_COST
                    + (value.isString() ? costPerCharacter * value.stringValue().length() : 0));
            return test.test(value);
        });
    }

    private Predicate<List<JsonNode>> anyElement(Predicate<JsonNode> test) {
        return values -> scan(values, 1, test);
    }

    private Predicate<List<JsonNode>> anyString(Predicate<String> test) {
        return anyElement(value -> value.isString() && test.test(value.stringValue()));
    }

    private static Predicate<JsonNode> isOneOf(List<Object> operands, ValueRules rules) {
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
