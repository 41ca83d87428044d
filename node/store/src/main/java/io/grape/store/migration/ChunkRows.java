package io.grape.store.migration;

import io.grape.platform.Checksums;
import io.grape.shards.migration.ByteCursor;
import io.grape.vectors.model.Row;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the entries of a copy round as one byte stream, which is cut into chunks. An entry may span chunks, so a row
 * can be larger than a log entry.
 *
 * <pre>
 * Entry v2, little-endian
 * offset  size  field         meaning
 *      0     4  length        size of the body
 *      4     4  kind          0 row, 1 deleted point, 2 sealed state, 3 digest
 *      8     4  collectionId  0 for the sealed state and the digest
 *     12     *  body          an encoded Row, without values for a deleted point; a SealedState; or a ShardDigest
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class ChunkRows {
    /** Kind of an entry that holds a row. */
    public static final int ROW = 0;
    /** Kind of an entry that holds the id of a deleted point. */
    public static final int DELETED = 1;
    /** Kind of an entry that holds a {@link SealedState}. */
    public static final int SEALED_STATE = 2;
    /** Kind of an entry that holds the source's {@link ShardDigest}. */
    static final int DIGEST = 3;
    /** Size of a {@link Header}. */
    public static final int HEADER_BYTES = 12;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    /** Grows on demand, because most rounds after the first carry at most one row. */
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    private int start;
    private int end;
    private int count;

    /** The fields that precede the body of an entry. */
    public record Header(int length, int kind, int collectionId) {
        /** Decodes the start of a buffer. */
        public static Header of(DirectBuffer bytes) {
            return new Header(bytes.getInt(0, ORDER), bytes.getInt(4, ORDER), bytes.getInt(8, ORDER));
        }
    }

    /** Returns the number of unsent bytes. */
    public int length() {
        return end - start;
    }

    /** Returns the number of rows and deletions added since the last {@link #consume}. */
    int count() {
        return count;
    }

    /** Appends a row or a deletion. */
    public void put(int kind, int collectionId, Row row) {
        putHeader(row.encodedLength(), kind, collectionId);
        end += row.encode(buffer, end);
        count++;
    }

    /** Appends an encoded {@link SealedState}. */
    public void putSealedState(byte[] state) {
        putHeader(state.length, SEALED_STATE, 0);
        append(new UnsafeBuffer(state), 0, state.length);
    }

    void putDigest(ShardDigest digest) {
        ByteCursor out = new ByteCursor();
        digest.encode(out);
        byte[] bytes = out.toArray();
        putHeader(bytes.length, DIGEST, 0);
        append(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** Appends part of a stream. */
    void append(DirectBuffer bytes, int offset, int length) {
        reclaimConsumed();
        buffer.putBytes(end, bytes, offset, length);
        end += length;
    }

    private void reclaimConsumed() {
        if (start > 0) {
            System.arraycopy(buffer.byteArray(), start, buffer.byteArray(), 0, length());
            end -= start;
            start = 0;
        }
    }

    private void putHeader(int length, int kind, int collectionId) {
        reclaimConsumed();
        buffer.putInt(end, length, ORDER);
        buffer.putInt(end + 4, kind, ORDER);
        buffer.putInt(end + 8, collectionId, ORDER);
        end += HEADER_BYTES;
    }

    /** Returns the first unsent bytes. */
    public DirectBuffer peek(int length) {
        return new UnsafeBuffer(buffer.byteArray(), start, length);
    }

    /** Returns the CRC32C of the first unsent bytes. */
    int crc(int length) {
        return Checksums.of(buffer.byteArray(), start, length);
    }

    /** Removes bytes that have been sent. */
    public void consume(int length) {
        start += length;
        count = 0;
    }
}
