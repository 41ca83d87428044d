package io.grape.model.key;

import io.grape.model.PointId;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Derives the ids under which the rows of one shard key are stored. They share a prefix, so they form one range in id
 * order, and the prefix alone selects their shard. The output must never change. Immutable.
 *
 * <pre>
 * Version 1, most significant bit first
 * bits  field
 *   54  prefix: the first bits of the SHA-256 of {@link ShardKey#toBytes}
 *    2  kind: 0 for the key's record, 1 for a point with an integer id, 2 for a point with a UUID
 *   72  zero for the record; the integer; or the first bits of the SHA-256 of {@link KeyedId#toBytes}
 * </pre>
 *
 * <p>Hashes can collide, so a row that is found by its stored id must still be compared with the key or id it holds.
 */
public final class StoredIds {
    /** Selects the prefix from the high half of a stored id. */
    public static final long PREFIX_MASK = -1L << 10;

    private static final long INTEGER_KIND = 1L << Byte.SIZE;
    private static final long UUID_KIND = 2L << Byte.SIZE;

    private final ShardKey key;
    private final long prefix;
    private final PointId keyRecord;

    /** Hashes the key once for all of its ids. */
    public StoredIds(ShardKey key) {
        this.key = key;
        this.prefix = sha256(key.toBytes()).getLong() & PREFIX_MASK;
        this.keyRecord = new PointId(prefix, 0);
    }

    /** Returns whether the high half of a stored id is that of a key's record, not of a point. */
    public static boolean isKeyRecord(long storedHigh) {
        return (storedHigh & ~PREFIX_MASK) == 0;
    }

    /** Returns whether the high half of a stored id is that of a point with a UUID. Otherwise the low half is its id. */
    public static boolean isUuid(long storedHigh) {
        return (storedHigh & UUID_KIND) != 0;
    }

    /** Returns the key. */
    public ShardKey key() {
        return key;
    }

    /** Returns the stored id of the row that records the existence of the key. It precedes the key's points. */
    public PointId keyRecord() {
        return keyRecord;
    }

    /** Returns the first stored id after the rows of this key, or 0 if no id follows them. */
    public PointId end() {
        return new PointId((prefix | ~PREFIX_MASK) + 1, 0);
    }

    /** Returns the stored id of a point of this key. */
    public PointId of(PointId id) {
        if (!id.isUuid()) {
            return new PointId(prefix | INTEGER_KIND, id.low());
        }
        ByteBuffer hash = sha256(new KeyedId(key, id).toBytes());
        return new PointId(prefix | UUID_KIND | Byte.toUnsignedLong(hash.get(0)), hash.getLong(1));
    }

    /** Returns whether the high half of a stored id has this key's prefix. */
    public boolean contains(long storedHigh) {
        return (storedHigh & PREFIX_MASK) == prefix;
    }

    private static ByteBuffer sha256(byte[] input) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(input));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must provide SHA-256", e);
        }
    }
}
