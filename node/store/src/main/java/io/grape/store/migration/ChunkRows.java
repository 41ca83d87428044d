package io.grape.store.migration;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes and decodes the consecutive entries of a migration chunk.
 *
 * <pre>
 * Entry v1, little-endian
 * offset  size  field         meaning
 *      0     4  kind          0 row, 1 deleted point, 2 client
 *      4     4  collectionId  0 for a client
 *      8     8  idHigh        high bits of the point id; 0 for a client
 *     16     8  idLow         low bits of the point id, or the client id
 *     24     8  version       row version
 *     32     4  vectorBytes   vector length; 0 unless the entry is a row
 *     36     4  payloadBytes  length of the payload or deduplication window
 *     40     +  vector, then payload or window
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class ChunkRows {
    static final int ROW = 0;
    static final int DELETED = 1;
    static final int CLIENT = 2;

    static final int HEADER_BYTES = 40;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    /** Grows on demand, because most rounds after the first carry at most one row. */
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    private int length;
    private int count;

    /** Receives decoded entries. The vector and payload start at the given position in the buffer. */
    @FunctionalInterface
    interface Consumer {
        void entry(Entry entry, DirectBuffer buffer, int at);
    }

    /** The entry header, which precedes the vector and payload. */
    record Entry(
            int kind, int collectionId, long idMost, long idLeast, long version, int vectorBytes, int payloadBytes) {}

    void clear() {
        length = 0;
        count = 0;
    }

    int length() {
        return length;
    }

    int count() {
        return count;
    }

    DirectBuffer buffer() {
        return buffer;
    }

    void put(Entry entry, DirectBuffer vector, DirectBuffer payload) {
        buffer.putInt(length, entry.kind(), ORDER);
        buffer.putInt(length + 4, entry.collectionId(), ORDER);
        buffer.putLong(length + 8, entry.idMost(), ORDER);
        buffer.putLong(length + 16, entry.idLeast(), ORDER);
        buffer.putLong(length + 24, entry.version(), ORDER);
        buffer.putInt(length + 32, entry.vectorBytes(), ORDER);
        buffer.putInt(length + 36, entry.payloadBytes(), ORDER);
        int at = length + HEADER_BYTES;
        buffer.putBytes(at, vector, 0, entry.vectorBytes());
        at += entry.vectorBytes();
        buffer.putBytes(at, payload, 0, entry.payloadBytes());
        length = at + entry.payloadBytes();
        count++;
    }

    /**
     * Passes each entry to the consumer.
     *
     * @throws IllegalArgumentException if an entry extends past the end of the chunk
     */
    static void forEach(DirectBuffer rows, int offset, int length, Consumer consumer) {
        int at = offset;
        int end = offset + length;
        while (at < end) {
            if (end - at < HEADER_BYTES) {
                throw new IllegalArgumentException("chunk of " + length + " bytes ends inside an entry header");
            }
            Entry entry = new Entry(
                    rows.getInt(at, ORDER),
                    rows.getInt(at + 4, ORDER),
                    rows.getLong(at + 8, ORDER),
                    rows.getLong(at + 16, ORDER),
                    rows.getLong(at + 24, ORDER),
                    rows.getInt(at + 32, ORDER),
                    rows.getInt(at + 36, ORDER));
            at += HEADER_BYTES;
            long data = (long) entry.vectorBytes() + entry.payloadBytes();
            if (entry.vectorBytes() < 0 || entry.payloadBytes() < 0 || data > end - at) {
                throw new IllegalArgumentException("entry of " + data + " bytes does not fit in the remaining " + (end - at) + " bytes of the chunk");
            }
            consumer.entry(entry, rows, at);
            at += (int) data;
        }
    }
}
