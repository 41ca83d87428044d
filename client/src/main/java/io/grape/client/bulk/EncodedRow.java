package io.grape.client.bulk;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * One point in the form in which nodes exchange it; see docs/design/backup.md. An immutable view of part of an array.
 */
public final class EncodedRow {
    private static final int ID_OFFSET = 8;
    private static final int DIGEST_OFFSET = 32;
    private static final int HEADER_BYTES = 40;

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

    /** Returns the point's id. */
    public PointId id() {
        return id;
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
