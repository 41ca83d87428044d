package io.grape.client.bulk;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One point in the form in which nodes exchange it; see docs/design/backup.md. An immutable view of part of an array.
 */
public final class EncodedRow {
    private static final int ID_OFFSET = 8;
    private static final int DIGEST_OFFSET = 32;
    private static final int HEADER_BYTES = 40;
    private static final int VALUE_HEADER_BYTES = 12;

    // The reserved columns of a collection with shard keys.
    private static final int KEYED_ID_COLUMN = 0x8000;
    private static final int SHARD_KEY_COLUMN = 0x8001;

    private final ByteBuffer source;
    private final int offset;
    private final PointId id;

    private EncodedRow(ByteBuffer source, int offset) {
        this.source = source;
        this.offset = offset;
        this.id = new PointId(source.getLong(offset + ID_OFFSET), source.getLong(offset + ID_OFFSET + Long.BYTES));
    }

    /**
     * Divides the remaining bytes of a heap buffer into rows, without copying them or verifying their checksums.
     *
     * @throws GrapeException with {@code DATA_CORRUPT} if a row's length is impossible
     */
    public static List<EncodedRow> split(ByteBuffer bytes) {
        ByteBuffer source = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
        List<EncodedRow> rows = new ArrayList<>();
        for (int offset = 0; offset < source.limit(); offset += source.getInt(offset)) {
            int remaining = source.limit() - offset;
            if (remaining < HEADER_BYTES || source.getInt(offset) < HEADER_BYTES || source.getInt(offset) > remaining) {
                throw new GrapeException(
                        ErrorCode.DATA_CORRUPT,
                        "the " + remaining + " bytes at offset " + offset + " do not start with a whole row");
            }
            rows.add(new EncodedRow(source, offset));
        }
        return rows;
    }

    /** Concatenates rows. */
    public static byte[] join(List<EncodedRow> rows) {
        byte[] bytes = new byte[rows.stream().mapToInt(EncodedRow::length).sum()];
        int position = 0;
        for (EncodedRow row : rows) {
            row.source.get(row.offset, bytes, position, row.length());
            position += row.length();
        }
        return bytes;
    }

    /** Returns the point's id, or under custom sharding the row's stored id. */
    public PointId id() {
        return id;
    }

    /** Returns the key and the application's id of a verified row, or null unless it is a point with a shard key. */
    public @Nullable KeyedId keyedId() {
        byte[] value = value(KEYED_ID_COLUMN);
        return value.length == 0 ? null : KeyedId.fromBytes(value, 0, value.length);
    }

    /** Returns the shard key whose existence a verified row records, or null if the row is a point. */
    public @Nullable ShardKey recordedKey() {
        byte[] value = value(SHARD_KEY_COLUMN);
        return value.length == 0 ? null : ShardKey.fromBytes(value, 0, value.length);
    }

    /** Returns the bytes that a verified row has in a column, or none. */
    public byte[] value(int columnId) {
        for (int position = offset + HEADER_BYTES; position < offset + length(); ) {
            int valueBytes = source.getInt(position + Integer.BYTES);
            if (source.getInt(position) == columnId) {
                byte[] value = new byte[valueBytes];
                source.get(position + VALUE_HEADER_BYTES, value);
                return value;
            }
            position += VALUE_HEADER_BYTES + valueBytes;
        }
        return new byte[0];
    }

    /** Returns the encoded size in bytes. */
    public int length() {
        return source.getInt(offset);
    }

    /** Returns the hash of the point's id, version, payload and vectors. */
    public long digest() {
        return source.getLong(offset + DIGEST_OFFSET);
    }

    /** Returns the encoded row, which must not be modified. */
    public ByteBuffer bytes() {
        return source.slice(offset, length());
    }
}
