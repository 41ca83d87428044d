package io.grape.model.json;

import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.rules.UpdateRules;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The syntax of write operations: an object whose one member names the operation, as in a Qdrant batch.
 *
 * <p>Grape adds {@code increment: {key, by}}, {@code append: {key, values}} and, in any body, {@code if_version}.
 * The printed change feed also has {@code change_shard_key: {shard_key, action}}.
 */
public final class UpdateCodec {
    private UpdateCodec() {}

    /** Encodes one operation. */
    public static ObjectNode encode(Update update) {
        return encodeWith(update, Trees.object());
    }
    /** Decodes one operation. */
    public static Update decode(JsonNode tree) {
        return update(Input.of(tree));
    }

    private static ObjectNode encodeWith(Update update, ObjectNode body) {
        return switch (update) {
            case Update.IfVersion guarded -> encodeWith(guarded.update(), body.put("if_version", guarded.version()));
            case Update.Keyed keyed ->
                encodeWith(keyed.update(), body.set("shard_key", ShardKeyCodec.encodeSelector(keyed.selector())));
            case Update.KeyChange change -> Trees.object("change_shard_key", body.set("action", Trees.scalar(change)));
            case Update.Upsert upsert ->
                Trees.object(
                        "upsert",
                        putPoints(body, upsert.points(), upsert.condition())
                                .set("update_mode", Trees.scalar(upsert.mode())));
            case Update.UpdateVectors vectors ->
                Trees.object("update_vectors", putPoints(body, vectors.points(), vectors.condition()));
            case Update.Delete delete -> Trees.object("delete", putSelector(body, delete));
            case Update.SetPayload set ->
                Trees.object(
                        "set_payload",
                        Trees.putIfPresent(putSelector(body, set), "key", set.key())
                                .set("payload", PackedPayload.of(set.payload())));
            case Update.OverwritePayload overwrite ->
                Trees.object(
                        "overwrite_payload",
                        putSelector(body, overwrite).set("payload", PackedPayload.of(overwrite.payload())));
            case Update.DeletePayload delete ->
                Trees.object(
                        "delete_payload",
                        putSelector(body, delete).set("keys", Trees.array(delete.keys(), Trees::scalar)));
            case Update.ClearPayload clear -> Trees.object("clear_payload", putSelector(body, clear));
            case Update.DeleteVectors delete ->
                Trees.object(
                        "delete_vectors",
                        putSelector(body, delete).set("vector", Trees.array(delete.names(), Trees::scalar)));
            case Update.Increment increment ->
                Trees.object(
                        "increment",
                        putSelector(body, increment)
                                .set("key", Trees.scalar(increment.key()))
                                .set("by", Trees.scalar(increment.delta())));
            case Update.Append append ->
                Trees.object(
                        "append",
                        putSelector(body, append)
                                .set("key", Trees.scalar(append.key()))
                                .set("values", Trees.array(append.values(), value -> value)));
        };
    }

    private static ObjectNode putPoints(ObjectNode body, List<Point> points, Filter condition) {
        return FilterCodec.put(body, "update_filter", condition)
                .set("points", Trees.array(points, PointCodec::encodePoint));
    }

    private static ObjectNode putSelector(ObjectNode body, Update.Selecting update) {
        return switch (update.selector()) {
            case Selector.Ids ids -> body.set("points", Trees.array(ids.ids(), PointCodec::encodeId));
            case Selector.Where where -> body.set("filter", FilterCodec.encode(where.filter()));
        };
    }

    static Update update(Input tagged) {
        String operation = tagged.has("change_shard_key")
                ? "change_shard_key"
                : tagged.variant(
                        "upsert",
                        "update_vectors",
                        "delete",
                        "set_payload",
                        "overwrite_payload",
                        "delete_payload",
                        "clear_payload",
                        "delete_vectors",
                        "increment",
                        "append");
        Input in = tagged.get(operation);
        Update update = switch (operation) {
            case "change_shard_key" -> in.get("action").constant(Update.KeyChange.class);
            case "upsert" -> upsert(in);
            case "update_vectors" ->
                new Update.UpdateVectors(
                        in.get("points").list(PointCodec::pointWithoutPayload),
                        FilterCodec.filter(in.get("update_filter")));
            case "delete" -> new Update.Delete(selector(in));
            case "set_payload" ->
                new Update.SetPayload(
                        selector(in), in.get("payload").payload(), in.get("key").orNull(Input::path));
            case "overwrite_payload" ->
                new Update.OverwritePayload(selector(in), in.get("payload").payload());
            case "delete_payload" ->
                new Update.DeletePayload(selector(in), in.get("keys").list(Input::path));
            case "clear_payload" -> new Update.ClearPayload(selector(in));
            case "delete_vectors" ->
                new Update.DeleteVectors(
                        selector(in), in.get("vector", "vectors").list(Input::string));
            case "increment" ->
                new Update.Increment(
                        selector(in), in.get("key").path(), in.get("by").number());
            default ->
                new Update.Append(
                        selector(in),
                        in.get("key").path(),
                        in.get("values").list(value -> Payloads.value(value.node())));
        };
        // The points of an upsert have been checked one by one.
        return wrap(update instanceof Update.Upsert ? update : UpdateRules.check(update), in);
    }

    private static Update wrap(Update update, Input in) {
        Update guarded =
                in.get("if_version").or(update, version -> UpdateRules.check(update.ifVersion(version.integer())));
        return in.get("shard_key")
                .or(guarded, keys -> UpdateRules.check(guarded.shardKey(ShardKeyCodec.selector(keys))));
    }

    private static Update upsert(Input in) {
        List<Point> points = in.variant("points", "batch").equals("points")
                ? in.get("points").list(PointCodec::point)
                : columns(in.get("batch"));
        return new Update.Upsert(
                points,
                in.get("update_mode").or(Update.Mode.UPSERT, mode -> mode.constant(Update.Mode.class)),
                FilterCodec.filter(in.get("update_filter")));
    }

    private static List<Point> columns(Input in) {
        List<PointId> ids = in.get("ids").list(PointCodec::id);
        Input vectors = in.get("vectors");
        Function<Input, List<Vector>> vectorColumn = values -> column(values, ids.size(), PointCodec::vector);
        Map<String, List<Vector>> named = vectors.node().isObject()
                ? vectors.members(vectorColumn)
                : Map.of(Vector.DEFAULT_NAME, vectorColumn.apply(vectors));
        List<ObjectNode> payloads =
                in.get("payloads").orNull(values -> column(values, ids.size(), Input::payloadOrEmpty));
        return IntStream.range(0, ids.size())
                .mapToObj(row -> {
                    Map<String, Vector> values = new HashMap<>();
                    named.forEach((name, column) -> values.put(name, column.get(row)));
                    return PointCodec.point(
                            ids.get(row), values, payloads == null ? Payloads.empty() : payloads.get(row));
                })
                .toList();
    }

    private static <T> List<T> column(Input in, int ids, Function<Input, T> decoder) {
        List<T> values = in.list(decoder);
        if (values.size() != ids) {
            throw ModelException.invalid(
                    in + " has " + values.size() + " elements for " + ids + " ids; give one per id");
        }
        return values;
    }

    private static Selector selector(Input in) {
        return in.variant("points", "filter").equals("points")
                ? Selector.ids(in.get("points").list(PointCodec::id))
                : Selector.where(FilterCodec.filter(in.get("filter")));
    }
}
