package io.grape.shards.migration;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sequential reader and writer of little-endian fields. Writes grow the buffer and reads are bounds-checked. Intended
 * for serialized state and manifests, not hot paths. Not thread-safe.
 */
public final class ByteCursor {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final ExpandableArrayBuffer out;
    private final DirectBuffer in;
    private final int end;
    private int position;

    /** Creates an empty writer. */
    public ByteCursor() {
        this.out = new ExpandableArrayBuffer();
        this.in = out;
        this.end = Integer.MAX_VALUE;
    }

    /** Creates a reader over a range of {@code in}. */
    public ByteCursor(DirectBuffer in, int offset, int length) {
        this.out = new ExpandableArrayBuffer(0);
        this.in = in;
        this.position = offset;
        this.end = offset + length;
    }

    /** Writes the lower 16 bits of an integer. */
    public ByteCursor putShort(int value) {
        out.putShort(position, (short) value, ORDER);
        position += Short.BYTES;
        return this;
    }

    /** Writes a 32-bit integer. */
    public ByteCursor putInt(int value) {
        out.putInt(position, value, ORDER);
        position += Integer.BYTES;
        return this;
    }

    /** Writes a 64-bit integer. */
    public ByteCursor putLong(long value) {
        out.putLong(position, value, ORDER);
        position += Long.BYTES;
        return this;
    }

    /** Writes a 32-bit length followed by the bytes. */
    public ByteCursor putBytes(byte[] bytes) {
        return putInt(bytes.length).putRawBytes(bytes);
    }

    /** Writes the bytes without their length. */
    public ByteCursor putRawBytes(byte[] bytes) {
        out.putBytes(position, bytes);
        position += bytes.length;
        return this;
    }

    /** Reads a value written by {@link #putBytes}. */
    public byte[] getBytes() {
        byte[] bytes = new byte[getCount(1)];
        in.getBytes(position, bytes);
        position += bytes.length;
        return bytes;
    }

    /** Returns a copy of the bytes written. */
    public byte[] toArray() {
        byte[] bytes = new byte[position];
        out.getBytes(0, bytes);
        return bytes;
    }

    /** Reads a 32-bit integer. */
    public int getInt() {
        requireRemaining(Integer.BYTES);
        position += Integer.BYTES;
        return in.getInt(position - Integer.BYTES, ORDER);
    }

    /** Reads a 64-bit integer. */
    public long getLong() {
        requireRemaining(Long.BYTES);
        position += Long.BYTES;
        return in.getLong(position - Long.BYTES, ORDER);
    }

    /** Reads an integer and checks that it is in {@code [0, bound)}. */
    public int getIntBelow(int bound) {
        int value = getInt();
        if (value < 0 || value >= bound) {
            throw new IllegalArgumentException(
                    "field ending at offset " + position + " is " + value + ", expected a value in [0, " + bound + ")");
        }
        return value;
    }

    /**
     * Reads an element count and checks that the remaining input can hold that many elements of {@code elementBytes}
     * each.
     */
    public int getCount(int elementBytes) {
        int count = getInt();
        if (count < 0 || (long) count * elementBytes > end - position) {
            throw new IllegalArgumentException(
                    "element count " + count + " is invalid for the remaining " + (end - position) + " bytes");
        }
        return count;
    }

    /** Reads a format version and checks that it equals {@code version}. */
    public void requireVersion(int version, String formatName) {
        int found = getInt();
        if (found != version) {
            throw new IllegalArgumentException(
                    "unsupported " + formatName + " format version " + found + ", expected " + version);
        }
    }

    private void requireRemaining(int bytes) {
        if (bytes > end - position) {
            throw new IllegalArgumentException(
                    "input is truncated at offset " + end + ", inside the field at offset " + position);
        }
    }
}
