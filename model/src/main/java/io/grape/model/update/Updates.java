package io.grape.model.update;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/** Checks and divides {@linkplain Update operations}. Clients and replicas share these rules. */
public final class Updates {
    /** Maximum size of a payload, as compact JSON. */
    public static final int MAX_PAYLOAD_BYTES = 4 << 20;

    /** Larger vectors could overflow a float32 score. Slightly below the storage limit, to allow for rounding. */
    public static final double MAX_NORM = 6.5e18;

    private Updates() {}

    /** Returns the operation without its version condition. */
    public static Update unconditional(Update update) {
        return switch (update) {
            case Update.IfVersion conditional -> conditional.update();
            case Update.Keyed keyed -> unconditional(keyed.update()).shardKey(keyed.selector());
            default -> update;
        };
    }

    /** Keeps the last point of each id in a conditional upsert, because an earlier one would decide its condition. */
    public static Update withoutRepeatedIds(Update update) {
        return switch (update) {
            case Update.Keyed keyed -> withoutRepeatedIds(keyed.update()).shardKey(keyed.selector());
            case Update.Upsert upsert
            when upsert.mode() == Update.Mode.INSERT_ONLY || !upsert.condition().isAll() -> {
                Map<PointId, Point> last = new LinkedHashMap<>();
                upsert.points().forEach(point -> last.put(point.id(), point));
                yield new Update.Upsert(List.copyOf(last.values()), upsert.mode(), upsert.condition());
            }
            default -> update;
        };
    }

    /** Returns the operation without its shard keys. */
    public static Update unkeyed(Update update) {
        return switch (update) {
            case Update.Keyed keyed -> keyed.update();
            case Update.IfVersion(Update.Keyed keyed, long version) ->
                keyed.update().ifVersion(version);
            default -> update;
        };
    }

    /** Returns the operation without its version condition and its shard keys. */
    public static Update unwrapped(Update update) {
        return unconditional(unkeyed(update));
    }

    /** Returns the shard keys that the operation selects, or null if it names none. */
    public static @Nullable ShardKeySelector shardKeys(Update update) {
        return switch (update) {
            case Update.Keyed keyed -> keyed.selector();
            case Update.IfVersion conditional -> shardKeys(conditional.update());
            default -> null;
        };
    }

    /** Returns the operation's shard key, or null unless it lists exactly one. */
    public static @Nullable ShardKey onlyShardKey(Update update) {
        return shardKeys(update) instanceof ShardKeySelector.Keys(List<ShardKey> keys) && keys.size() == 1
                ? keys.getFirst()
                : null;
    }

    /**
     * Checks that an operation names shard keys if and only if the collection has them.
     *
     * @throws ModelException with {@code BAD_REQUEST}
     */
    public static void checkSharding(Update update, CollectionSchema schema) {
        boolean hasKeys = shardKeys(update) != null;
        if (schema.sharding() == Sharding.BY_KEY && !hasKeys) {
            throw ModelException.badRequest(
                    "Shard key not specified: the collection has custom sharding; give every write a shard key");
        }
        if (schema.sharding() == Sharding.BY_ID && (hasKeys || update instanceof Update.KeyChange)) {
            throw ModelException.badRequest("the collection is sharded by point id and has no shard keys; omit the key,"
                    + " or create a collection with sharding_method custom");
        }
    }

    /** Returns the filter that selects the operation's points, or null if it lists them. */
    public static @Nullable Filter filter(Update update) {
        return unkeyed(update) instanceof Update.Selecting selecting
                        && selecting.selector() instanceof Selector.Where where
                ? where.filter()
                : null;
    }

    /** Returns the filter that selects an operation's points, or the condition on its listed points, or null. */
    static @Nullable Filter filterOrCondition(Update update) {
        return switch (unwrapped(update)) {
            case Update.Upsert upsert -> upsert.condition();
            case Update.UpdateVectors vectors -> vectors.condition();
            default -> filter(update);
        };
    }

    /** Returns the points of an upsert or vector update; empty for other operations. */
    public static List<Point> points(Update update) {
        return switch (unwrapped(update)) {
            case Update.Upsert upsert -> upsert.points();
            case Update.UpdateVectors vectors -> vectors.points();
            default -> List.of();
        };
    }

    /** Returns the operation with each of its {@link #points} replaced. */
    public static Update mapPoints(Update update, UnaryOperator<Point> mapper) {
        return switch (update) {
            case Update.Upsert upsert ->
                new Update.Upsert(upsert.points().stream().map(mapper).toList(), upsert.mode(), upsert.condition());
            case Update.UpdateVectors vectors ->
                new Update.UpdateVectors(vectors.points().stream().map(mapper).toList(), vectors.condition());
            case Update.IfVersion conditional ->
                mapPoints(conditional.update(), mapper).ifVersion(conditional.version());
            case Update.Keyed keyed -> mapPoints(keyed.update(), mapper).shardKey(keyed.selector());
            default -> update;
        };
    }

    /** Returns the ids that the operation lists, in order; empty if it selects by filter. */
    public static List<PointId> ids(Update update) {
        return unwrapped(update) instanceof Update.Selecting selecting
                        && selecting.selector() instanceof Selector.Ids listed
                ? listed.ids()
                : points(update).stream().map(Point::id).toList();
    }

    /** Restricts an operation that lists its points to the given positions in {@link #ids}. */
    public static Update subset(Update update, List<Integer> positions) {
        return switch (update) {
            case Update.Upsert upsert ->
                new Update.Upsert(pick(upsert.points(), positions), upsert.mode(), upsert.condition());
            case Update.UpdateVectors vectors ->
                new Update.UpdateVectors(pick(vectors.points(), positions), vectors.condition());
            case Update.Selecting selecting -> selecting.selector(Selector.ids(pick(ids(update), positions)));
            case Update.IfVersion conditional ->
                subset(conditional.update(), positions).ifVersion(conditional.version());
            case Update.Keyed keyed -> subset(keyed.update(), positions).shardKey(keyed.selector());
            case Update.KeyChange change -> change;
        };
    }

    private static <T> List<T> pick(List<T> items, List<Integer> positions) {
        return positions.stream().map(items::get).toList();
    }

    /**
     * Checks the names, kinds, dimensions and norms of the operation's vectors.
     *
     * @throws ModelException if a vector does not fit the schema
     */
    public static void checkVectors(Update update, CollectionSchema schema) {
        if (unwrapped(update) instanceof Update.DeleteVectors delete) {
            delete.names().forEach(schema::column);
        }
        for (Point point : points(update)) {
            String owner = "point " + point.id();
            point.vectors().forEach((name, vector) -> {
                switch (schema.column(name).check(owner, vector)) {
                    case Vector.Dense dense -> checkNorms(owner, dense.values());
                    case Vector.Sparse sparse -> checkNorms(owner, sparse.values());
                    case Vector.Multi multi -> checkNorms(owner, multi.rows());
                    default -> {} // BM25 weights are bounded.
                }
            });
        }
    }

    private static void checkNorms(String owner, float[]... rows) {
        for (float[] row : rows) {
            double squaredNorm = squaredNorm(row);
            if (squaredNorm > MAX_NORM * MAX_NORM) {
                throw new ModelException(
                        ErrorCode.NOT_FINITE,
                        owner + " has a vector of norm " + Math.sqrt(squaredNorm) + ", but the maximum is " + MAX_NORM
                                + "; scale it down");
            }
        }
    }

    /** Returns the sum of the squares of a vector's components. */
    public static double squaredNorm(float[] vector) {
        double sum = 0;
        for (float component : vector) {
            sum += (double) component * component;
        }
        return sum;
    }

    /**
     * Checks that the payloads that the operation carries can be stored.
     *
     * @throws ModelException like {@link #storedForm}
     */
    public static void checkPayloads(Update update) {
        switch (unwrapped(update)) {
            case Update.SetPayload set -> storedForm("a selected point", set.payload());
            case Update.OverwritePayload overwrite -> storedForm("a selected point", overwrite.payload());
            default -> points(update).forEach(Updates::checkPayload);
        }
    }

    private static void checkPayload(Point point) {
        if (Payloads.mayBeUnreadable(point.payload(), Payloads.size(point.payload()))) {
            storedForm("point " + point.id(), point.payload());
        }
    }

    /**
     * Returns the bytes to store for a payload.
     *
     * @param owner names the point in an error message
     * @throws ModelException if the payload is too large or too deep, or could not be read back
     */
    public static byte[] storedForm(String owner, ObjectNode payload) {
        try {
            Payloads.check(payload);
        } catch (ModelException cause) {
            throw new ModelException(cause.code(), cause.details(), owner + ": " + cause.getMessage());
        }
        try {
            return Payloads.toReadableBytes(payload, bytes -> checkPayloadSize(owner, bytes));
        } catch (JacksonException cause) {
            throw ModelException.malformed(owner + ": payload is not valid JSON: " + cause.getOriginalMessage());
        }
    }

    /** Throws a {@link ModelException} with {@code PAYLOAD_TOO_LARGE} if {@code bytes} exceeds the limit. */
    public static void checkPayloadSize(String owner, long bytes) {
        if (bytes > MAX_PAYLOAD_BYTES) {
            throw new ModelException(
                    ErrorCode.PAYLOAD_TOO_LARGE,
                    owner + " would have a payload of at least " + bytes + " bytes, but the maximum is "
                            + MAX_PAYLOAD_BYTES
                            + "; store large documents elsewhere and put a reference in the payload");
        }
    }

    /** Returns whether an operation may store a new point, for which its shard key must exist. */
    public static boolean mayInsert(Update update) {
        return unwrapped(update) instanceof Update.Upsert upsert && upsert.mode() != Update.Mode.UPDATE_ONLY;
    }
}
