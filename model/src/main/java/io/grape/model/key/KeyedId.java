package io.grape.model.key;

import io.grape.model.ModelException;
import io.grape.model.PointId;
import java.nio.ByteBuffer;

/**
 * What identifies a point in a collection with custom sharding. Its row holds this as a value, because the
 * {@linkplain StoredIds stored id} cannot be reversed. Immutable.
 *
 * <pre>
 * Version 1, big-endian
 * offset  size  field
 *      0    16  point id, most significant half first
 *     16     *  shard key, as {@link ShardKey#toBytes}
 * </pre>
 *
 * @param key the point's shard key
 * @param id the id that the application gave it, unique within the key
 */
public record KeyedId(ShardKey key, PointId id) {
    private static final int ID_BYTES = 2 * Long.BYTES;

    /** Returns the error for an id that must select one point, but exists under several keys. It names none of them. */
    public static ModelException ambiguous(PointId id, String remedy) {
        return ModelException.badRequest(
                "id " + id + " is ambiguous, because several shard keys have a point with it; " + remedy);
    }

    /** Returns the stored form. */
    public byte[] toBytes() {
        byte[] keyBytes = key.toBytes();
        return ByteBuffer.allocate(ID_BYTES + keyBytes.length)
                .putLong(id.high())
                .putLong(id.low())
                .put(keyBytes)
                .array();
    }

    @Override
    public String toString() {
        return id + " of shard key " + key;
    }

    /** Reads the stored form; throws {@link ModelException} if it is malformed. */
    public static KeyedId fromBytes(byte[] bytes, int offset, int length) {
        ShardKey key = ShardKey.fromBytes(bytes, offset + ID_BYTES, length - ID_BYTES);
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new KeyedId(key, new PointId(buffer.getLong(offset), buffer.getLong(offset + Long.BYTES)));
    }
}
