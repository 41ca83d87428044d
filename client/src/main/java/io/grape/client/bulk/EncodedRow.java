package io.grape.client.bulk;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * One point in the form in which nodes exchange it; see docs/design/durability.md#backup-format. An immutable view of part of an array.
 */
public final class EncodedRow {
    private static final int ID_OFFSET = 8;
    private static final int DIGEST_OFFSET = 32;
    private static final int HEADER_BYTES = 40;
    private static final int VALUE_HEADER_BYTES = 12;

    private static final int VERSION_OFFSET = 24;
    private static final int PAYLOAD_COLUMN = -1;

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
        ByteBuffer found = find(columnId);
        byte[] value = new byte[found == null ? 0 : found.remaining()];
        if (found != null) {
            found.get(value);
        }
        return value;
    }

    /** Returns whether a verified row has a value in a column. */
    public boolean has(int columnId) {
        return find(columnId) != null;
    }

    private @Nullable ByteBuffer find(int columnId) {
        for (int position = offset + HEADER_BYTES; position < offset + length(); ) {
            int valueBytes = source.getInt(position + Integer.BYTES);
            if (source.getInt(position) == columnId) {
                return source.slice(position + VALUE_HEADER_BYTES, valueBytes).order(ByteOrder.LITTLE_ENDIAN);
            }
            position += VALUE_HEADER_BYTES + valueBytes;
        }
        return null;
    }

    /** Returns the id by which applications know the point. */
    public PointId pointId() {
        KeyedId keyed = keyedId();
        return keyed == null ? id : keyed.id();
    }

    /** Parses the payload of a verified row. */
    public ObjectNode payload() {
        return Payloads.parse(value(PAYLOAD_COLUMN));
    }

    /** Decodes a verified row that is a point. */
    public Hit toHit(CollectionSchema schema) {
        Map<String, Vector> vectors = new HashMap<>();
        for (VectorColumn column : schema.columns()) {
            ByteBuffer value = find(column.id());
            if (value != null) {
                vectors.put(column.name(), vector(value, column.spec()));
            }
        }
        KeyedId keyed = keyedId();
        long version = source.getLong(offset + VERSION_OFFSET);
        ObjectNode payload = Payloads.lazy(value(PAYLOAD_COLUMN));
        return new Hit(pointId(), version, 1, payload, vectors, null, keyed == null ? null : keyed.key(), List.of());
    }

    private static Vector vector(ByteBuffer value, VectorSpec spec) {
        if (spec.kind() == VectorSpec.Kind.SPARSE) {
            int[] indices = new int[value.remaining() / (Integer.BYTES + Float.BYTES)];
            float[] weights = new float[indices.length];
            for (int i = 0; i < indices.length; i++) {
                indices[i] = value.getInt();
                weights[i] = value.getFloat();
            }
            return Vector.sparse(indices, weights);
        }
        List<float[]> rows = new ArrayList<>();
        while (value.hasRemaining()) {
            float[] row = new float[spec.dimension()];
            if (spec.datatype().stored() == Datatype.FLOAT32) {
                value.asFloatBuffer().get(row);
                value.position(value.position() + row.length * Float.BYTES);
            } else {
                boolean isByte = spec.datatype().stored() == Datatype.UINT8;
                for (int i = 0; i < row.length; i++) {
                    row[i] = isByte ? Byte.toUnsignedInt(value.get()) : Float.float16ToFloat(value.getShort());
                }
            }
            rows.add(row);
        }
        return spec.kind() == VectorSpec.Kind.DENSE
                ? Vector.dense(rows.getFirst())
                : Vector.multi(rows.toArray(float[][]::new));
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
