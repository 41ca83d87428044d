package io.grape.model.filter;

import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Scalars;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * A condition on a point. Filters work with or without a payload index.
 *
 * {@snippet :
 * Filter recent = field("year").gte(2020).and(field("lang").in("en", "fr"));
 * }
 *
 * <p>Logic is two-valued: the negation of a match accepts points that lack the field. Match, range and geo conditions
 * hold if any value at the path passes, or any element of an array at the path.
 */
public sealed interface Filter {
    /** Maximum nesting depth. */
    int MAX_DEPTH = 64;
    /** Maximum number of conditions, including the logical ones: enough for 100,000 equalities, each in a clause. */
    int MAX_TOTAL_CONDITIONS = 250_000;
    /** Maximum number of conditions that are neither logical nor a {@link Match}. */
    int MAX_CONDITIONS = 10_000;
    /** Maximum total number of listed ids, listed values and polygon vertices. */
    int MAX_VALUES = 1_000_000;

    /** Starts a condition on the payload field at {@code path}; see {@link PayloadPath}. */
    static Field field(String path) {
        return new Field(PayloadPath.parse(path));
    }
    /** Returns the filter that matches every point. */
    static Filter all() {
        return new And(List.of());
    }
    /** Matches if all of {@code filters} do. */
    static Filter allOf(Filter... filters) {
        return allOf(List.of(filters));
    }
    /** Matches if all of {@code filters} do. Conjunctions among them are flattened. */
    static Filter allOf(List<Filter> filters) {
        List<Filter> flat = new ArrayList<>(filters.size());
        for (Filter filter : filters) {
            if (filter instanceof And and) {
                flat.addAll(and.filters());
            } else {
                flat.add(filter);
            }
        }
        return flat.size() == 1 ? flat.get(0) : new And(flat);
    }
    /** Matches if any of {@code filters} does. */
    static Filter anyOf(Filter... filters) {
        return anyOf(List.of(filters));
    }
    /** Matches if any of {@code filters} does. Disjunctions among them are flattened. */
    static Filter anyOf(List<Filter> filters) {
        List<Filter> flat = new ArrayList<>(filters.size());
        for (Filter filter : filters) {
            if (filter instanceof Or or) {
                flat.addAll(or.filters());
            } else {
                flat.add(filter);
            }
        }
        return flat.size() == 1 ? flat.get(0) : new Or(flat);
    }
    /** Matches if at least {@code count} of {@code filters} do. */
    static Filter atLeast(int count, Filter... filters) {
        return new AtLeast(count, List.of(filters));
    }
    /** Matches if {@code filter} does not. */
    static Filter not(Filter filter) {
        return new Not(filter);
    }
    /** Matches the points with the given ids. */
    static Filter hasId(long... ids) {
        return hasId(PointId.list(ids));
    }
    /** Matches the points with the given ids. */
    static Filter hasId(Collection<PointId> ids) {
        return new HasId(List.copyOf(ids));
    }
    /** Matches the points that have the named vector. */
    static Filter hasVector(String name) {
        return new HasVector(name);
    }
    /** Matches part {@code index}, counted from 0, of {@code total} disjoint parts; for parallel scans. */
    static Filter slice(int total, int index) {
        return new Slice(total, index);
    }
    /** Matches if both this filter and {@code other} do. */
    default Filter and(Filter other) {
        return allOf(this, other);
    }
    /** Matches if this filter or {@code other} does. */
    default Filter or(Filter other) {
        return anyOf(this, other);
    }
    /** Returns whether this is {@link #all()}, which stands for the absence of a filter. */
    default boolean isAll() {
        return this instanceof And and && and.filters().isEmpty();
    }

    /** Returns the filters directly within this one. */
    default List<Filter> children() {
        return switch (this) {
            case And and -> and.filters();
            case Or or -> or.filters();
            case AtLeast some -> some.filters();
            case Not not -> List.of(not.filter());
            case Nested nested -> List.of(nested.filter());
            default -> List.of();
        };
    }

    /** All filters match; true if there are none. */
    record And(List<Filter> filters) implements Filter {
        public And {
            filters = List.copyOf(filters);
        }
    }
    /** Some filter matches; false if there are none. */
    record Or(List<Filter> filters) implements Filter {
        public Or {
            filters = List.copyOf(filters);
        }
    }
    /** The filter does not match. */
    record Not(Filter filter) implements Filter {}

    /** At least {@code count} filters match. */
    record AtLeast(int count, List<Filter> filters) implements Filter {
        public AtLeast {
            filters = List.copyOf(filters);
        }
    }
    /** The point's id is listed. */
    record HasId(List<PointId> ids) implements Filter {
        public HasId {
            ids = List.copyOf(ids);
        }
    }
    /** The point has the named vector; false for a name that the schema lacks. */
    record HasVector(String name) implements Filter {}
    /** SipHash-2-4 of the id, modulo {@code total}, equals {@code index}. */
    record Slice(int total, int index) implements Filter {}

    /** A condition on one payload field. */
    sealed interface OnField extends Filter {
        /** Returns the path of the field. */
        PayloadPath path();
    }
    /** Some value equals {@code value}, which is a String, a Boolean or an {@linkplain Scalars#integer integer}. */
    record Match(PayloadPath path, Object value) implements OnField {
        public Match {
            value = operand(value);
        }
    }
    /** Some value is in {@code values}, which are all Strings or all integers. */
    record MatchAny(PayloadPath path, List<Object> values) implements OnField {
        public MatchAny {
            values = operands(values);
        }
    }
    /** Some non-null value is outside {@code values}, which are all Strings or all integers. */
    record MatchExcept(PayloadPath path, List<Object> values) implements OnField {
        public MatchExcept {
            values = operands(values);
        }
    }
    /** Some string starts with {@code prefix}; case-sensitive. */
    record MatchPrefix(PayloadPath path, String prefix) implements OnField {}
    /** Some string contains {@code substring}; case-sensitive. */
    record MatchSubstring(PayloadPath path, String substring) implements OnField {}

    /** The field contains {@code text}, in the sense of {@code mode}. */
    record MatchText(PayloadPath path, String text, TextMode mode) implements OnField {}

    /** How text is matched. Without a text index, the tokens are lower-case words, and one string must meet the condition. */
    enum TextMode {
        /** All tokens occur. */
        ALL,
        /** Some token occurs. */
        ANY,
        /** The tokens are adjacent and in order in one string. */
        PHRASE
    }

    /** Some number is within the bounds, compared exactly; see {@link Scalars}. */
    record Range(PayloadPath path, Bounds<Number> bounds) implements OnField {
        public Range {
            bounds = bounds.map(Scalars::canonical);
        }
    }
    /** Some datetime string is within the bounds, of which there is at least one. */
    record DatetimeRange(PayloadPath path, Bounds<Instant> bounds) implements OnField {}

    /** Some value's count is within the bounds: an array's length, 0 if null or missing, otherwise 1. */
    record ValuesCount(PayloadPath path, Bounds<Long> bounds) implements OnField {}
    /** Every value is null or an empty array, or there is none. */
    record IsEmpty(PayloadPath path) implements OnField {}
    /**
     * Some value is null, or is an array that contains null.
     *
     * @param inArrays whether such an array also matches before feature version 5
     */
    record IsNull(PayloadPath path, boolean inArrays) implements OnField {}
    /** Some location is strictly inside the circle. */
    record GeoRadius(PayloadPath path, GeoPoint center, double radiusMeters) implements OnField {}

    /** Some location is strictly inside the box, which crosses the antimeridian if left is greater than right. */
    record GeoBox(PayloadPath path, GeoPoint topLeft, GeoPoint bottomRight) implements OnField {}
    /** Some location is strictly inside the exterior ring and outside the holes. Rings end at their first point. */
    record GeoPolygon(PayloadPath path, List<GeoPoint> exterior, List<List<GeoPoint>> interiors) implements OnField {
        public GeoPolygon {
            exterior = List.copyOf(exterior);
            interiors = interiors.stream().map(List::copyOf).toList();
        }
    }
    /** One object in the array matches the whole filter, whose paths are relative to that object. */
    record Nested(PayloadPath path, Filter filter) implements OnField {}

    private static Object operand(Object value) {
        Number integer = value instanceof Number number ? Scalars.integer(number) : null;
        if (integer != null) {
            return integer;
        }
        return value instanceof UUID ? value.toString() : value;
    }

    private static List<Object> operands(List<Object> values) {
        return values.stream().map(Filter::operand).toList();
    }
}
