package io.grape.model.update;

import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One write operation. Selectors and conditions are evaluated when the operation is applied.
 *
 * {@snippet :
 * films.update(Update.increment(Selector.ids(7), "views", 1), Update.delete(Selector.where(field("year").lt(1950))));
 * films.update(Update.setPayload(Selector.ids(7), Map.of("seen", true)).ifVersion(hit.version()));
 * }
 */
public sealed interface Update {
    /** Inserts points, or replaces them whole. */
    static Upsert upsert(Point... points) {
        return upsert(List.of(points));
    }
    /** Inserts points, or replaces them whole. */
    static Upsert upsert(List<Point> points) {
        return new Upsert(points, Mode.UPSERT, Filter.all());
    }
    /** Deletes points. */
    static Delete delete(Selector selector) {
        return new Delete(selector);
    }
    /** Merges members into the payload. A null value removes its member. */
    static SetPayload setPayload(Selector selector, Map<String, ?> members) {
        return new SetPayload(selector, Payloads.of(members), null);
    }
    /** Replaces the payload. */
    static OverwritePayload overwritePayload(Selector selector, Map<String, ?> payload) {
        return new OverwritePayload(selector, Payloads.of(payload));
    }
    /** Removes the values at {@code paths} from the payload. */
    static DeletePayload deletePayload(Selector selector, String... paths) {
        return new DeletePayload(selector, PayloadPath.list(paths));
    }
    /** Empties the payload. */
    static ClearPayload clearPayload(Selector selector) {
        return new ClearPayload(selector);
    }
    /** Replaces the vectors that {@code points} carry, and keeps their other vectors and their payloads. */
    static UpdateVectors updateVectors(Point... points) {
        return new UpdateVectors(List.of(points), Filter.all());
    }
    /** Removes the named vectors and keeps the points. */
    static DeleteVectors deleteVectors(Selector selector, String... names) {
        return new DeleteVectors(selector, List.of(names));
    }
    /** Atomically adds {@code delta} to the number at {@code path}, which counts as 0 if missing. */
    static Increment increment(Selector selector, String path, Number delta) {
        return new Increment(selector, PayloadPath.parse(path), delta);
    }
    /** Atomically appends {@code values} to the array at {@code path}, which counts as empty if missing. */
    static Append append(Selector selector, String path, Object... values) {
        return new Append(
                selector,
                PayloadPath.parse(path),
                Arrays.stream(values).map(Payloads::value).toList());
    }

    /**
     * Confines this operation to a shard key, or repeats it under several. A collection with custom sharding requires
     * this, and others reject it. An upsert creates a key that does not exist, and other operations find no points under it.
     */
    default Keyed shardKey(ShardKeySelector selector) {
        return new Keyed(this, selector);
    }

    /** Confines this operation to one shard key; see {@link #shardKey(ShardKeySelector)}. */
    default Keyed shardKey(ShardKey key) {
        return shardKey(ShardKeySelector.of(key));
    }

    /**
     * Makes this operation a compare-and-set. It must name exactly one point by id, and fails with
     * {@code VERSION_MISMATCH} unless that point has {@code version}. Version 0 means that the point does not exist.
     */
    default IfVersion ifVersion(long version) {
        return new IfVersion(this, version);
    }

    /** Which points an upsert writes. The others are skipped without an error. */
    enum Mode {
        /** New points, and existing points that meet the condition. */
        UPSERT,
        /** New points only; the condition plays no part. */
        INSERT_ONLY,
        /** Only existing points that meet the condition. */
        UPDATE_ONLY
    }

    /** Writes whole points. The condition is tested on the stored point. */
    record Upsert(List<Point> points, Mode mode, Filter condition) implements Update {
        public Upsert {
            points = List.copyOf(points);
        }
        /** Returns a copy with the given mode. */
        public Upsert mode(Mode mode) {
            return new Upsert(points, mode, condition);
        }

        /** Returns a copy that replaces only the stored points that match. */
        public Upsert condition(Filter condition) {
            return new Upsert(points, mode, condition);
        }
    }
    /** Replaces some vectors of the stored points that meet the condition. */
    record UpdateVectors(List<Point> points, Filter condition) implements Update {
        public UpdateVectors {
            points = List.copyOf(points);
        }
        /** Returns a copy that changes only the stored points that match. */
        public UpdateVectors condition(Filter condition) {
            return new UpdateVectors(points, condition);
        }
    }
    /** An operation that makes the same change to every selected point. */
    sealed interface Selecting extends Update {
        /** Returns the points to change. */
        Selector selector();
        /** Returns a copy that changes other points. */
        default Selecting selector(Selector selector) {
            return switch (this) {
                case Delete unused -> new Delete(selector);
                case SetPayload set -> new SetPayload(selector, set.payload(), set.key());
                case OverwritePayload overwrite -> new OverwritePayload(selector, overwrite.payload());
                case DeletePayload delete -> new DeletePayload(selector, delete.keys());
                case ClearPayload unused -> new ClearPayload(selector);
                case DeleteVectors delete -> new DeleteVectors(selector, delete.names());
                case Increment increment -> new Increment(selector, increment.key(), increment.delta());
                case Append append -> new Append(selector, append.key(), append.values());
            };
        }
    }
    /** Deletes points. */
    record Delete(Selector selector) implements Selecting {}
    /** Merges members into the object at {@code key}, or into the payload itself if it is null. */
    record SetPayload(
            Selector selector, ObjectNode payload, @Nullable PayloadPath key) implements Selecting {

        /** Returns a copy that merges into the object at {@code path}, creating it if necessary. */
        public SetPayload at(String path) {
            return new SetPayload(selector, payload, PayloadPath.parse(path));
        }
    }
    /** Replaces the payload. */
    record OverwritePayload(Selector selector, ObjectNode payload) implements Selecting {}

    /** Removes values from the payload; absent ones are ignored. */
    record DeletePayload(Selector selector, List<PayloadPath> keys) implements Selecting {
        public DeletePayload {
            keys = List.copyOf(keys);
        }
    }
    /** Empties the payload. */
    record ClearPayload(Selector selector) implements Selecting {}
    /** Removes named vectors. */
    record DeleteVectors(Selector selector, List<String> names) implements Selecting {
        public DeleteVectors {
            names = names.stream().distinct().toList();
        }
    }
    /** Adds {@code delta}, a Long or a Double, to a number in the payload. */
    record Increment(Selector selector, PayloadPath key, Number delta) implements Selecting {
        public Increment {
            if (delta instanceof Long || delta instanceof Integer || delta instanceof Short || delta instanceof Byte) {
                delta = delta.longValue();
            } else {
                delta = delta.doubleValue();
            }
        }
    }
    /** Appends values to an array in the payload. */
    record Append(Selector selector, PayloadPath key, List<JsonNode> values) implements Selecting {
        public Append {
            values = List.copyOf(values);
        }
    }
    /** An operation on the {@linkplain #shardKey shard key} itself. Creating or deleting a key counts as one change. */
    enum KeyChange implements Update {
        /** Creates the key, or fails with {@code SHARD_KEY_EXISTS}. */
        CREATE,
        /** Creates the key unless it exists. */
        CREATE_IF_ABSENT,
        /**
         * Deletes the key's first {@link #SHRINK_POINTS} points in the order of their stored ids, so that deleting a large
         * key does not delay the group's other writes. It must be the only operation of its request.
         */
        SHRINK,
        /** Deletes the key and all of its points, at the cost of a delete by filter. {@link #SHRINK} a large key first. */
        DELETE;

        /** Part of the meaning of committed entries, so it must not change. */
        public static final int SHRINK_POINTS = 16_384;
    }

    /** An operation under shard keys; see {@link Update#shardKey}. In the log and the change feed it has exactly one. */
    record Keyed(Update update, ShardKeySelector selector) implements Update {}

    /** A compare-and-set; see {@link Update#ifVersion}. */
    record IfVersion(Update update, long version) implements Update {

        /** Returns the id of the point whose version is compared. */
        public PointId id() {
            return Updates.ids(update).getFirst();
        }
    }
}
