package io.grape.engine.filter;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.util.List;

/**
 * Reads what identifies the rows of a collection with shard keys. Stored ids are hashes, so every lookup compares the key
 * or id that the row holds. Stateless; the view and the scratch row belong to the caller's thread.
 */
public final class KeyedRows {
    private KeyedRows() {}

    /** Returns the key and the application's id of a point. */
    public static KeyedId identity(StoreView view, int row, Row scratch) {
        return identity(view.read(row, Column.KEYED_ID.id(), scratch));
    }

    /** Returns the key and the application's id of a point that was read with {@link Column#KEYED_ID}. */
    public static KeyedId identity(Row point) {
        int column = Column.KEYED_ID.id();
        return KeyedId.fromBytes(point.array(), point.offset(column), point.length(column));
    }

    /** Returns the application's id of a point. Only a UUID has to be read. */
    public static PointId pointId(StoreView view, int row, Row scratch) {
        return StoredIds.isUuid(view.idHigh(row)) ? identity(view, row, scratch).id() : PointId.of(view.idLow(row));
    }

    /** Returns the key of a key record. */
    public static ShardKey key(StoreView view, int row, Row scratch) {
        return key(view.read(row, Column.SHARD_KEY.id(), scratch));
    }

    /** Returns the key of a key record that was read with {@link Column#SHARD_KEY}. */
    public static ShardKey key(Row keyRecord) {
        int column = Column.SHARD_KEY.id();
        return ShardKey.fromBytes(keyRecord.array(), keyRecord.offset(column), keyRecord.length(column));
    }

    /** Returns whether the store has the record of exactly this key. */
    public static boolean exists(StoreView view, StoredIds ids, Row scratch) {
        PointId stored = ids.keyRecord();
        int row = view.find(stored.high(), stored.low());
        return row != StoreView.NO_ROW && key(view, row, scratch).equals(ids.key());
    }

    /** Returns those of the keys that {@linkplain #exists exist}. A read finds nothing under the others. */
    public static List<StoredIds> existing(StoreView view, List<StoredIds> keys) {
        Row scratch = new Row();
        return keys.stream().filter(key -> exists(view, key, scratch)).toList();
    }

    /** Returns the live row of a point of an existing key, or {@link StoreView#NO_ROW}. */
    public static int find(StoreView view, StoredIds ids, PointId id, Row scratch) {
        PointId stored = ids.of(id);
        int row = view.find(stored.high(), stored.low());
        return row != StoreView.NO_ROW && pointId(view, row, scratch).equals(id) ? row : StoreView.NO_ROW;
    }

    /**
     * Returns whether a row that was found by the hash of a key or id holds that very value. A damaged value counts as
     * equal, because the row could otherwise be neither replaced nor deleted.
     */
    public static boolean holds(StoreView view, int row, Column column, byte[] value, Row scratch) {
        try {
            return view.read(row, column.id(), scratch).hasOpaque(column, value);
        } catch (DamagedPointException recordedByStore) {
            return true;
        }
    }

    /** Returns the error for a key or point whose stored id is taken. It does not name the other, which may be a secret. */
    public static GrapeException collision(String subject) {
        return new GrapeException(
                ErrorCode.BAD_REQUEST, subject + " has the same hash as an existing one; choose another value");
    }

    /** Returns the id and key of a row for a report on damage, or as much of them as can still be read. */
    public static String describe(StoreView view, int row) {
        PointId stored = new PointId(view.idHigh(row), view.idLow(row));
        if (StoredIds.isKeyRecord(stored.high())) {
            return stored + " (the record of a shard key)";
        }
        try {
            return identity(view, row, new Row()).toString();
        } catch (DamagedPointException | ModelException unreadable) {
            return (StoredIds.isUuid(stored.high()) ? stored + " (stored id)" : Long.toUnsignedString(stored.low()))
                    + " of an unreadable shard key";
        }
    }

    /** Returns the error for a write that needs a key that does not exist. */
    public static GrapeException unknownKey(ShardKey key) {
        return new GrapeException(
                ErrorCode.UNKNOWN_SHARD_KEY,
                ErrorDetails.about(key.toString()),
                "Shard key " + key + " not found; check the key or create it first");
    }
}
