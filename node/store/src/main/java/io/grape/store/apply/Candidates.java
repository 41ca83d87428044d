package io.grape.store.apply;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.model.PointId;
import io.grape.vectors.search.StoreView;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stored ids of the points that matched an update's filters on the leader (docs/design/architecture.md#writes-by-filter). They are exact for every point
 * that the update does not list, and that has not changed since the {@link #index}. Not thread-safe.
 *
 * <pre>
 * Little-endian; no bytes if the leader did not scan
 * size  field    meaning
 *    8  index    the leader's applied index before the scan
 * then for each id, XORed with the previous one:
 *    1  lengths  of the high half in the upper four bits, and of the low half in the lower four
 *  0-8  high     without its most significant zero bytes
 *  0-8  low      likewise
 * </pre>
 */
public final class Candidates {
    private static final int LENGTH_BITS = 4;
    private static final int LENGTH_MASK = (1 << LENGTH_BITS) - 1;

    private final ByteBuffer bytes;
    private final long index;
    private long high;
    private long low;

    private Candidates(byte[] encoded) {
        bytes = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        index = bytes.getLong();
    }

    /** Returns a copy of the candidates of an {@code Update}, or null if it has none. */
    static @Nullable Candidates of(RequestView update) {
        byte[] encoded = new byte[length(update)];
        update.buffer().getBytes(update.offset() + update.length() - encoded.length, encoded);
        return encoded.length == 0 ? null : new Candidates(encoded);
    }

    /** Returns the size of the candidates in bytes. They are the end of the {@code Update}. */
    public static int length(RequestView update) {
        UpdateDecoder decoder = update.decode(new UpdateDecoder());
        decoder.skipShards();
        decoder.skipOperations();
        return decoder.candidatesLength();
    }

    /** Removes the candidates from an {@code Update} in a writable buffer, and returns its new length. */
    public static int remove(RequestView update) {
        int remaining = update.length() - length(update);
        int field = update.offset() + remaining - UpdateDecoder.candidatesHeaderLength();
        ((MutableDirectBuffer) update.buffer()).putInt(field, 0);
        return remaining;
    }

    long index() {
        return index;
    }

    boolean hasNext() {
        return bytes.hasRemaining();
    }

    /** Returns the live row of the next id, or {@link StoreView#NO_ROW}. */
    int findNext(StoreView view) {
        int lengths = Byte.toUnsignedInt(bytes.get());
        high ^= read(lengths >> LENGTH_BITS);
        low ^= read(lengths & LENGTH_MASK);
        return view.find(high, low);
    }

    private long read(int length) {
        long value = 0;
        for (int i = 0; i < length; i++) {
            value |= Byte.toUnsignedLong(bytes.get()) << (i * Byte.SIZE);
        }
        return value;
    }

    /** Encodes candidates. */
    public static final class Builder {
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private int length = Long.BYTES;
        private PointId previous = PointId.of(0);

        /** Starts an empty list for a scan that sees at least the entries up to an index. */
        public Builder(long index) {
            bytes.putLong(0, index, ByteOrder.LITTLE_ENDIAN);
        }

        /** Adds a stored id. */
        public void add(PointId id) {
            int start = length++;
            int highLength = write(id.high() ^ previous.high());
            int lowLength = write(id.low() ^ previous.low());
            bytes.putByte(start, (byte) ((highLength << LENGTH_BITS) | lowLength));
            previous = id;
        }

        private int write(long value) {
            int significantBytes = Long.BYTES - Long.numberOfLeadingZeros(value) / Byte.SIZE;
            bytes.putLong(length, value, ByteOrder.LITTLE_ENDIAN);
            length += significantBytes;
            return significantBytes;
        }

        /** Returns the encoded size in bytes. */
        public int length() {
            return length;
        }

        /** Points the view of an {@code Update} without candidates at a copy that has these. */
        public void attachTo(RequestView update) {
            UnsafeBuffer frame = new UnsafeBuffer(new byte[update.length() + length]);
            frame.putBytes(0, update.buffer(), update.offset(), update.length());
            frame.putInt(update.length() - UpdateDecoder.candidatesHeaderLength(), length, ByteOrder.LITTLE_ENDIAN);
            frame.putBytes(update.length(), bytes, 0, length);
            update.tryWrap(frame, 0, frame.capacity());
        }
    }
}
