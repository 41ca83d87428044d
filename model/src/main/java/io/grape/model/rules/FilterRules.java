package io.grape.model.rules;

import io.grape.model.Checks;
import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.Scalars;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import java.util.List;

/** The rules for the filters of reads and writes. An instance adds up the size of one filter. */
public final class FilterRules {
    private int conditions = 1;
    private int costlyConditions;
    private long values;
    private long textLength;

    private FilterRules() {}

    /** Checks a filter and every condition in it. */
    public static Filter check(Filter filter) {
        checkCondition(filter);
        checkSize(filter); // This also bounds the depth of the recursion.
        checkDescendants(filter);
        return filter;
    }

    /** Checks only the depth and the totals, which is enough for a combination of filters that have been checked. */
    public static Filter checkSize(Filter filter) {
        new FilterRules().addChildren(filter, 2);
        return filter;
    }

    /** Checks the bounds of a range. Before they are normalized, an error shows the number in the request. */
    public static Bounds<Number> checkBounds(Bounds<Number> bounds) {
        bounds.present().forEach(bound -> Checks.finite("range bound", bound));
        return bounds;
    }

    private static void checkDescendants(Filter filter) {
        for (Filter child : filter.children()) {
            checkCondition(child);
            checkDescendants(child);
        }
    }

    private static void checkCondition(Filter filter) {
        switch (filter) {
            case Filter.And and -> {}
            case Filter.Or or -> {}
            case Filter.Not not -> {}
            case Filter.HasVector hasVector -> {}
            case Filter.AtLeast some -> Checks.range("min_count", some.count(), 1, Integer.MAX_VALUE);
            case Filter.HasId has ->
                Checks.range("number of ids in a filter", has.ids().size(), 0, Filter.MAX_VALUES);
            case Filter.Slice slice -> {
                Checks.range("slice total", slice.total(), 1, Integer.MAX_VALUE);
                Checks.range("slice index", slice.index(), 0, slice.total() - 1L);
            }
            case Filter.OnField field -> checkField(field);
        }
    }

    private static void checkField(Filter.OnField field) {
        ValueRules.check(field.path());
        switch (field) {
            case Filter.MatchPrefix prefix -> {}
            case Filter.ValuesCount count -> {}
            case Filter.IsEmpty isEmpty -> {}
            case Filter.IsNull isNull -> {}
            case Filter.Nested nested -> {}
            case Filter.Match match -> {
                if (!(match.value() instanceof Boolean)) {
                    checkOperand(match.value());
                }
            }
            case Filter.MatchAny any -> checkOperands(any.values());
            case Filter.MatchExcept except -> checkOperands(except.values());
            case Filter.MatchSubstring match ->
                checkTextLength(match.substring().length());
            case Filter.MatchText match -> checkTextLength(match.text().length());
            case Filter.Range range -> checkBounds(range.bounds());
            case Filter.DatetimeRange range ->
                Checks.notEmpty("datetime range", range.bounds().present()).forEach(Datetimes::check);
            case Filter.GeoRadius circle -> {
                ValueRules.check(circle.center());
                if (!(circle.radiusMeters() >= 0 && Double.isFinite(circle.radiusMeters()))) {
                    throw ModelException.invalid(
                            "radius is " + circle.radiusMeters() + " m, but must be finite and not negative");
                }
            }
            case Filter.GeoBox box -> {
                ValueRules.check(box.topLeft());
                ValueRules.check(box.bottomRight());
            }
            case Filter.GeoPolygon polygon -> {
                checkRing(polygon.exterior());
                polygon.interiors().forEach(FilterRules::checkRing);
                Checks.range("number of polygon vertices", vertices(polygon), 0, Filter.MAX_VALUES);
            }
        }
    }

    private static void checkOperand(Object value) {
        if (!(value instanceof String || (value instanceof Number number && Scalars.integer(number) != null))) {
            throw ModelException.malformed(
                    "cannot match " + value + ": expected a string or a 64-bit integer; use a range for other numbers");
        }
    }

    private static void checkOperands(List<Object> operands) {
        Checks.range("number of values in a filter", operands.size(), 0, Filter.MAX_VALUES);
        operands.forEach(FilterRules::checkOperand);
        if (operands.stream().anyMatch(String.class::isInstance)
                && operands.stream().anyMatch(Number.class::isInstance)) {
            throw ModelException.malformed("match list mixes strings and integers; use one condition for each type");
        }
    }

    private static void checkRing(List<GeoPoint> points) {
        points.forEach(ValueRules::check);
        if (points.size() < 4 || !points.getFirst().equals(points.getLast())) {
            throw ModelException.invalid("polygon ring has " + points.size()
                    + " points, but needs at least 4, of which the last equals the first");
        }
    }

    private static void checkTextLength(long length) {
        Checks.range("length of the text in a filter", length, 0, TextAnalysis.MAX_TEXT_LENGTH);
    }

    private static long vertices(Filter.GeoPolygon polygon) {
        return polygon.exterior().size()
                + polygon.interiors().stream().mapToLong(List::size).sum();
    }

    private void addChildren(Filter parent, int depth) {
        List<Filter> filters = parent.children();
        conditions += filters.size();
        Checks.range("number of conditions in a filter", conditions, 1, Filter.MAX_TOTAL_CONDITIONS);
        for (Filter filter : filters) {
            Checks.range("filter depth", depth, 1, Filter.MAX_DEPTH);
            boolean isLogical =
                    !(filter instanceof Filter.Nested) && !filter.children().isEmpty();
            costlyConditions += isLogical || filter instanceof Filter.Match ? 0 : 1;
            switch (filter) {
                case Filter.And and -> addChildren(and, depth + 1);
                case Filter.Or or -> addChildren(or, depth + 1);
                case Filter.AtLeast atLeast -> addChildren(atLeast, depth + 1);
                case Filter.Not not -> addChildren(not, depth + 1);
                case Filter.Nested nested -> addChildren(nested, depth + 1);
                case Filter.HasId hasId -> values += hasId.ids().size();
                case Filter.MatchAny any -> values += any.values().size();
                case Filter.MatchExcept except -> values += except.values().size();
                case Filter.GeoPolygon polygon -> values += vertices(polygon);
                case Filter.MatchSubstring match ->
                    textLength += match.substring().length();
                case Filter.MatchText match -> textLength += match.text().length();
                case Filter.HasVector hasVector -> {}
                case Filter.Slice slice -> {}
                case Filter.Match match -> {}
                case Filter.MatchPrefix prefix -> {}
                case Filter.Range range -> {}
                case Filter.DatetimeRange range -> {}
                case Filter.ValuesCount count -> {}
                case Filter.IsEmpty isEmpty -> {}
                case Filter.IsNull isNull -> {}
                case Filter.GeoRadius circle -> {}
                case Filter.GeoBox box -> {}
            }
        }
        Checks.range(
                "number of conditions other than equalities in a filter", costlyConditions, 0, Filter.MAX_CONDITIONS);
        Checks.range("number of values in a filter", values, 0, Filter.MAX_VALUES);
        checkTextLength(textLength);
    }
}
