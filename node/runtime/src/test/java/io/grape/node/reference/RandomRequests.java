package io.grape.node.reference;

import io.grape.engine.text.TextAnalyzer;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Field;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.WriteFilters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Generates points, filters and updates from small domains, so that conditions often match and hit boundaries. */
final class RandomRequests {

    /** The type that most values and conditions of each path have. */
    static final Map<String, IndexType> FIELDS = new TreeMap<>(Map.of(
            "tag",
            IndexType.KEYWORD,
            "n",
            IndexType.INTEGER,
            "price",
            IndexType.FLOAT,
            "flag",
            IndexType.BOOL,
            "time",
            IndexType.DATETIME,
            "owner",
            IndexType.UUID,
            "place",
            IndexType.GEO,
            "text",
            IndexType.TEXT));

    /** Includes integers and UUIDs with equal bits, and both with the sign bit set. */
    static final List<PointId> IDS = LongStream.range(-15, 25)
            .boxed()
            .flatMap(n -> Stream.of(PointId.of(n), PointId.of(new UUID(0, n)), PointId.of(new UUID((n << 58) + 1, 7))))
            .toList();

    private static final List<String> FIELD_NAMES = List.copyOf(FIELDS.keySet());
    private static final List<String> WORDS =
            List.of("red", "Red", "fox", "wolf", "the", "redwood", "zürich", "fox-den", "!");
    private static final List<String> TIMES = List.of(
            "1969-12-31T23:59:59.5Z",
            "2024-05-17",
            "2024-05-17T02:00:00+02:00",
            "2024-05-17 00:00:00.000001",
            "2024-05-17T10:30",
            "2031-01-01T00:00:00Z");
    private static final List<Long> EXTREMES = List.of(Long.MIN_VALUE, Long.MAX_VALUE, 1L << 53, (1L << 53) + 1);

    private final Random random;
    private final NaiveCollection model;

    RandomRequests(Random random, NaiveCollection model) {
        this.random = random;
        this.model = model;
    }

    <T> T pick(Collection<T> values) {
        return List.copyOf(values).get(random.nextInt(values.size()));
    }

    <T> List<T> some(int min, int max, Supplier<T> next) {
        return Stream.generate(next).limit(random.nextInt(min, max + 1)).toList();
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    VectorSpec spec() {
        Datatype datatype = pick(List.of(Datatype.values()));
        return switch (random.nextInt(4)) {
            case 0 -> VectorSpec.sparse().idf(oneIn(2));
            case 1 -> VectorSpec.multi(3, oneIn(2) ? Metric.DOT : Metric.COSINE).datatype(datatype);
            default ->
                VectorSpec.dense(random.nextInt(1, 20), pick(List.of(Metric.values())))
                        .datatype(datatype);
        };
    }

    Vector vector(String name) {
        VectorSpec spec = model.specs.get(name);
        return switch (spec.kind()) {
            case DENSE -> Vector.dense(storable(spec));
            case MULTI -> Vector.multi(some(1, 3, () -> storable(spec)).toArray(float[][]::new));
            case SPARSE -> {
                int[] indices = random.ints(random.nextInt(5), -2, 6).distinct().toArray();
                yield spec.idf() && !oneIn(4) ? Vector.text(words(4)) : Vector.sparse(indices, floats(indices.length));
            }
        };
    }

    private float[] storable(VectorSpec spec) {
        float[] values = floats(spec.dimension());
        for (int i = 0; spec.datatype() == Datatype.UINT8 && i < values.length; i++) {
            values[i] = Math.min(2 * Math.abs(values[i]), 255);
        }
        return values;
    }

    float[] floats(int count) {
        float[] values = new float[count];
        float scale = oneIn(15) ? 0 : oneIn(15) ? 40 : 0.75f;
        for (int i = 0; i < count; i++) {
            values[i] = random.nextInt(-4, 9) * scale;
        }
        return values;
    }

    Point point(PointId id) {
        Point point = Point.of(id).payload(oneIn(15) ? Map.of() : object(2, 0.8));
        for (String name : model.specs.keySet()) {
            point = oneIn(4) ? point : point.vector(name, vector(name));
        }
        return point;
    }

    Map<String, Object> object(int depth, double density) {
        Map<String, Object> members = new TreeMap<>();
        FIELD_NAMES.stream().filter(_ -> random.nextDouble() < density).forEach(name -> members.put(name, value(name)));
        if (depth > 0 && random.nextDouble() < density) {
            members.put(
                    "items",
                    oneIn(6) ? object(0, 0.5) : some(0, 3, () -> oneIn(8) ? value("n") : object(depth - 1, 0.4)));
            members.put("x.y", oneIn(6) ? value("n") : object(0, 0.4));
        }
        return members;
    }

    private Object value(String field) {
        if (oneIn(5)) {
            return oneIn(4) ? null : some(0, 3, () -> value(field));
        }
        return scalar(typeOf(field));
    }

    /** Returns the usual type of a path, or sometimes another. */
    IndexType typeOf(String path) {
        IndexType usual = FIELDS.get(path.replaceAll(".*\\.|\\[\\d*]$", ""));
        return usual == null || oneIn(6) ? pick(FIELDS.values()) : usual;
    }

    private Object scalar(IndexType type) {
        return switch (type) {
            case KEYWORD -> oneIn(10) ? pick(List.of("", "1")) : pick(WORDS);
            case INTEGER -> oneIn(12) ? pick(EXTREMES) : random.nextLong(-2, 5);
            case FLOAT -> random.nextInt(-8, 4) * -0.5;
            case BOOL -> oneIn(2);
            case DATETIME -> pick(TIMES);
            case UUID -> new UUID(random.nextInt(-2, 3), 10).toString();
            case GEO -> Map.of("lat", location().lat(), "lon", (long) location().lon());
            case TEXT -> words(4);
        };
    }

    private String words(int max) {
        return String.join(" ", some(1, max, () -> pick(WORDS)));
    }

    private GeoPoint location() {
        return new GeoPoint(15 * random.nextInt(-6, 7), 30 * random.nextInt(-6, 7));
    }

    String path() {
        String field = pick(FIELD_NAMES);
        return oneIn(3)
                ? pick(List.of(
                                "items[].%s",
                                "items[].%s",
                                "items[1].%s",
                                "items.%s",
                                "\"x.y\".%s",
                                "%s[]",
                                "%s[0]",
                                "items",
                                "items[]"))
                        .formatted(field)
                : field;
    }

    Filter filter() {
        return oneIn(12) ? Filter.all() : filter(3);
    }

    /** Returns a filter that passes the additional rules for writes. */
    private Filter writeFilter() {
        CollectionSchema schema = model.schema();
        while (true) {
            Filter filter = filter();
            try {
                WriteFilters.check(
                        Update.delete(Selector.where(filter)),
                        schema,
                        (options, text) -> new TextAnalyzer(options).queryTokens(text));
                return filter;
            } catch (ModelException tooWide) {
                // Reads still use such filters.
            }
        }
    }

    private Filter filter(int depth) {
        Supplier<Filter> inner = () -> filter(depth - 1);
        return switch (random.nextInt(depth == 0 ? 8 : 0, 22)) {
            case 0, 1 -> new Filter.And(some(1, 2, inner));
            case 2, 3 -> new Filter.Or(some(1, 3, inner));
            case 4, 5 -> new Filter.Not(inner.get());
            case 6 -> new Filter.AtLeast(random.nextInt(1, 3), some(2, 4, inner));
            case 7 -> Filter.field(oneIn(2) ? "items" : "items[]").nested(inner.get());
            case 8 -> oneIn(2) ? Filter.hasId(some(0, 30, () -> pick(IDS))) : Filter.slice(3, random.nextInt(3));
            case 9 -> Filter.hasVector(oneIn(4) ? "extra0" : pick(model.specs.keySet()));
            case 10 ->
                oneIn(2) ? Filter.field(path()).isEmpty() : new Filter.IsNull(PayloadPath.parse(path()), oneIn(2));
            case 11 -> new Filter.ValuesCount(PayloadPath.parse(path()), bounds(() -> random.nextLong(4)));
            default ->
                comparison(Filter.field(model.indexes.isEmpty() || oneIn(2) ? path() : pick(model.indexes.keySet())));
        };
    }

    private Filter comparison(Field field) {
        IndexType type = typeOf(field.path().toString());
        Supplier<Filter> range = () -> new Filter.Range(field.path(), bounds(() -> (Number) scalar(type)));
        return switch (type) {
            case KEYWORD, UUID, INTEGER ->
                switch (random.nextInt(4)) {
                    case 0 -> new Filter.Match(field.path(), scalar(type));
                    case 1 -> field.in(some(0, 4, () -> scalar(type)));
                    case 2 -> field.except(some(0, 4, () -> scalar(type)));
                    default ->
                        type == IndexType.INTEGER
                                ? range.get()
                                : oneIn(2)
                                        ? field.substring(pick(List.of("ed", "d f", "R")))
                                        : field.startsWith(pick(List.of("", "red", "f", "zü", "0")));
                };
            case FLOAT -> range.get();
            case BOOL -> field.eq(oneIn(2));
            case DATETIME ->
                new Filter.DatetimeRange(
                        field.path(),
                        bounds(() -> NaiveFilter.datetime(pick(TIMES)).findAny().orElseThrow()));
            case TEXT -> new Filter.MatchText(field.path(), words(2), pick(List.of(Filter.TextMode.values())));
            case GEO ->
                switch (random.nextInt(3)) {
                    case 0 -> field.withinRadius(location(), random.nextDouble(1e3, 21e6));
                    case 1 ->
                        field.withinBox(
                                new GeoPoint(
                                        Math.abs(location().lat()), location().lon()),
                                new GeoPoint(
                                        -Math.abs(location().lat()), location().lon()));
                    default ->
                        new Filter.GeoPolygon(
                                field.path(), triangle(15 * random.nextInt(4, 7)), some(0, 1, () -> triangle(30)));
                };
        };
    }

    private static List<GeoPoint> triangle(int size) {
        GeoPoint top = new GeoPoint(size, 0);
        return List.of(top, new GeoPoint(-size, -2 * size), new GeoPoint(-size, 2 * size), top);
    }

    private <T> Bounds<T> bounds(Supplier<T> next) {
        List<T> limits = new ArrayList<>(Collections.nCopies(4, null));
        some(1, 2, next).forEach(limit -> limits.set(random.nextInt(4), limit));
        return new Bounds<>(limits.get(0), limits.get(1), limits.get(2), limits.get(3));
    }

    Update update() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> Update.upsert(some(1, 30, () -> point(pick(IDS))));
            case 2 ->
                new Update.Upsert(
                        some(1, 10, () -> point(pick(IDS))), pick(List.of(Update.Mode.values())), writeFilter());
            case 3 -> {
                String name = pick(model.specs.keySet());
                yield new Update.UpdateVectors(
                        some(1, 5, () -> Point.of(likelyId()).vector(name, vector(name))), writeFilter());
            }
            default ->
                change(
                        oneIn(2)
                                ? Selector.where(writeFilter())
                                : Selector.ids(some(1, 4, this::likelyId).stream()
                                        .distinct()
                                        .toList()));
        };
    }

    Update change(Selector selector) {
        return switch (random.nextInt(12)) {
            case 0 -> Update.delete(selector);
            case 1 -> oneIn(2) ? Update.clearPayload(selector) : Update.overwritePayload(selector, object(1, 0.8));
            case 2, 3 -> Update.setPayload(selector, object(1, 0.2));
            case 4, 5 -> Update.setPayload(selector, object(0, 0.2)).at(path());
            case 6 -> Update.deletePayload(selector, path(), path());
            case 7 -> Update.deleteVectors(selector, pick(model.specs.keySet()));
            case 8, 9 ->
                Update.increment(selector, pick(List.of("n", "counter", path())), (Number)
                        scalar(oneIn(3) ? IndexType.FLOAT : IndexType.INTEGER));
            default ->
                Update.append(
                        selector,
                        oneIn(2) ? "log" : path(),
                        some(1, 2, () -> value("tag")).toArray());
        };
    }

    private PointId likelyId() {
        return pick(model.points.isEmpty() || oneIn(10) ? IDS : model.points.keySet());
    }
}
