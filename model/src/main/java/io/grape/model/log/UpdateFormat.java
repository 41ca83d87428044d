package io.grape.model.log;

import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.json.Input;
import io.grape.model.key.ShardKey;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ObjectNode;

/** Reads the operations of an {@code Update} entry. */
final class UpdateFormat {
    private UpdateFormat() {}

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
                        in.get("points").list(PointFormat::point), FilterFormat.filter(in.get("update_filter")));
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
        Update guarded =
                in.has("if_version") ? update.ifVersion(in.get("if_version").integer()) : update;
        return in.has("shard_key") ? guarded.shardKey(shardKey(in.get("shard_key"))) : guarded;
    }

    /** The client resolves lists and fallbacks, because their keys may be in different groups. */
    private static ShardKey shardKey(Input in) {
        if (in.node().isString()) {
            return ShardKey.of(in.string());
        }
        String expected = "a string or an integer from 0 to 2^64-1";
        in.require(in.node().isIntegralNumber(), expected);
        BigInteger number = in.node().bigIntegerValue();
        in.require(number.signum() >= 0 && number.bitLength() <= Long.SIZE, expected);
        return ShardKey.of(number.longValue());
    }

    private static Update upsert(Input in) {
        List<Point> points = in.variant("points", "batch").equals("points")
                ? in.get("points").list(PointFormat::point)
                : columns(in.get("batch"));
        return new Update.Upsert(
                points,
                in.get("update_mode").or(Update.Mode.UPSERT, mode -> mode.constant(Update.Mode.class)),
                FilterFormat.filter(in.get("update_filter")));
    }

    private static List<Point> columns(Input in) {
        List<PointId> ids = in.get("ids").list(PointFormat::id);
        Input vectors = in.get("vectors");
        Function<Input, List<Vector>> vectorColumn = values -> column(values, ids.size(), PointFormat::vector);
        Map<String, List<Vector>> named = vectors.node().isObject()
                ? vectors.members(vectorColumn)
                : Map.of(Vector.DEFAULT_NAME, vectorColumn.apply(vectors));
        List<ObjectNode> payloads =
                in.get("payloads").orNull(values -> column(values, ids.size(), Input::payloadOrEmpty));
        return IntStream.range(0, ids.size())
                .mapToObj(row -> {
                    Map<String, Vector> values = new HashMap<>();
                    named.forEach((name, column) -> values.put(name, column.get(row)));
                    return new Point(ids.get(row), values, payloads == null ? Payloads.empty() : payloads.get(row));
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
                ? Selector.ids(in.get("points").list(PointFormat::id))
                : Selector.where(FilterFormat.filter(in.get("filter")));
    }
}
