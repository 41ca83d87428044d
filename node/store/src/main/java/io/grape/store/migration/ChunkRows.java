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
        void onEntry(Entry entry, DirectBuffer buffer, int position);
    }

    /** The entry header, which precedes the vector and payload. */
    record Entry(
            int kind, int collectionId, long idHigh, long idLow, long version, int vectorBytes, int payloadBytes) {}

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
        buffer.putLong(length + 8, entry.idHigh(), ORDER);
        buffer.putLong(length + 16, entry.idLow(), ORDER);
        buffer.putLong(length + 24, entry.version(), ORDER);
        buffer.putInt(length + 32, entry.vectorBytes(), ORDER);
        buffer.putInt(length + 36, entry.payloadBytes(), ORDER);
        int position = length + HEADER_BYTES;
        buffer.putBytes(position, vector, 0, entry.vectorBytes());
        position += entry.vectorBytes();
        buffer.putBytes(position, payload, 0, entry.payloadBytes());
        length = position + entry.payloadBytes();
        count++;
    }

    /**
     * Passes each entry to the consumer.
     *
     * @throws IllegalArgumentException if an entry extends past the end of the chunk
     */
    static void forEach(DirectBuffer rows, int offset, int length, Consumer consumer) {
        int position = offset;
        int end = offset + length;
        while (position < end) {
            if (end - position < HEADER_BYTES) {
                throw new IllegalArgumentException("chunk of " + length + " bytes ends inside an entry header");
            }
            Entry entry = new Entry(
                    rows.getInt(position, ORDER),
                    rows.getInt(position + 4, ORDER),
                    rows.getLong(position + 8, ORDER),
                    rows.getLong(position + 16, ORDER),
                    rows.getLong(position + 24, ORDER),
                    rows.getInt(position + 32, ORDER),
                    rows.getInt(position + 36, ORDER));
            position += HEADER_BYTES;
            long dataBytes = (long) entry.vectorBytes() + entry.payloadBytes();
            if (entry.vectorBytes() < 0 || entry.payloadBytes() < 0 || dataBytes > end - position) {
                throw new IllegalArgumentException("entry of " + dataBytes + " bytes does not fit in the remaining "
                        + (end - position) + " bytes of the chunk");
            }
            consumer.onEntry(entry, rows, position);
            position += (int) dataBytes;
        }
    }
}
