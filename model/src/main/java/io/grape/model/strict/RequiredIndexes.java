package io.grape.model.strict;

import io.grape.codecs.ErrorDetails;
import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.query.Expression;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.StrictMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Rejects the use of a field unless the schema has an index that can answer it. Automatic indexes do not count, because
 * they differ between replicas. Thread-safe.
 */
final class RequiredIndexes {
    private static final List<IndexType> ANY = List.of(IndexType.values());
    private static final List<IndexType> STRINGS = List.of(IndexType.KEYWORD, IndexType.UUID);
    private static final List<IndexType> NUMBERS = List.of(IndexType.INTEGER, IndexType.FLOAT);
    private static final List<IndexType> GROUP_KEYS = List.of(IndexType.KEYWORD, IndexType.UUID, IndexType.INTEGER);

    private final CollectionSchema schema;
    private final StrictMode.Permission permission;
    private final boolean isWaived;

    RequiredIndexes(CollectionSchema schema, StrictMode mode, StrictMode.Permission permission) {
        this.schema = schema;
        this.permission = permission;
        this.isWaived = mode.allows(permission);
    }

    void checkFilter(Filter filter) {
        if (!isWaived) {
            visit(filter, List.of());
        }
    }

    void checkGroupKey(PayloadPath path) {
        require(path, GROUP_KEYS);
    }

    void checkFormula(Expression expression) {
        switch (expression) {
            case Expression.Value value -> require(value.path(), NUMBERS);
            case Expression.DatetimeValue value -> require(value.path(), List.of(IndexType.DATETIME));
            case Expression.GeoDistance distance -> require(distance.to(), List.of(IndexType.GEO));
            case Expression.Condition condition -> checkFilter(condition.filter());
            default -> expression.operands().forEach(this::checkFormula);
        }
    }

    /** The scope is the path to the objects that the enclosing nested conditions test. */
    private void visit(Filter filter, List<PayloadPath.Step> scope) {
        if (!(filter instanceof Filter.OnField field)) {
            filter.children().forEach(child -> visit(child, scope));
            return;
        }
        List<PayloadPath.Step> steps = new ArrayList<>(scope);
        steps.addAll(field.path().steps());
        if (field instanceof Filter.Nested nested) {
            if (!(steps.getLast() instanceof PayloadPath.Each)) {
                steps.add(new PayloadPath.Each());
            }
            visit(nested.filter(), steps);
        } else {
            require(new PayloadPath(steps), typesFor(field));
        }
    }

    private static List<IndexType> typesFor(Filter.OnField field) {
        return switch (field) {
            case Filter.Match match -> typesOf(List.of(match.value()));
            case Filter.MatchAny any -> typesOf(any.values());
            case Filter.MatchExcept except -> typesOf(except.values());
            case Filter.MatchPrefix matchPrefix -> STRINGS;
            case Filter.MatchSubstring substring -> STRINGS;
            case Filter.MatchText matchText -> List.of(IndexType.TEXT);
            case Filter.Range range -> NUMBERS;
            case Filter.DatetimeRange datetimeRange -> List.of(IndexType.DATETIME);
            case Filter.GeoRadius geoRadius -> List.of(IndexType.GEO);
            case Filter.GeoBox geoBox -> List.of(IndexType.GEO);
            case Filter.GeoPolygon geoPolygon -> List.of(IndexType.GEO);
            default -> ANY;
        };
    }

    private static List<IndexType> typesOf(List<Object> operands) {
        if (operands.isEmpty()) {
            return ANY;
        }
        if (operands.getFirst() instanceof Boolean) {
            return List.of(IndexType.BOOL);
        }
        return operands.getFirst() instanceof String ? STRINGS : NUMBERS;
    }

    private void require(PayloadPath path, List<IndexType> types) {
        PayloadIndex index = schema.indexes().get(path);
        if (!isWaived && (index == null || !types.contains(index.type()))) {
            throw StrictMode.violation(
                    ErrorDetails.about(permission.member()),
                    "Index required but not found for " + Checks.quote(path.toString())
                            + ": the collection's strict mode needs one of the types "
                            + types.toString().toLowerCase(Locale.ROOT) + "; create the index, or allow "
                            + permission.member());
        }
    }
}
