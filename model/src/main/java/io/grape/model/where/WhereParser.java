package io.grape.model.where;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.Scalars;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.rules.FilterRules;
import io.grape.model.rules.ValueRules;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses expressions such as {@code year >= 2020 and lang in ('en', 'fr')}. The conditions are listed in
 * {@code docs/reference/filters.md}.
 *
 * <pre>
 * disjunction = conjunction {"or" conjunction}
 * conjunction = operand {"and" operand}
 * operand     = "not" operand | "(" disjunction ")" | function | path condition
 * </pre>
 */
public final class WhereParser {
    /** Longer operators precede their prefixes. */
    private static final List<String> COMPARISONS = List.of("<=", ">=", "<>", "!=", "==", "<", ">", "=");

    private final Cursor in;
    private int depth;

    private WhereParser(String expression) {
        this.in = new Cursor(expression);
    }

    /**
     * Parses an expression. A blank one is an error, so that an unset shell variable cannot select every point.
     *
     * @throws io.grape.model.ModelException with {@code MALFORMED_REQUEST}; the message marks the position with a caret
     */
    public static Filter parse(String expression) {
        WhereParser parser = new WhereParser(expression);
        Filter filter = parser.disjunction();
        if (!parser.in.atEnd()) {
            throw parser.in.expected("'and', 'or' or the end of the expression");
        }
        return filter;
    }

    /** Reports a broken rule at the start of the condition. */
    private Filter checked(int start, Filter filter) {
        return in.at(start, () -> FilterRules.check(filter));
    }

    private Filter disjunction() {
        int start = in.position();
        List<Filter> filters = separated("or", this::conjunction);
        return checked(start, Filter.anyOf(filters));
    }

    private Filter conjunction() {
        int start = in.position();
        List<Filter> filters = separated("and", this::operand);
        return checked(start, Filter.allOf(filters));
    }

    private Filter operand() {
        int start = in.position();
        if (++depth > Filter.MAX_DEPTH) {
            throw in.error(start, "the expression is nested more than " + Filter.MAX_DEPTH + " levels deep");
        }
        Filter filter;
        if (in.accept("not")) {
            filter = negateIf(true, operand());
        } else if (in.accept("(")) {
            filter = closed(disjunction());
        } else {
            filter = function(start);
        }
        depth--;
        return filter == null ? condition(in.path()) : filter;
    }

    private @Nullable Filter function(int start) {
        if (in.accept("has_id", "(")) {
            List<PointId> ids = list(this::id);
            return checked(start, Filter.hasId(ids));
        }
        if (in.accept("has_vector", "(")) {
            return Filter.hasVector(closed(in.string()));
        }
        if (in.accept("slice", "(")) {
            int total = comma(count());
            int index = closed(count());
            return checked(start, Filter.slice(total, index));
        }
        if (in.accept("at_least", "(")) {
            int count = comma(count());
            List<Filter> filters = list(this::disjunction);
            return checked(start, new Filter.AtLeast(count, filters));
        }
        if (in.accept("nested", "(")) {
            PayloadPath path = comma(in.path());
            Filter inner = closed(disjunction());
            return checked(start, new Filter.Nested(path, inner));
        }
        return in.accept("count", "(") ? valuesCount(closed(in.path())) : null;
    }

    private Filter valuesCount(PayloadPath path) {
        if (in.accept("between")) {
            return new Filter.ValuesCount(path, between(() -> (long) count()));
        }
        String operator = acceptComparison();
        if (operator == null) {
            throw in.expected("=, !=, <, <=, >, >= or between");
        }
        return negateIf(operator.equals("!="), new Filter.ValuesCount(path, bounds(operator, (long) count())));
    }

    private Filter condition(PayloadPath path) {
        String operator = acceptComparison();
        if (operator == null) {
            return in.accept("is") ? negateIf(in.accept("not"), state(path)) : negateIf(in.accept("not"), test(path));
        }
        if (operator.equals("=") || operator.equals("!=")) {
            return negateIf(operator.equals("!="), equalTo(path, value()));
        }
        return atDatetime()
                ? new Filter.DatetimeRange(path, bounds(operator, datetime()))
                : new Filter.Range(path, bounds(operator, number()));
    }

    private Filter state(PayloadPath path) {
        if (in.accept("null")) {
            return new Filter.IsNull(path, false);
        }
        if (in.accept("empty")) {
            return new Filter.IsEmpty(path);
        }
        throw in.expected("'null' or 'empty'");
    }

    private Filter test(PayloadPath path) {
        int start = in.position();
        if (in.accept("in")) {
            List<Object> values = values();
            boolean uniform = values.stream().allMatch(String.class::isInstance)
                    || values.stream()
                            .allMatch(value -> value instanceof Number number && Scalars.integer(number) != null);
            return checked(
                    start,
                    uniform
                            ? new Filter.MatchAny(path, values)
                            : Filter.anyOf(values.stream()
                                    .map(value -> equalTo(path, value))
                                    .toList()));
        }
        if (in.accept("except")) {
            List<Object> values = values();
            return checked(start, new Filter.MatchExcept(path, values));
        }
        if (in.accept("between")) {
            return atDatetime()
                    ? new Filter.DatetimeRange(path, between(this::datetime))
                    : new Filter.Range(path, between(this::number));
        }
        if (in.accept("starts")) {
            in.expect("with");
            return new Filter.MatchPrefix(path, in.string());
        }
        if (in.accept("contains")) {
            if (in.accept("substring")) {
                return checked(start, new Filter.MatchSubstring(path, in.string()));
            }
            Filter.TextMode mode = in.accept("any")
                    ? Filter.TextMode.ANY
                    : in.accept("phrase") ? Filter.TextMode.PHRASE : Filter.TextMode.ALL;
            return checked(start, new Filter.MatchText(path, in.string(), mode));
        }
        if (in.accept("within")) {
            return area(path);
        }
        throw in.expected("=, !=, <, <=, >, >=, in, except, between, is, contains, starts with or within");
    }

    private Filter area(PayloadPath path) {
        int start = in.position();
        if (in.accept("circle", "(")) {
            GeoPoint center = comma(location());
            double radiusMeters = closed(number()).doubleValue();
            return checked(start, new Filter.GeoRadius(path, center, radiusMeters));
        }
        if (in.accept("box", "(")) {
            GeoPoint topLeft = comma(location());
            GeoPoint bottomRight = closed(location());
            if (topLeft.lat() < bottomRight.lat()) {
                throw in.error(start, "the top of the box is south of its bottom; give the top left corner first");
            }
            return new Filter.GeoBox(path, topLeft, bottomRight);
        }
        if (in.accept("polygon", "(")) {
            List<GeoPoint> ring = closed(separated(",", this::location));
            if (!ring.getFirst().equals(ring.getLast())) {
                ring.add(ring.getFirst());
            }
            return checked(start, new Filter.GeoPolygon(path, ring, List.of()));
        }
        throw in.expected("circle((lat, lon), metres), box((lat, lon), (lat, lon)) or polygon((lat, lon), ...)");
    }

    private GeoPoint location() {
        int start = in.position();
        if (!in.accept("(")) {
            throw in.expected("a location: (lat, lon)");
        }
        double lat = comma(number()).doubleValue();
        double lon = closed(number()).doubleValue();
        return in.at(start, () -> ValueRules.check(new GeoPoint(lat, lon)));
    }

    private static Filter equalTo(PayloadPath path, Object value) {
        return switch (value) {
            case Number number when Scalars.integer(number) == null -> new Filter.Range(path, bounds("=", number));
            case Instant instant -> new Filter.DatetimeRange(path, bounds("=", instant));
            default -> new Filter.Match(path, value);
        };
    }

    private static <T> Bounds<T> bounds(String operator, T value) {
        return switch (operator) {
            case ">" -> new Bounds<>(value, null, null, null);
            case ">=" -> new Bounds<>(null, value, null, null);
            case "<" -> new Bounds<>(null, null, value, null);
            case "<=" -> new Bounds<>(null, null, null, value);
            default -> new Bounds<>(null, value, null, value);
        };
    }

    private <T> Bounds<T> between(Supplier<T> bound) {
        T min = bound.get();
        in.expect("and");
        return new Bounds<>(null, min, null, bound.get());
    }

    private @Nullable String acceptComparison() {
        for (String operator : COMPARISONS) {
            if (in.accept(operator)) {
                return operator.replace("==", "=").replace("<>", "!=");
            }
        }
        return null;
    }

    private List<Object> values() {
        in.expect("(");
        return list(this::value);
    }

    private Object value() {
        if (in.atString()) {
            return in.string();
        }
        if (atDatetime()) {
            return datetime();
        }
        if (in.accept("true")) {
            return true;
        }
        if (in.accept("false")) {
            return false;
        }
        int start = in.position();
        String digits = in.acceptNumber();
        if (digits == null) {
            throw in.expected(
                    in.peek("null")
                            ? "a value; test for null with 'is null'"
                            : "a number, true, false or a string in quotes");
        }
        return finite(start, digits);
    }

    private Number number() {
        int start = in.position();
        String digits = in.acceptNumber();
        if (digits == null) {
            throw in.expected("a number (datetimes need quotes)");
        }
        return finite(start, digits);
    }

    private Number finite(int start, String digits) {
        double number = Double.parseDouble(digits);
        if (Double.isInfinite(number)) {
            throw in.error(start, "the magnitude of the number exceeds " + Double.MAX_VALUE);
        }
        return digits.matches("[+-]?\\d+") ? new BigInteger(digits) : Double.valueOf(number);
    }

    private int count() {
        int start = in.position();
        String digits = in.acceptNumber();
        if (digits == null || !digits.matches("\\d{1,9}")) {
            throw in.error(start, "expected an integer from 0 to 999999999");
        }
        return Integer.parseInt(digits);
    }

    private boolean atDatetime() {
        return in.atString() || in.peek("datetime");
    }

    private Instant datetime() {
        in.accept("datetime");
        int start = in.position();
        String text = in.string();
        return in.at(start, () -> {
            Instant instant = Datetimes.parse(text);
            Datetimes.check(instant);
            return instant;
        });
    }

    private PointId id() {
        int start = in.position();
        String text = in.atString() ? in.string() : in.acceptNumber();
        if (text == null) {
            throw in.expected("an integer or a UUID in quotes");
        }
        return in.at(start, () -> PointId.parse(text));
    }

    private Filter negateIf(boolean negated, Filter filter) {
        return negated ? checked(in.position(), Filter.not(filter)) : filter;
    }

    /** Parses the rest of a list, which may be empty, after its opening parenthesis. */
    private <T> List<T> list(Supplier<T> element) {
        return in.accept(")") ? List.of() : closed(separated(",", element));
    }

    private <T> List<T> separated(String separator, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        do {
            elements.add(element.get());
        } while (in.accept(separator));
        return elements;
    }

    /** Returns an argument after consuming the comma that follows it. */
    private <T> T comma(T argument) {
        in.expect(",");
        return argument;
    }

    /** Returns an argument after consuming the closing parenthesis that follows it. */
    private <T> T closed(T argument) {
        in.expect(")");
        return argument;
    }
}
