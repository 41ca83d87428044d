package io.grape.engine.index;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Field;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Generates payloads, schemas and filters from small sets of awkward values, so that conditions often match. */
final class RandomData {
    private static final List<String> STRINGS = List.of(
            "",
            "a",
            "ab",
            "A",
            "red fox",
            "The Foxes, red",
            "théory",
            "redFox",
            "redfox",
            "A-0",
            "\0",
            "\ud83d",
            "\ud83d\ude00",
            "\ufffd",
            "?",
            "a".repeat(4097) + " fox",
            new UUID(10, 11).toString(),
            new UUID(0, 10).toString(),
            "00000000-",
            "0000000000000000000000000000000A");
    private static final List<Long> INTEGERS =
            List.of(0L, 1L, -1L, 2L, 1L << 53, (1L << 53) + 1, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final List<Double> FLOATS =
            List.of(0.0, -0.0, 1.0, 1.5, -1.0, 0x1p53, 0x1p63, -0x1p63, Double.MIN_VALUE, -Double.MAX_VALUE);
    private static final List<String> DATETIMES = List.of(
            "2024-05-17", "2024-05-17T02:00:00+02", "2024-05-17T00:00:00.0000015Z", "1969-12-31 23:59", "0000-01-01");

    private final Random random;

    RandomData(Random random) {
        this.random = random;
    }

    /** Each field is named after the type that most of its values, conditions and indexes have. */
    CollectionSchema schema() {
        CollectionSchema schema = IndexFixture.BASE_SCHEMA;
        for (IndexType field : IndexType.values()) {
            for (String path : List.of(field.name(), "n[]." + field)) {
                IndexType type = usually(field);
                TextAnalysis analysis = pick(List.of(
                                TextAnalysis.DEFAULT,
                                TextAnalysis.language("english").asciiFolding(true),
                                TextAnalysis.DEFAULT.maxTokenLength(3)))
                        .tokenizer(pick(List.of(TextAnalysis.Tokenizer.values())));
                if (random.nextInt(8) > 0) {
                    PayloadIndex index = type == IndexType.TEXT
                            ? PayloadIndex.text(analysis)
                                    .scoring(random.nextBoolean())
                                    .phraseMatching(random.nextBoolean())
                            : PayloadIndex.of(type);
                    schema = schema.withIndex(
                            path, path.startsWith("n") && random.nextBoolean() ? index.nested("n") : index);
                }
            }
        }
        return schema;
    }

    String payload(int depth) {
        List<String> members = new ArrayList<>();
        for (IndexType field : IndexType.values()) {
            // A member may be absent or repeated.
            members.addAll(several(2, () -> "\"" + field + "\":" + value(field)));
        }
        if (depth > 0) {
            members.add("\"n\":" + several(2, () -> payload(depth - 1)));
        }
        return "{" + String.join(",", members) + "}";
    }

    Vector.Sparse sparse() {
        int[] indices = random.ints(random.nextInt(5), -3, 5).distinct().toArray();
        float[] weights = new float[indices.length];
        for (int i = 0; i < weights.length; i++) {
            weights[i] = pick(List.of(0f, 1f, -1f, 1e30f, 1e-30f, random.nextFloat()));
        }
        return Vector.sparse(indices, weights);
    }

    Number number() {
        return pick(List.<Number>of(pick(INTEGERS), pick(FLOATS)));
    }

    Filter filter(int depth) {
        return switch (depth == 0 ? 5 + random.nextInt(15) : random.nextInt(10)) {
            case 0 -> new Filter.And(several(3, () -> filter(depth - 1)));
            case 1 -> new Filter.Or(several(3, () -> filter(depth - 1)));
            case 2 -> Filter.not(filter(depth - 1));
            case 3 -> new Filter.AtLeast(1 + random.nextInt(2), several(4, () -> filter(depth - 1)));
            case 4 -> Filter.field(pick(List.of("n", "n[]"))).nested(filter(depth - 1));
            case 5 ->
                pick(List.of(
                        Filter.hasId(random.longs(9, 0, 200).toArray()), Filter.hasVector("s"), Filter.slice(2, 1)));
            default -> condition(pick(List.of(IndexType.values())));
        };
    }

    private Filter condition(IndexType type) {
        Field field = Filter.field(pick(List.of("", "", "n[].")) + type);
        PayloadPath path = field.path();
        if (random.nextInt(6) == 0) {
            return pick(
                    List.of(field.isEmpty(), new Filter.IsNull(path, random.nextBoolean()), field.countBetween(0, 1)));
        }
        List<String> strings = several(2, () -> pick(STRINGS));
        List<Long> integers = several(3, () -> pick(INTEGERS));
        Filter range = new Filter.Range(path, bounds(List.of(number(), number())));
        GeoPoint corner = location();
        return switch (usually(type)) {
            case KEYWORD, UUID ->
                pick(List.of(
                        field.in(strings),
                        field.except(strings),
                        field.startsWith(pick(STRINGS)),
                        field.substring(pick(STRINGS))));
            case INTEGER -> pick(List.of(field.in(integers), field.except(integers), range));
            case FLOAT -> pick(List.of(range, range, field.in(integers), field.except(integers)));
            case BOOL -> field.eq(random.nextBoolean());
            case DATETIME ->
                new Filter.DatetimeRange(
                        path, bounds(DATETIMES.stream().map(Datetimes::parse).toList()));
            case TEXT -> new Filter.MatchText(path, pick(STRINGS), pick(List.of(Filter.TextMode.values())));
            case GEO ->
                pick(List.of(
                        field.withinRadius(corner, pick(List.of(1.0, 3e5, corner.distanceMeters(location())))),
                        field.withinBox(corner, location()),
                        field.withinPolygon(corner, location(), location(), location(), corner)));
        };
    }

    private <T> Bounds<T> bounds(List<T> values) {
        int present = 1 << random.nextInt(4) | 1 << random.nextInt(4);
        Function<Integer, T> bound = bit -> (present & bit) == 0 ? null : pick(values);
        return new Bounds<>(bound.apply(1), bound.apply(2), bound.apply(4), bound.apply(8));
    }

    private String value(IndexType type) {
        return switch (random.nextInt(10)) {
            case 0 -> pick(List.of("null", "null", "{}", "18446744073709551617", "{\"lat\":91,\"lon\":0}"));
            case 1, 2 -> several(3, () -> value(type)).toString();
            default ->
                switch (usually(type)) {
                    case KEYWORD, UUID, TEXT -> quote(pick(STRINGS));
                    case INTEGER -> pick(INTEGERS).toString();
                    case FLOAT -> pick(FLOATS).toString();
                    case BOOL -> Boolean.toString(random.nextBoolean());
                    case DATETIME -> quote(pick(DATETIMES));
                    case GEO ->
                        "{\"lat\":" + location().lat() + ",\"lon\":"
                                + location().lon() + "}";
                };
        };
    }

    private static String quote(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            if (c < ' ' || Character.isSurrogate(c)) {
                json.append("\\u%04x".formatted((int) c));
            } else {
                json.append(c);
            }
        }
        return json + "\"";
    }

    private GeoPoint location() {
        return new GeoPoint(
                pick(List.of(-90.0, -0.0, 1e-9, 45.0, 89.0, 90.0)),
                pick(List.of(-180.0, -179.0, 0.0, 3.0, 179.0, 180.0)));
    }

    private IndexType usually(IndexType type) {
        return random.nextInt(5) == 0 ? pick(List.of(IndexType.values())) : type;
    }

    private <T> List<T> several(int max, Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(max + 1)).toList();
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
