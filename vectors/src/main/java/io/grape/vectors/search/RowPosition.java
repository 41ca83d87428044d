package io.grape.vectors.search;

import io.grape.platform.HotPath;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import java.nio.ByteOrder;

/**
 * The place of a row in an order by id: a section, the two halves of an id and the prefix of a shard key, compared in
 * that order and unsigned. Reusable, and not thread-safe.
 *
 * <p>With shard keys, rows are stored under ids that differ from those that applications order by. Their layouts are
 * specified by {@code StoredIds} and {@code KeyedId} in the model, on which this module does not depend.
 */
public final class RowPosition {
    /** The section of the key records, which are ordered by prefix alone. No prefix has this value. */
    public static final long KEY_RECORDS = 1;

    public static final int PARTS = 4;

    private static final int FRACTION_BITS = 40;
    private static final long PREFIX_MASK = -1L << 10;
    private static final long UUID_KIND = 2L << Byte.SIZE;

    /** The orders of a store with shard keys. Both sort the points of a section by the application's id. */
    public enum Order {
        /** All points are in section 0. */
        ACROSS_KEYS,
        /** The section of a point is the prefix of its key. */
        PER_KEY
    }

    private long section;
    private long idHigh;
    private long idLow;
    private long keyPrefix;

    /** Returns whether the high half of a stored id is that of a key record, in a store with shard keys. */
    public static boolean isKeyRecord(long storedHigh) {
        return (storedHigh & ~PREFIX_MASK) == 0;
    }

    /** Sets all parts, which are initially 0, and returns this position. */
    @HotPath
    public RowPosition set(long section, long idHigh, long idLow, long keyPrefix) {
        this.section = section;
        this.idHigh = idHigh;
        this.idLow = idLow;
        this.keyPrefix = keyPrefix;
        return this;
    }

    /** Moves to a row, live or not, and returns this position. Without shard keys, both orders are by stored id. */
    @HotPath
    public RowPosition read(StoreView view, int row, Order order, Row scratch) {
        long storedHigh = view.idHigh(row);
        if (!view.hasShardKeys()) {
            return set(0, storedHigh, view.idLow(row), 0);
        }
        long prefix = storedHigh & PREFIX_MASK;
        if (storedHigh == prefix) {
            return set(KEY_RECORDS, 0, 0, prefix);
        }
        long points = order == Order.PER_KEY ? prefix : 0;
        if ((storedHigh & UUID_KIND) == 0) {
            return set(points, 0, view.idLow(row), prefix);
        }
        int offset = view.read(row, Column.KEYED_ID.id(), scratch).offset(Column.KEYED_ID.id());
        return set(
                points,
                scratch.buffer().getLong(offset, ByteOrder.BIG_ENDIAN),
                scratch.buffer().getLong(offset + Long.BYTES, ByteOrder.BIG_ENDIAN),
                prefix);
    }

    /**
     * Returns the id as a 48-bit floating-point number, which never decreases as the id increases. It keeps up to 41 leading
     * significant bits, so it distinguishes small integers as well as hashes, timestamps and random UUIDs.
     */
    public long roundedId() {
        long leading = idHigh == 0 ? idLow : idHigh;
        int zeros = Long.numberOfLeadingZeros(leading);
        long exponent = (idHigh == 0 ? Long.SIZE : 2L * Long.SIZE) - zeros;
        long fraction = leading << zeros << 1;
        return exponent << FRACTION_BITS | fraction >>> (Long.SIZE - FRACTION_BITS);
    }

    /** Writes the {@link #PARTS} in the order in which they are compared. */
    public void copyTo(long[] parts, int offset) {
        parts[offset] = section;
        parts[offset + 1] = idHigh;
        parts[offset + 2] = idLow;
        parts[offset + 3] = keyPrefix;
    }

    /** Returns the section. */
    public long section() {
        return section;
    }

    /** Returns a negative number, zero or a positive number if this position is before, at or after the other. */
    @HotPath
    public int compare(RowPosition other) {
        if (section != other.section) {
            return Long.compareUnsigned(section, other.section);
        }
        if (idHigh != other.idHigh) {
            return Long.compareUnsigned(idHigh, other.idHigh);
        }
        return idLow != other.idLow
                ? Long.compareUnsigned(idLow, other.idLow)
                : Long.compareUnsigned(keyPrefix, other.keyPrefix);
    }
}
