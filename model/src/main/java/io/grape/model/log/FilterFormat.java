package io.grape.model.log;

import io.grape.model.Datetimes;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Field;
import io.grape.model.filter.Filter;
import io.grape.model.json.Input;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Reads the filters in log entries. */
final class FilterFormat {
    private FilterFormat() {}

    static Filter filter(Input in) {
        return in.isPresent() ? clauses(in) : Filter.all();
    }

    private static Filter clauses(Input in) {
        in.allowOnly("must", "should", "must_not", "min_should");
        List<Filter> all = new ArrayList<>(in.get("must").oneOrMany(FilterFormat::condition));
        List<Filter> should = in.get("should").oneOrMany(FilterFormat::condition);
        if (!should.isEmpty()) {
            all.add(Filter.anyOf(should));
        }
        List<Filter> mustNot = in.get("must_not").oneOrMany(FilterFormat::condition);
        if (!mustNot.isEmpty()) {
            all.add(Filter.not(Filter.anyOf(mustNot)));
        }
        Input some = in.get("min_should");
        if (some.isPresent()) {
            all.add(new Filter.AtLeast(
                    some.get("min_count").count(), some.get("conditions").list(FilterFormat::condition)));
        }
        return Filter.allOf(all);
    }

    private static Filter condition(Input in) {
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
            case "has_id" -> Filter.hasId(body.list(PointFormat::id));
            case "has_vector" -> Filter.hasVector(body.string());
            case "slice" ->
                Filter.slice(body.get("total").count(), body.get("index").count());
            case "is_empty" -> new Filter.IsEmpty(body.get("key").path());
            case "is_null" -> new Filter.IsNull(body.get("key").path(), false);
            default -> new Filter.Nested(body.get("key").path(), clauses(body.get("filter")));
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
        List<Filter> tests = in.node().propertyNames().stream()
                .filter(name -> !name.equals("key") && in.has(name))
                .map(name -> test(path, name, in.get(name)))
                .toList();
        if (tests.isEmpty()) {
            throw ModelException.invalid(in + " has a key but no test; add one, such as match or range");
        }
        return Filter.allOf(tests);
    }

    private static Filter test(PayloadPath path, String name, Input in) {
        return switch (name) {
            case "match" -> match(path, in);
            case "range" ->
                in.node().valueStream().anyMatch(JsonNode::isString)
                        ? new Filter.DatetimeRange(path, bounds(in, FilterFormat::datetime))
                        : new Filter.Range(path, bounds(in, Input::exactNumber));
            case "values_count" -> new Filter.ValuesCount(path, bounds(in, Input::integer));
            case "geo_radius" ->
                new Filter.GeoRadius(
                        path, location(in.get("center")), in.get("radius").float64());
            case "geo_bounding_box" ->
                new Filter.GeoBox(path, location(in.get("top_left")), location(in.get("bottom_right")));
            case "geo_polygon" ->
                new Filter.GeoPolygon(
                        path, ring(in.get("exterior")), in.get("interiors").optionalList(FilterFormat::ring));
            default -> {
                Filter test = name.equals("is_empty") ? new Filter.IsEmpty(path) : new Filter.IsNull(path, true);
                yield in.bool() ? test : Filter.not(test);
            }
        };
    }

    private static Filter match(PayloadPath path, Input in) {
        String kind = in.variant("value", "any", "except", "prefix", "text", "text_any", "phrase");
        Input operand = in.get(kind);
        Field field = new Field(path);
        return switch (kind) {
            case "value" -> new Filter.Match(path, operand.key());
            case "any" -> field.in(operand.list(Input::key));
            case "except" -> field.except(operand.list(Input::key));
            case "prefix" -> field.startsWith(operand.string());
            case "text" -> field.text(operand.string());
            case "text_any" -> field.textAny(operand.string());
            default -> field.phrase(operand.string());
        };
    }

    private static Instant datetime(Input in) {
        return Datetimes.parse(in.string());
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
        return in.get("points").list(FilterFormat::location);
    }

    private static GeoPoint location(Input in) {
        return new GeoPoint(in.get("lat").float64(), in.get("lon").float64());
    }
}
