package io.grape.node.reference;

import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Evaluates filters on one point, or on one object of a nested condition.
 *
 * @param point null inside a nested condition
 * @param prefix path from the payload to {@code json}
 */
record NaiveFilter(Map<String, IndexType> indexes, NaiveCollection.Stored point, Object json, String prefix) {

    private static final double EARTH_RADIUS_METERS = 6_371_008.8;

    boolean test(Filter filter) {
        return switch (filter) {
            case Filter.And and -> and.filters().stream().allMatch(this::test);
            case Filter.Or or -> or.filters().stream().anyMatch(this::test);
            case Filter.Not not -> !test(not.filter());
            case Filter.AtLeast some ->
                some.filters().stream().filter(this::test).count() >= some.count();
            case Filter.HasId has -> point != null && has.ids().contains(point.id());
            case Filter.HasVector has -> point != null && point.vectors().containsKey(has.name());
            case Filter.Slice slice ->
                point != null && Long.remainderUnsigned(sipHash(point.id()), slice.total()) == slice.index();
            case Filter.OnField field -> testField(field);
        };
    }

    private boolean testField(Filter.OnField filter) {
        List<Object> values = NaiveJson.valuesAt(json, filter.path());
        Stream<Object> elements = NaiveJson.elementsAt(json, filter.path());
        return switch (filter) {
            case Filter.Match match -> elements.anyMatch(value -> isListed(value, List.of(match.value())));
            case Filter.MatchAny any -> elements.anyMatch(value -> isListed(value, any.values()));
            case Filter.MatchExcept except ->
                elements.anyMatch(value -> counts(value, except) && !isListed(value, except.values()));
            case Filter.MatchPrefix match ->
                only(String.class, elements).anyMatch(text -> text.startsWith(match.prefix()));
            case Filter.MatchSubstring match ->
                only(String.class, elements).anyMatch(text -> text.contains(match.substring()));
            case Filter.MatchText match ->
                testText(match, only(String.class, elements).toList());
            case Filter.Range range ->
                only(Number.class, elements)
                        .anyMatch(number -> within(exact(number), range.bounds().map(NaiveFilter::exact)));
            case Filter.DatetimeRange range ->
                only(String.class, elements)
                        .flatMap(NaiveFilter::datetime)
                        .anyMatch(time -> within(time, range.bounds()));
            case Filter.ValuesCount count ->
                values.isEmpty()
                        ? within(0L, count.bounds())
                        : values.stream().anyMatch(value -> within(count(value), count.bounds()));
            case Filter.IsEmpty _ -> values.stream().allMatch(value -> count(value) == 0);
            case Filter.IsNull _ -> elements.anyMatch(Objects::isNull);
            case Filter.GeoRadius circle ->
                locations(elements).anyMatch(at -> meters(at, circle.center()) < circle.radiusMeters());
            case Filter.GeoBox box -> locations(elements).anyMatch(at -> inBox(at, box.topLeft(), box.bottomRight()));
            case Filter.GeoPolygon polygon ->
                locations(elements)
                        .anyMatch(at -> side(at, polygon.exterior()) > 0
                                && polygon.interiors().stream().allMatch(hole -> side(at, hole) < 0));
            case Filter.Nested nested -> {
                String path = nested.path().toString().replaceAll("\\[]$", "") + "[]";
                yield NaiveJson.valuesAt(json, PayloadPath.parse(path)).stream()
                        .anyMatch(element -> element instanceof Map
                                && new NaiveFilter(indexes, null, element, prefix + path + ".").test(nested.filter()));
            }
        };
    }

    private boolean counts(Object value, Filter.MatchExcept except) {
        IndexType index = prefix.isEmpty() ? indexes.get(except.path().toString()) : null;
        Object operand = except.values().isEmpty() ? null : except.values().getFirst();
        if (operand instanceof String && (index == IndexType.KEYWORD || index == IndexType.UUID)) {
            return value instanceof String;
        }
        if (operand instanceof Number && index == IndexType.INTEGER) {
            return value instanceof Number number
                    && exact(number).stripTrailingZeros().scale() <= 0
                    && exact(number).abs().doubleValue() < 0x1p64;
        }
        return value != null;
    }

    private static boolean isListed(Object value, List<Object> operands) {
        return operands.stream()
                .anyMatch(operand -> operand instanceof Number a && value instanceof Number b
                        ? exact(a).equals(exact(b))
                        : operand.equals(value));
    }

    static BigDecimal exact(Number number) {
        return number instanceof Double real ? new BigDecimal(real) : new BigDecimal(number.toString());
    }

    private boolean testText(Filter.MatchText match, List<String> strings) {
        return indexes.get(prefix + match.path()) == IndexType.TEXT
                ? testTokens(match, strings)
                : strings.stream().anyMatch(text -> testTokens(match, List.of(text)));
    }

    private static boolean testTokens(Filter.MatchText match, List<String> strings) {
        List<String> wanted = tokens(match.text());
        List<String> present = tokens(String.join(" ", strings));
        return !wanted.isEmpty()
                && switch (match.mode()) {
                    case ALL -> present.containsAll(wanted);
                    case ANY -> !Collections.disjoint(present, wanted);
                    case PHRASE ->
                        strings.stream().anyMatch(text -> Collections.indexOfSubList(tokens(text), wanted) >= 0);
                };
    }

    static List<String> tokens(String text) {
        return Stream.of(text.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]"))
                .filter(token -> !token.isEmpty())
                .toList();
    }

    private static <T> Stream<T> only(Class<T> type, Stream<Object> values) {
        return values.filter(type::isInstance).map(type::cast);
    }

    private static long count(Object value) {
        return value instanceof List<?> list ? list.size() : value == null ? 0 : 1;
    }

    private static <T extends Comparable<T>> boolean within(T value, Bounds<T> bounds) {
        return (bounds.gt() == null || value.compareTo(bounds.gt()) > 0)
                && (bounds.gte() == null || value.compareTo(bounds.gte()) >= 0)
                && (bounds.lt() == null || value.compareTo(bounds.lt()) < 0)
                && (bounds.lte() == null || value.compareTo(bounds.lte()) <= 0);
    }

    static Stream<Instant> datetime(String text) {
        if (!text.matches("\\d{4}-\\d\\d-\\d\\d.*")) {
            return Stream.empty();
        }
        String time = text.contains(":") ? text.replace(' ', 'T') : text + "T00:00";
        return Stream.of(OffsetDateTime.parse(time.matches(".*T.*[Z+-].*") ? time : time + "Z")
                .toInstant());
    }

    private static Stream<GeoPoint> locations(Stream<Object> values) {
        return values.flatMap(value -> value instanceof Map<?, ?> map
                        && map.get("lat") instanceof Number lat
                        && map.get("lon") instanceof Number lon
                ? Stream.of(new GeoPoint(lat.doubleValue(), lon.doubleValue()))
                : Stream.empty());
    }

    /** Uses the spherical law of cosines. */
    private static double meters(GeoPoint a, GeoPoint b) {
        double latA = Math.toRadians(a.lat());
        double latB = Math.toRadians(b.lat());
        double cosine = Math.sin(latA) * Math.sin(latB)
                + Math.cos(latA) * Math.cos(latB) * Math.cos(Math.toRadians(a.lon() - b.lon()));
        return EARTH_RADIUS_METERS * Math.acos(Math.clamp(cosine, -1, 1));
    }

    private static boolean inBox(GeoPoint at, GeoPoint topLeft, GeoPoint bottomRight) {
        boolean east = at.lon() > topLeft.lon();
        boolean west = at.lon() < bottomRight.lon();
        return at.lat() < topLeft.lat()
                && at.lat() > bottomRight.lat()
                && (topLeft.lon() > bottomRight.lon() ? east || west : east && west);
    }

    /** Returns a positive number inside a convex counter-clockwise ring, zero on it, and a negative one outside. */
    private static double side(GeoPoint at, List<GeoPoint> ring) {
        double side = Double.MAX_VALUE;
        for (int i = 1; i < ring.size(); i++) {
            GeoPoint a = ring.get(i - 1);
            GeoPoint b = ring.get(i);
            side = Math.min(
                    side, (b.lon() - a.lon()) * (at.lat() - a.lat()) - (b.lat() - a.lat()) * (at.lon() - a.lon()));
        }
        return side;
    }

    /** SipHash-2-4 with a zero key; see Aumasson and Bernstein (2012). */
    private static long sipHash(PointId id) {
        long[] words = id.isUuid()
                ? new long[] {
                    Long.reverseBytes(id.uuid().getMostSignificantBits()),
                    Long.reverseBytes(id.uuid().getLeastSignificantBits()),
                    16L << 56
                }
                : new long[] {id.number(), 8L << 56};
        long[] v = new long[4];
        ByteBuffer.wrap("somepseudorandomlygeneratedbytes".getBytes(StandardCharsets.US_ASCII))
                .asLongBuffer()
                .get(v);
        for (long word : words) {
            v[3] ^= word;
            sipRounds(v, 2);
            v[0] ^= word;
        }
        v[2] ^= 0xff;
        sipRounds(v, 4);
        return v[0] ^ v[1] ^ v[2] ^ v[3];
    }

    private static void sipRounds(long[] v, int rounds) {
        for (int half = 0; half < 2 * rounds; half++) {
            long left = v[0] + v[1];
            long right = v[2] + v[3];
            v[1] = Long.rotateLeft(v[1], half % 2 == 0 ? 13 : 17) ^ left;
            v[3] = Long.rotateLeft(v[3], half % 2 == 0 ? 16 : 21) ^ right;
            v[0] = right;
            v[2] = Long.rotateLeft(left, 32);
        }
    }
}
