package io.grape.model.json;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Field;
import io.grape.model.filter.Filter;
import io.grape.model.rules.FilterRules;
import io.grape.model.rules.ValueRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The syntax of filters. Decoding flattens nested conjunctions and disjunctions. */
public final class FilterCodec {
    private FilterCodec() {}

    /** Encodes a filter as an object of clauses. */
    public static ObjectNode encode(Filter filter) {
        boolean clause = filter instanceof Filter.And
                || (filter instanceof Filter.Or or && !or.filters().isEmpty())
                || filter instanceof Filter.Not
                || filter instanceof Filter.AtLeast;
        return clause ? encodeCondition(filter) : Trees.object("must", encodeAll(List.of(filter)));
    }

    /** Decodes an object of clauses. A missing or null node matches every point. */
    public static Filter decode(JsonNode tree) {
        return filter(Input.of(tree));
    }

    static ObjectNode put(ObjectNode tree, String name, Filter filter) {
        return filter.isAll() ? tree : tree.set(name, encode(filter));
    }

    static ObjectNode encodeCondition(Filter filter) {
        return switch (filter) {
            case Filter.And and -> Trees.object("must", encodeAll(and.filters()));
            // An empty "should" would match everything.
            case Filter.Or or ->
                or.filters().isEmpty()
                        ? encodeCondition(Filter.hasId())
                        : Trees.object("should", encodeAll(or.filters()));
            case Filter.Not not -> Trees.object("must_not", encodeAll(List.of(not.filter())));
            case Filter.AtLeast some ->
                Trees.object(
                        "min_should",
                        Trees.object("conditions", encodeAll(some.filters())).put("min_count", some.count()));
            case Filter.HasId has -> Trees.object("has_id", Trees.array(has.ids(), PointCodec::encodeId));
            case Filter.HasVector has -> Trees.object().put("has_vector", has.name());
            case Filter.Slice slice ->
                Trees.object("slice", Trees.object().put("total", slice.total()).put("index", slice.index()));
            case Filter.OnField field -> encodeField(field);
        };
    }

    private static ObjectNode encodeField(Filter.OnField field) {
        ObjectNode key = Trees.object("key", Trees.scalar(field.path()));
        return switch (field) {
            case Filter.Match match -> key.set("match", Trees.object("value", Trees.scalar(match.value())));
            case Filter.MatchAny any -> key.set("match", Trees.object("any", Trees.array(any.values(), Trees::scalar)));
            case Filter.MatchExcept except ->
                key.set("match", Trees.object("except", Trees.array(except.values(), Trees::scalar)));
            case Filter.MatchPrefix match -> key.set("match", Trees.object().put("prefix", match.prefix()));
            case Filter.MatchSubstring match -> key.set("match", Trees.object().put("substring", match.substring()));
            case Filter.MatchText match -> key.set("match", Trees.object().put(member(match.mode()), match.text()));
            case Filter.Range range -> key.set("range", encodeBounds(range.bounds()));
            case Filter.DatetimeRange range -> key.set("range", encodeBounds(range.bounds()));
            case Filter.ValuesCount count -> key.set("values_count", encodeBounds(count.bounds()));
            case Filter.IsEmpty empty -> Trees.object("is_empty", Trees.object("key", Trees.scalar(empty.path())));
            case Filter.IsNull isNull -> isNull.inArrays() ? key.put("is_null", true) : Trees.object("is_null", key);
            case Filter.GeoRadius circle ->
                key.set(
                        "geo_radius",
                        Trees.object("center", encodeLocation(circle.center())).put("radius", circle.radiusMeters()));
            case Filter.GeoBox box ->
                key.set(
                        "geo_bounding_box",
                        Trees.object("top_left", encodeLocation(box.topLeft()))
                                .set("bottom_right", encodeLocation(box.bottomRight())));
            case Filter.GeoPolygon polygon ->
                key.set(
                        "geo_polygon",
                        Trees.object("exterior", encodeRing(polygon.exterior()))
                                .set("interiors", Trees.array(polygon.interiors(), FilterCodec::encodeRing)));
            case Filter.Nested nested -> Trees.object("nested", key.set("filter", encode(nested.filter())));
        };
    }

    private static String member(Filter.TextMode mode) {
        return switch (mode) {
            case ALL -> "text";
            case ANY -> "text_any";
            case PHRASE -> "phrase";
        };
    }

    private static JsonNode encodeAll(List<Filter> filters) {
        return Trees.array(filters, FilterCodec::encodeCondition);
    }

    private static JsonNode encodeBounds(Bounds<?> bounds) {
        ObjectNode tree = Trees.object();
        Trees.putIfPresent(tree, "gt", bounds.gt());
        Trees.putIfPresent(tree, "gte", bounds.gte());
        Trees.putIfPresent(tree, "lt", bounds.lt());
        return Trees.putIfPresent(tree, "lte", bounds.lte());
    }

    private static JsonNode encodeRing(List<GeoPoint> ring) {
        return Trees.object("points", Trees.array(ring, FilterCodec::encodeLocation));
    }

    static JsonNode encodeLocation(GeoPoint location) {
        return Trees.object().put("lat", location.lat()).put("lon", location.lon());
    }

    static Filter filter(Input in) {
        return in.isPresent() ? clauses(in) : Filter.all();
    }

    private static Filter clauses(Input in) {
        in.allowOnly("must", "should", "must_not", "min_should");
        List<Filter> all = new ArrayList<>(in.get("must").oneOrMany(FilterCodec::condition));
        List<Filter> should = in.get("should").oneOrMany(FilterCodec::condition);
        if (!should.isEmpty()) {
            all.add(FilterRules.checkSize(Filter.anyOf(should)));
        }
        List<Filter> mustNot = in.get("must_not").oneOrMany(FilterCodec::condition);
        if (!mustNot.isEmpty()) {
            all.add(FilterRules.checkSize(Filter.not(FilterRules.checkSize(Filter.anyOf(mustNot)))));
        }
        Input some = in.get("min_should");
        if (some.isPresent()) {
            all.add(FilterRules.check(new Filter.AtLeast(
                    some.having("conditions", "min_count").get("min_count").count(),
                    some.get("conditions").list(FilterCodec::condition))));
        }
        return FilterRules.checkSize(Filter.allOf(all));
    }

    static Filter condition(Input in) {
        if (in.has("key")) {
            return field(in);
        }
        String[] kinds = {"has_id", "has_vector", "slice", "is_empty", "is_null", "nested"};
        if (Arrays.stream(kinds).noneMatch(in::has)) {
            return clauses(in);
        }
        in.allowOnly(kinds);
        String kind = in.variant(kinds);
        Input body = in.get(kind);
        return switch (kind) {
            case "has_id" -> FilterRules.check(Filter.hasId(body.list(PointCodec::id)));
            case "has_vector" -> Filter.hasVector(body.string());
            case "slice" -> {
                Input total = body.having("total", "index").get("total");
                total.require(total.count() > 0, "a positive integer");
                yield FilterRules.check(
                        Filter.slice(total.count(), body.get("index").count()));
            }
            case "is_empty" -> new Filter.IsEmpty(body.having("key").get("key").path());
            case "is_null" -> new Filter.IsNull(body.having("key").get("key").path(), false);
            default ->
                FilterRules.checkSize(new Filter.Nested(
                        body.having("key", "filter").get("key").path(), clauses(body.get("filter"))));
        };
    }

    /** Decodes a key with its tests, all of which must hold. */
    private static Filter field(Input in) {
        in.allowOnly(
                "key",
                "match",
                "range",
                "values_count",
                "geo_radius",
                "geo_bounding_box",
                "geo_polygon",
                "is_empty",
                "is_null");
        PayloadPath path = in.get("key").path();
        List<Filter> tests = new ArrayList<>(1);
        for (String name : in.node().propertyNames()) {
            if (!name.equals("key") && in.has(name)) {
                tests.add(FilterRules.check(test(path, name, in.get(name))));
            }
        }
        if (tests.isEmpty()) {
            throw ModelException.invalid(in + " has a key but no test; add one, such as match or range");
        }
        return FilterRules.checkSize(Filter.allOf(tests));
    }

    private static Filter test(PayloadPath path, String name, Input in) {
        return switch (name) {
            case "match" -> match(path, in);
            case "range" ->
                in.node().valueStream().anyMatch(JsonNode::isString)
                        ? new Filter.DatetimeRange(path, bounds(in, bound -> Datetimes.parse(bound.string())))
                        : new Filter.Range(path, FilterRules.checkBounds(bounds(in, Input::exactNumber)));
            case "values_count" -> new Filter.ValuesCount(path, bounds(in, Input::integer));
            case "geo_radius" ->
                new Filter.GeoRadius(
                        path,
                        vertex(in.having("center", "radius").get("center")),
                        in.get("radius").float64());
            case "geo_bounding_box" ->
                new Filter.GeoBox(
                        path,
                        vertex(in.having("top_left", "bottom_right").get("top_left")),
                        vertex(in.get("bottom_right")));
            case "geo_polygon" ->
                new Filter.GeoPolygon(
                        path,
                        ring(in.having("exterior", "interiors").get("exterior")),
                        in.get("interiors").optionalList(FilterCodec::ring));
            case "is_empty" -> in.bool() ? new Filter.IsEmpty(path) : hasValue(path);
            default -> in.bool() ? new Filter.IsNull(path, true) : Filter.not(new Filter.IsNull(path, true));
        };
    }

    /** A count uses no index. But under a nested index, an array can have both an empty element and another one. */
    private static Filter hasValue(PayloadPath path) {
        return path.steps().contains(new PayloadPath.Each())
                ? new Filter.ValuesCount(path, new Bounds<>(0L, null, null, null))
                : Filter.not(new Filter.IsEmpty(path));
    }

    private static Filter match(PayloadPath path, Input in) {
        String kind = in.variant("value", "any", "except", "prefix", "substring", "text", "text_any", "phrase");
        Input operand = in.having(kind).get(kind);
        Field field = new Field(path);
        return switch (kind) {
            case "value" -> new Filter.Match(path, operand.key());
            case "any" -> field.in(operand.list(Input::key));
            case "except" -> field.except(operand.list(Input::key));
            case "prefix" -> field.startsWith(operand.string());
            case "substring" -> field.substring(operand.string());
            case "text" -> field.text(operand.string());
            case "text_any" -> field.textAny(operand.string());
            default -> field.phrase(operand.string());
        };
    }

    private static <T> Bounds<T> bounds(Input in, Function<Input, T> bound) {
        in.allowOnly("gt", "gte", "lt", "lte");
        return new Bounds<>(
                in.get("gt").orNull(bound),
                in.get("gte").orNull(bound),
                in.get("lt").orNull(bound),
                in.get("lte").orNull(bound));
    }

    private static List<GeoPoint> ring(Input in) {
        return in.having("points").get("points").list(FilterCodec::vertex);
    }

    static GeoPoint location(Input in) {
        return ValueRules.check(
                new GeoPoint(in.get("lat").float64(), in.get("lon").float64()));
    }

    private static GeoPoint vertex(Input in) {
        return location(in.having("lat", "lon"));
    }
}
