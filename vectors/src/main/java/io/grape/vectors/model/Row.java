package io.grape.vectors.model;

import io.grape.platform.HotPath;
import io.grape.platform.RowHash;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One point in its stored form: id, version, payload and at most one value per {@link Column}. Writes, reads,
 * digests, compaction and migration all exchange points as rows.
 *
 * <p>The payload and each vector have a CRC32C over the id, the column id and the bytes. The {@code put} methods
 * compute it from client input. Stored or received bytes enter a row only together with their checksum, and are
 * verified against it.
 *
 * <pre>
 * Encoded row v1, little-endian
 * offset  size  field
 *      0     4  length of the encoded row
 *      4     4  number of values
 *      8    16  id, most significant half first
 *     24     8  version
 *     32     8  digest
 *     40     *  per value: column id (4; -1 for the payload), length (4), checksum (4), bytes
 * </pre>
 *
 * <p>A dense or multi-vector value is its components in the column's datatype. A sparse value is pairs of a uint32
 * index and a float32 weight.
 *
 * <p>A row owns its bytes and is reusable. It allocates only to grow, and in methods that return arrays. Not
 * thread-safe.
 */
public final class Row {
    /** Maximum size of a payload or of one vector value. */
    public static final int MAX_VALUE_BYTES = 8 << 20;

    /** The column id under which the payload is held. */
    public static final int PAYLOAD = -1;

    /** Stands for the payload and all columns, where a reader announces what it needs. */
    public static final int ALL_VALUES = -2;

    /** Encoded size of a row without values. */
    public static final int HEADER_BYTES = 40;

    /** Encoded size of a value, excluding its bytes. */
    public static final int VALUE_HEADER_BYTES = 12;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final VarHandle FLOATS = MethodHandles.byteArrayViewVarHandle(float[].class, ORDER);
    private static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, ORDER);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ORDER);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ORDER);
    private static final int SPARSE_ENTRY_BYTES = Integer.BYTES + Float.BYTES;
    /** Rounding to float16 changes a squared norm of 1 by up to 2^-10. */
    private static final double FLOAT16_UNIT_TOLERANCE = 1e-3;

    private static final float MAX_FLOAT16 = 65_504;
    private static final int MAX_UINT8 = 255;

    /** A larger buffer is released on reset, so that one large point does not occupy the heap of an idle reader. */
    private static final int MAX_RETAINED_BYTES = 1 << 20;

    /** More than any schema allows. Decoding takes quadratic time in the number of values. */
    private static final int MAX_DECODED_VALUES = 256;

    private static final byte[] EMPTY = {};

    private final CRC32C crc = new CRC32C();
    private final byte[] checksumPrefix = new byte[2 * Long.BYTES + Integer.BYTES];
    private final UnsafeBuffer buffer = new UnsafeBuffer(EMPTY);
    private byte[] bytes = EMPTY;
    private int usedBytes;
    private int[] columnIds = new int[2];
    private int[] offsets = new int[2];
    private int[] lengths = new int[2];
    private int[] checksums = new int[2];
    private int count;
    private long idHigh;
    private long idLow;
    private long version;

    /** Starts a point without a payload or vectors. */
    @HotPath
    public Row reset(long newIdHigh, long newIdLow, long newVersion) {
        idHigh = newIdHigh;
        idLow = newIdLow;
        version = newVersion;
        count = 0;
        usedBytes = 0;
        if (bytes.length > MAX_RETAINED_BYTES) {
            bytes = EMPTY;
            buffer.wrap(bytes);
        }
        return this;
    }

    /** Returns the most significant half of the id. */
    @HotPath
    public long idHigh() {
        return idHigh;
    }

    /** Returns the least significant half of the id. */
    @HotPath
    public long idLow() {
        return idLow;
    }

    /** Returns the version of the point. */
    @HotPath
    public long version() {
        return version;
    }

    /** Sets the version of the point. */
    @HotPath
    public Row version(long newVersion) {
        version = newVersion;
        return this;
    }

    /** Sets the payload. A length of 0 removes it. */
    @HotPath
    public Row putPayload(DirectBuffer source, int offset, int length) {
        if (length == 0) {
            return remove(PAYLOAD);
        }
        int start = reserve(length);
        source.getBytes(offset, bytes, start, length);
        return seal(PAYLOAD, length);
    }

    /** Sets the payload. An empty array removes it. */
    public Row putPayload(byte[] payload) {
        return putPayload(new UnsafeBuffer(payload), 0, payload.length);
    }

    /** Sets a dense vector from little-endian float32 values, which must have passed {@link VectorValidator}. */
    @HotPath
    public Row putDense(Column column, DirectBuffer source, int offset) {
        int length = column.dimension() * Float.BYTES;
        int start = reserve(length);
        source.getBytes(offset, bytes, start, length);
        convert(column, start);
        return seal(column.id(), column.vectorBytes());
    }

    /** Sets a dense vector. Fails like {@link #putMulti}. */
    public Row putDense(Column column, float[] vector) {
        return putMulti(column, new float[][] {vector});
    }

    /**
     * Sets a multi-vector.
     *
     * @throws VectorsException with INVALID_VECTOR if a vector has the wrong dimension or could overflow a score
     */
    public Row putMulti(Column column, float[][] vectors) {
        int length = vectors.length * column.vectorBytes();
        int position = reserve(length + column.dimension() * Float.BYTES);
        for (float[] vector : vectors) {
            VectorValidator.requireDimension(column, vector);
            for (int i = 0; i < vector.length; i++) {
                FLOATS.set(bytes, position + i * Float.BYTES, vector[i]);
            }
            convert(column, position);
            position += column.vectorBytes();
        }
        return seal(column.id(), length);
    }

    /** Sets a sparse vector, which may be empty. The indices must be in ascending unsigned order. */
    public Row putSparse(Column column, int[] indices, float[] weights) {
        int start = reserve(indices.length * SPARSE_ENTRY_BYTES);
        for (int i = 0; i < indices.length; i++) {
            INTS.set(bytes, start + i * SPARSE_ENTRY_BYTES, indices[i]);
            FLOATS.set(bytes, start + i * SPARSE_ENTRY_BYTES + Integer.BYTES, weights[i]);
        }
        return seal(column.id(), indices.length * SPARSE_ENTRY_BYTES);
    }

    /** Sets the value of an opaque column. */
    public Row putOpaque(Column column, byte[] value) {
        int start = reserve(value.length);
        System.arraycopy(value, 0, bytes, start, value.length);
        return seal(column.id(), value.length);
    }

    /** Returns whether an opaque column has exactly the given value, which must not be empty. */
    public boolean hasOpaque(Column column, byte[] value) {
        int start = offset(column.id());
        return Arrays.equals(bytes, start, start + length(column.id()), value, 0, value.length);
    }

    /** Converts float32 input in place to the stored form of the column. */
    @HotPath
    private void convert(Column column, int start) {
        int dimension = column.dimension();
        double squaredNorm = VectorValidator.squaredNorm(bytes, start, dimension);
        VectorValidator.requireFinite(squaredNorm);
        float scale = column.isNormalized() ? VectorValidator.unitScale(squaredNorm) : 1;
        if (column.datatype() == Datatype.FLOAT16) {
            if (scale != 1 && isRoundedUnitVector(start, dimension, squaredNorm)) {
                scale = 1;
            }
            for (int i = 0; i < dimension; i++) {
                float value = Math.clamp(floatAt(start + i * Float.BYTES) * scale, -MAX_FLOAT16, MAX_FLOAT16);
                SHORTS.set(bytes, start + i * Short.BYTES, Float.floatToFloat16(value));
            }
        } else if (column.datatype() == Datatype.UINT8) {
            for (int i = 0; i < dimension; i++) {
                bytes[start + i] = (byte) Math.clamp((long) floatAt(start + i * Float.BYTES), 0, MAX_UINT8);
            }
        } else if (scale != 1) {
            for (int i = 0; i < dimension; i++) {
                FLOATS.set(bytes, start + i * Float.BYTES, floatAt(start + i * Float.BYTES) * scale);
            }
        }
    }

    /** Recognizes a stored float16 vector, which a second normalization could change. */
    @HotPath
    private boolean isRoundedUnitVector(int start, int dimension, double squaredNorm) {
        boolean isRounded = Math.abs(squaredNorm - 1) <= FLOAT16_UNIT_TOLERANCE;
        for (int i = 0; isRounded && i < dimension; i++) {
            float value = floatAt(start + i * Float.BYTES);
            isRounded = Float.float16ToFloat(Float.floatToFloat16(value)) == value;
        }
        return isRounded;
    }

    @HotPath
    private float floatAt(int offset) {
        return (float) FLOATS.get(bytes, offset);
    }

    /** Removes the value of a column, if there is one. */
    @HotPath
    public Row remove(int columnId) {
        int slot = slotOf(columnId);
        if (slot >= 0) {
            count--;
            setSlot(slot, columnIds[count], offsets[count], lengths[count], checksums[count]);
        }
        return this;
    }

    /** Returns the ids of the columns that have a value, including {@link #PAYLOAD}, in no particular order. */
    public int[] columnIds() {
        return Arrays.copyOf(columnIds, count);
    }

    /** Returns whether the row has a value for a column. */
    @HotPath
    public boolean has(int columnId) {
        return slotOf(columnId) >= 0;
    }

    /** Returns whether this row and another have equal bytes in a column in which both have a value. */
    @HotPath
    public boolean hasSameValue(Row other, int columnId) {
        int start = offset(columnId);
        int otherStart = other.offset(columnId);
        return Arrays.equals(
                bytes, start, start + length(columnId), other.bytes, otherStart, otherStart + other.length(columnId));
    }

    /** Returns the buffer that holds the values; see {@link #offset}. Must not be modified. */
    @HotPath
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the array behind {@link #buffer}, which is replaced when the row grows. */
    @HotPath
    public byte[] array() {
        return bytes;
    }

    /** Returns the position of a value in {@link #buffer}, or 0 if there is none. */
    @HotPath
    public int offset(int columnId) {
        return field(offsets, columnId);
    }

    /** Returns the size of a value in bytes, or 0 if there is none. */
    @HotPath
    public int length(int columnId) {
        return field(lengths, columnId);
    }

    /** Returns the checksum of a value, or 0 if there is none. */
    @HotPath
    public int checksum(int columnId) {
        return field(checksums, columnId);
    }

    /** Returns a copy of the payload, which is empty if there is none. */
    public byte[] payload() {
        return Arrays.copyOfRange(bytes, offset(PAYLOAD), offset(PAYLOAD) + length(PAYLOAD));
    }

    /** Returns the components of a dense vector, or an empty array if there is none. */
    public float[] dense(Column column) {
        return has(column.id()) ? vectorAt(column, offset(column.id())) : new float[0];
    }

    /** Writes a dense vector, which must exist, as little-endian float32 values. */
    @HotPath
    public void getDense(Column column, MutableDirectBuffer target, int targetOffset) {
        int start = offsets[slotOf(column.id())];
        if (column.datatype() == Datatype.FLOAT32) {
            target.putBytes(targetOffset, bytes, start, column.vectorBytes());
            return;
        }
        for (int i = 0; i < column.dimension(); i++) {
            target.putFloat(targetOffset + i * Float.BYTES, component(column.datatype(), start, i), ORDER);
        }
    }

    /** Returns the vectors of a multi-vector, or an empty array if there is none. */
    public float[][] multi(Column column) {
        float[][] vectors = new float[length(column.id()) / column.vectorBytes()][];
        int start = offset(column.id());
        Arrays.setAll(vectors, i -> vectorAt(column, start + i * column.vectorBytes()));
        return vectors;
    }

    private float[] vectorAt(Column column, int start) {
        float[] vector = new float[column.dimension()];
        if (column.datatype() == Datatype.FLOAT32) {
            ByteBuffer.wrap(bytes, start, column.vectorBytes())
                    .order(ORDER)
                    .asFloatBuffer()
                    .get(vector);
            return vector;
        }
        for (int i = 0; i < vector.length; i++) {
            vector[i] = component(column.datatype(), start, i);
        }
        return vector;
    }

    /** Converts a component that is stored as uint8 or float16. */
    @HotPath
    private float component(Datatype datatype, int start, int i) {
        return datatype == Datatype.UINT8
                ? Byte.toUnsignedInt(bytes[start + i])
                : Float.float16ToFloat((short) SHORTS.get(bytes, start + i * Short.BYTES));
    }

    /** Returns the indices of a sparse vector. */
    public int[] sparseIndices(Column column) {
        int start = offset(column.id());
        int[] indices = new int[length(column.id()) / SPARSE_ENTRY_BYTES];
        Arrays.setAll(indices, i -> (int) INTS.get(bytes, start + i * SPARSE_ENTRY_BYTES));
        return indices;
    }

    /** Returns the weights of a sparse vector, in the order of its indices. */
    public float[] sparseWeights(Column column) {
        int start = offset(column.id()) + Integer.BYTES;
        float[] weights = new float[length(column.id()) / SPARSE_ENTRY_BYTES];
        for (int i = 0; i < weights.length; i++) {
            weights[i] = floatAt(start + i * SPARSE_ENTRY_BYTES);
        }
        return weights;
    }

    /** Returns a hash of the id, version, payload and vectors that is equal on all replicas. */
    @HotPath
    public long digest() {
        long digest = RowHash.ofPoint(idHigh, idLow, version, checksum(PAYLOAD));
        for (int slot = 0; slot < count; slot++) {
            digest += columnIds[slot] == PAYLOAD ? 0 : RowHash.ofVector(columnIds[slot], checksums[slot]);
        }
        return digest;
    }

    /** Returns the total size of the payload and the vectors. */
    public int valueBytes() {
        int length = 0;
        for (int slot = 0; slot < count; slot++) {
            length += lengths[slot];
        }
        return length;
    }

    /** Returns the number of bytes that {@link #encode} writes. */
    public int encodedLength() {
        return HEADER_BYTES + count * VALUE_HEADER_BYTES + valueBytes();
    }

    /** Writes the row with its checksums and returns its encoded length. */
    public int encode(MutableDirectBuffer target, int offset) {
        target.putInt(offset, encodedLength(), ORDER);
        target.putInt(offset + 4, count, ORDER);
        target.putLong(offset + 8, idHigh, ORDER);
        target.putLong(offset + 16, idLow, ORDER);
        target.putLong(offset + 24, version, ORDER);
        target.putLong(offset + 32, digest(), ORDER);
        int position = offset + HEADER_BYTES;
        for (int slot = 0; slot < count; slot++) {
            target.putInt(position, columnIds[slot], ORDER);
            target.putInt(position + 4, lengths[slot], ORDER);
            target.putInt(position + 8, checksums[slot], ORDER);
            target.putBytes(position + VALUE_HEADER_BYTES, bytes, offsets[slot], lengths[slot]);
            position += VALUE_HEADER_BYTES + lengths[slot];
        }
        return position - offset;
    }

    /**
     * Replaces this row by an encoded one, and verifies every byte of it.
     *
     * @param available number of readable bytes at {@code offset}, which may extend beyond the row
     * @return false if the row is truncated or corrupt, in which case the contents must not be used
     */
    public boolean decode(DirectBuffer source, int offset, int available) {
        int total = available < HEADER_BYTES ? 0 : source.getInt(offset, ORDER);
        if (total < HEADER_BYTES || total > available) {
            return false;
        }
        reset(
                source.getLong(offset + 8, ORDER),
                source.getLong(offset + 16, ORDER),
                source.getLong(offset + 24, ORDER));
        for (int position = offset + HEADER_BYTES; position < offset + total; ) {
            int remaining = offset + total - position - VALUE_HEADER_BYTES;
            int length = remaining < 0 ? -1 : source.getInt(position + 4, ORDER);
            if (length < 0 || length > remaining || count == MAX_DECODED_VALUES) {
                return false;
            }
            int start = reserve(length);
            source.getBytes(position + VALUE_HEADER_BYTES, bytes, start, length);
            if (!accept(source.getInt(position, ORDER), length, source.getInt(position + 8, ORDER))) {
                return false;
            }
            position += VALUE_HEADER_BYTES + length;
        }
        return count == source.getInt(offset + 4, ORDER)
                && total == encodedLength()
                && digest() == source.getLong(offset + 32, ORDER);
    }

    /** Copies one value and its checksum from another row of the same point, or removes it if that row has none. */
    public Row copyValue(Row source, int columnId) {
        if (!source.has(columnId)) {
            return remove(columnId);
        }
        int start = reserve(source.length(columnId));
        System.arraycopy(source.bytes, source.offset(columnId), bytes, start, source.length(columnId));
        add(columnId, source.length(columnId), source.checksum(columnId));
        return this;
    }

    /** Copies a value that another row has into a column with a different id, and computes its checksum again. */
    public Row copyValueAs(Row source, int sourceColumnId, int columnId) {
        int length = source.length(sourceColumnId);
        int start = reserve(length);
        System.arraycopy(source.bytes, source.offset(sourceColumnId), bytes, start, length);
        return seal(columnId, length);
    }

    /** Reserves space for a stored value and returns its position in {@link #array}. Fill it, then call {@link #accept}. */
    @HotPath
    public int reserve(int length) {
        if (length > bytes.length - usedBytes) {
            growBytes(length);
        }
        return usedBytes;
    }

    /** Adds the value that was copied in after {@link #reserve}, or returns false if it fails its checksum. */
    @HotPath
    public boolean accept(int columnId, int length, int checksum) {
        if (computeChecksum(columnId, length) != checksum) {
            return false;
        }
        add(columnId, length, checksum);
        return true;
    }

    @HotPath
    private Row seal(int columnId, int length) {
        add(columnId, length, computeChecksum(columnId, length));
        return this;
    }

    @HotPath
    private int computeChecksum(int columnId, int length) {
        beginChecksum(columnId);
        crc.update(bytes, usedBytes, length);
        return (int) crc.getValue();
    }

    /** Returns the checksum that a value would have in this row. Consumes the buffer. */
    public int checksumOf(int columnId, ByteBuffer value) {
        beginChecksum(columnId);
        crc.update(value);
        return (int) crc.getValue();
    }

    @HotPath
    private void beginChecksum(int columnId) {
        LONGS.set(checksumPrefix, 0, idHigh);
        LONGS.set(checksumPrefix, Long.BYTES, idLow);
        INTS.set(checksumPrefix, 2 * Long.BYTES, columnId);
        crc.reset();
        crc.update(checksumPrefix, 0, checksumPrefix.length);
    }

    @HotPath
    private void add(int columnId, int length, int checksum) {
        remove(columnId);
        if (count == columnIds.length) {
            growSlots();
        }
        setSlot(count++, columnId, usedBytes, length, checksum);
        usedBytes += length;
    }

    @HotPath
    private void setSlot(int slot, int columnId, int offset, int length, int checksum) {
        columnIds[slot] = columnId;
        offsets[slot] = offset;
        lengths[slot] = length;
        checksums[slot] = checksum;
    }

    @HotPath
    private int field(int[] values, int columnId) {
        int slot = slotOf(columnId);
        return slot < 0 ? 0 : values[slot];
    }

    @HotPath
    private int slotOf(int columnId) {
        int slot = count - 1;
        while (slot >= 0 && columnIds[slot] != columnId) {
            slot--;
        }
        return slot;
    }

    private void growBytes(int length) {
        bytes = Arrays.copyOf(bytes, Math.max(usedBytes + length, bytes.length + bytes.length / 2));
        buffer.wrap(bytes);
    }

    private void growSlots() {
        columnIds = Arrays.copyOf(columnIds, 2 * count);
        offsets = Arrays.copyOf(offsets, 2 * count);
        lengths = Arrays.copyOf(lengths, 2 * count);
        checksums = Arrays.copyOf(checksums, 2 * count);
    }
}
