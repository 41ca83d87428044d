package io.grape.model.log;

import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The binary form of filters. Decoding flattens nested conjunctions and disjunctions. */
final class FilterFormat {
    /** Bounds the recursion of the decoder. The model has a lower limit, which is not part of the format. */
    private static final int MAX_DEPTH = 128;

    private static final int AND = 0;
    private static final int OR = 1;
    private static final int NOT = 2;
    private static final int AT_LEAST = 3;
    private static final int HAS_ID = 4;
    private static final int HAS_VECTOR = 5;
    private static final int SLICE = 6;
    private static final int FIELD = 7;

    // The tests of a field.
    private static final int MATCH = 0;
    private static final int MATCH_ANY = 1;
    private static final int MATCH_EXCEPT = 2;
    private static final int PREFIX = 3;
    private static final int TEXT = 4;
    private static final int RANGE = 5;
    private static final int DATETIME_RANGE = 6;
    private static final int VALUES_COUNT = 7;
    private static final int IS_EMPTY = 8;
    private static final int IS_NULL = 9;
    private static final int CIRCLE = 10;
    private static final int BOX = 11;
    private static final int POLYGON = 12;
    private static final int NESTED = 13;
    private static final int SUBSTRING = 14;

    private static final List<Filter.TextMode> TEXT_MODES =
            List.of(Filter.TextMode.ALL, Filter.TextMode.ANY, Filter.TextMode.PHRASE);

    private FilterFormat() {}

    static void write(BodyWriter out, Filter filter) {
        switch (filter) {
            case Filter.And and -> out.u8(AND).list(and.filters(), FilterFormat::write);
            case Filter.Or or -> out.u8(OR).list(or.filters(), FilterFormat::write);
            case Filter.Not not -> write(out.u8(NOT), not.filter());
            case Filter.AtLeast some -> out.u8(AT_LEAST).varint(some.count()).list(some.filters(), FilterFormat::write);
            case Filter.HasId has -> out.u8(HAS_ID).list(has.ids(), PointFormat::writeId);
            case Filter.HasVector has -> out.u8(HAS_VECTOR).string(has.name());
            case Filter.Slice slice -> out.u8(SLICE).varint(slice.total()).varint(slice.index());
            case Filter.OnField field -> writeTest(out.u8(FIELD).put(field.path(), ValueFormat::writePath), field);
        }
    }

    static Filter read(BodyReader in) {
        return read(in, 1);
    }

    private static Filter read(BodyReader in, int depth) {
        in.require(depth <= MAX_DEPTH, "a filter of at most " + MAX_DEPTH + " levels");
        in.charge(BatchHeap.CONDITION_BYTES);
        Function<BodyReader, Filter> child = reader -> read(reader, depth + 1);
        return switch (in.u8()) {
            case AND -> Filter.allOf(in.list(child));
            case OR -> Filter.anyOf(in.list(child));
            case NOT -> new Filter.Not(child.apply(in));
            case AT_LEAST -> new Filter.AtLeast(in.count(), in.list(child));
            case HAS_ID -> new Filter.HasId(in.list(PointFormat::readId));
            case HAS_VECTOR -> new Filter.HasVector(in.string());
            case SLICE -> new Filter.Slice(in.count(), in.count());
            case FIELD -> readTest(in, ValueFormat.readPath(in), child);
            default -> throw in.expected("the tag of a filter");
        };
    }

    private static void writeTest(BodyWriter out, Filter.OnField field) {
        switch (field) {
            case Filter.Match match -> ValueFormat.writeScalar(out.u8(MATCH), match.value());
            case Filter.MatchAny any -> out.u8(MATCH_ANY).list(any.values(), ValueFormat::writeScalar);
            case Filter.MatchExcept except -> out.u8(MATCH_EXCEPT).list(except.values(), ValueFormat::writeScalar);
            case Filter.MatchPrefix match -> out.u8(PREFIX).string(match.prefix());
            case Filter.MatchSubstring match -> out.u8(SUBSTRING).string(match.substring());
            case Filter.MatchText match -> out.u8(TEXT).string(match.text()).code(match.mode(), TEXT_MODES);
            case Filter.Range range -> writeBounds(out.u8(RANGE), range.bounds(), ValueFormat::writeScalar);
            case Filter.DatetimeRange range ->
                writeBounds(out.u8(DATETIME_RANGE), range.bounds(), ValueFormat::writeInstant);
            case Filter.ValuesCount count -> writeBounds(out.u8(VALUES_COUNT), count.bounds(), BodyWriter::signed);
            case Filter.IsEmpty unused -> out.u8(IS_EMPTY);
            case Filter.IsNull isNull -> out.u8(IS_NULL).bool(isNull.inArrays());
            case Filter.GeoRadius circle ->
                out.u8(CIRCLE).put(circle.center(), FilterFormat::writeLocation).f64(circle.radiusMeters());
            case Filter.GeoBox box ->
                out.u8(BOX)
                        .put(box.topLeft(), FilterFormat::writeLocation)
                        .put(box.bottomRight(), FilterFormat::writeLocation);
            case Filter.GeoPolygon polygon ->
                out.u8(POLYGON)
                        .put(polygon.exterior(), FilterFormat::writeRing)
                        .list(polygon.interiors(), FilterFormat::writeRing);
            case Filter.Nested nested -> write(out.u8(NESTED), nested.filter());
        }
    }

    private static Filter readTest(BodyReader in, PayloadPath path, Function<BodyReader, Filter> child) {
        return switch (in.u8()) {
            case MATCH -> new Filter.Match(path, ValueFormat.readScalar(in));
            case MATCH_ANY -> new Filter.MatchAny(path, in.list(ValueFormat::readScalar));
            case MATCH_EXCEPT -> new Filter.MatchExcept(path, in.list(ValueFormat::readScalar));
            case PREFIX -> new Filter.MatchPrefix(path, in.string());
            case SUBSTRING -> new Filter.MatchSubstring(path, in.string());
            case TEXT -> new Filter.MatchText(path, in.string(), in.code(TEXT_MODES));
            case RANGE -> new Filter.Range(path, readBounds(in, ValueFormat::readNumber));
            case DATETIME_RANGE -> new Filter.DatetimeRange(path, readBounds(in, ValueFormat::readInstant));
            case VALUES_COUNT -> new Filter.ValuesCount(path, readBounds(in, BodyReader::signed));
            case IS_EMPTY -> new Filter.IsEmpty(path);
            case IS_NULL -> new Filter.IsNull(path, in.bool());
            case CIRCLE -> new Filter.GeoRadius(path, readLocation(in), in.f64());
            case BOX -> new Filter.GeoBox(path, readLocation(in), readLocation(in));
            case POLYGON -> new Filter.GeoPolygon(path, readRing(in), in.list(FilterFormat::readRing));
            case NESTED -> new Filter.Nested(path, child.apply(in));
            default -> throw in.expected("the tag of a test");
        };
    }

    private static <T> void writeBounds(BodyWriter out, Bounds<T> bounds, BiConsumer<BodyWriter, T> format) {
        out.optional(bounds.gt(), format).optional(bounds.gte(), format);
        out.optional(bounds.lt(), format).optional(bounds.lte(), format);
    }

    private static <T> Bounds<T> readBounds(BodyReader in, Function<BodyReader, T> format) {
        return new Bounds<>(in.optional(format), in.optional(format), in.optional(format), in.optional(format));
    }

    private static void writeRing(BodyWriter out, List<GeoPoint> ring) {
        out.list(ring, FilterFormat::writeLocation);
    }

    private static List<GeoPoint> readRing(BodyReader in) {
        return in.list(FilterFormat::readLocation);
    }

    private static void writeLocation(BodyWriter out, GeoPoint location) {
        out.f64(location.lat()).f64(location.lon());
    }

    private static GeoPoint readLocation(BodyReader in) {
        in.charge(BatchHeap.CONDITION_BYTES);
        return new GeoPoint(in.f64(), in.f64());
    }
}
