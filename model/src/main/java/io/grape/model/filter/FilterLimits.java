package io.grape.model.filter;

import io.grape.model.Checks;
import io.grape.model.GeoPoint;
import io.grape.model.TextAnalysis;
import io.grape.model.Validation;
import java.util.List;

/** Enforces the size and depth limits whenever filters are combined, so that no oversized filter can exist. */
final class FilterLimits {
    private int conditions = 1;
    private int costlyConditions;
    private long values;
    private long textLength;

    private FilterLimits() {}

    /** Checks a filter with the given children, and returns an immutable copy of them. */
    static List<Filter> checkChildren(List<Filter> children) {
        if (Validation.isEnabled()) {
            new FilterLimits().visit(children, 2);
        }
        return List.copyOf(children);
    }

    static void checkTextLength(long length) {
        Checks.range("length of the text in a filter", length, 0, TextAnalysis.MAX_TEXT_LENGTH);
    }

    static long vertices(List<GeoPoint> exterior, List<List<GeoPoint>> interiors) {
        return exterior.size() + interiors.stream().mapToLong(List::size).sum();
    }

    private void visit(List<Filter> filters, int depth) {
        conditions += filters.size();
        Checks.range("number of conditions in a filter", conditions, 1, Filter.MAX_TOTAL_CONDITIONS);
        for (Filter filter : filters) {
            Checks.range("filter depth", depth, 1, Filter.MAX_DEPTH);
            boolean isLogical =
                    !(filter instanceof Filter.Nested) && !filter.children().isEmpty();
            costlyConditions += isLogical || filter instanceof Filter.Match ? 0 : 1;
            switch (filter) {
                case Filter.And and -> visit(and.filters(), depth + 1);
                case Filter.Or or -> visit(or.filters(), depth + 1);
                case Filter.AtLeast atLeast -> visit(atLeast.filters(), depth + 1);
                case Filter.Not not -> visit(List.of(not.filter()), depth + 1);
                case Filter.Nested nested -> visit(List.of(nested.filter()), depth + 1);
                case Filter.HasId hasId -> values += hasId.ids().size();
                case Filter.MatchAny any -> values += any.values().size();
                case Filter.MatchExcept except -> values += except.values().size();
                case Filter.GeoPolygon polygon -> values += vertices(polygon.exterior(), polygon.interiors());
                case Filter.MatchText match -> textLength += match.text().length();
                default -> {}
            }
        }
        Checks.range(
                "number of conditions other than equalities in a filter", costlyConditions, 0, Filter.MAX_CONDITIONS);
        Checks.range("number of values in a filter", values, 0, Filter.MAX_VALUES);
        checkTextLength(textLength);
    }
}
