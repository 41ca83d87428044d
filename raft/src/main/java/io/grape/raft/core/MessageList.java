package io.grape.raft.core;

import io.grape.platform.HotPath;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A list of encoded messages and their destinations, stored contiguously in one buffer.
 *
 * <p>The list grows on demand and never shrinks, so it does not allocate in steady state. Not thread-safe.
 */
public final class MessageList {
    private static final int ALIGNMENT = 8;

    private final UnsafeBuffer buffer;
    private int[] destinations;
    private int[] offsets;
    private int[] lengths;
    private int count;
    private int limit;

    MessageList(int initialBytes) {
        buffer = new UnsafeBuffer(new byte[BitUtil.align(initialBytes, ALIGNMENT)]);
        destinations = new int[64];
        offsets = new int[64];
        lengths = new int[64];
    }

    /** Returns the number of messages. */
    public int count() {
        return count;
    }

    /** Returns the destination of message {@code i}. */
    public int destinationNodeId(int i) {
        return destinations[i];
    }

    /** Returns the buffer that contains the messages. Its contents are valid until the list is cleared. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the offset of the header of message {@code i} in {@link #buffer()}. */
    public int offset(int i) {
        return offsets[i];
    }

    /** Returns the length of message {@code i} in bytes, including the header. */
    public int length(int i) {
        return lengths[i];
    }

    /** Returns the total size of all messages in bytes. */
    public int bytes() {
        return limit;
    }

    /** Removes all messages. */
    public void clear() {
        count = 0;
        limit = 0;
    }

    /** Reserves space for a message of up to {@code maxLength} bytes and returns its offset. */
    @HotPath
    int claim(int maxLength) {
        if (limit + maxLength > buffer.capacity() || count == offsets.length) {
            grow(maxLength);
        }
        return limit;
    }

    /** Returns the buffer to encode into, at the offset returned by {@link #claim}. */
    MutableDirectBuffer writeBuffer() {
        return buffer;
    }

    /** Adds the message that was encoded after {@link #claim}. */
    @HotPath
    void commit(int destinationNodeId, int length) {
        destinations[count] = destinationNodeId;
        offsets[count] = limit;
        lengths[count] = length;
        count++;
        limit += BitUtil.align(length, ALIGNMENT);
    }

    private void grow(int maxLength) {
        if (limit + maxLength > buffer.capacity()) {
            long desiredCapacity = Math.max((long) buffer.capacity() * 2, (long) limit + maxLength);
            int capacity = BitUtil.align((int) Math.min(desiredCapacity, Integer.MAX_VALUE - 64), ALIGNMENT);
            buffer.wrap(Arrays.copyOf(buffer.byteArray(), capacity));
        }
        if (count == offsets.length) {
            destinations = Arrays.copyOf(destinations, count * 2);
            offsets = Arrays.copyOf(offsets, count * 2);
            lengths = Arrays.copyOf(lengths, count * 2);
        }
    }
}
