package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A byte ring buffer that stores variable-length message bodies for a ring of fixed-size slots.
 *
 * <p>The producer claims a contiguous range and records its end position in the slot; the consumer releases
 * everything below a position. Positions only increase, and the buffer offset is {@code position mod capacity}. A
 * payload never wraps: the space remaining at the end of the buffer is skipped.
 *
 * <p>The producer also skips to the start when the arena is empty. While the consumer keeps up, messages therefore
 * reuse memory that is in the CPU cache instead of sweeping the whole buffer through it.
 *
 * <p>Single producer, single consumer. Does not allocate after construction.
 */
final class PayloadArena {
    /** Returned when the arena currently has no space for a payload. */
    static final long FULL = -1;

    /** Offset from which the producer checks whether it can return to the start. */
    static final int REWIND_OFFSET = 64 << 10;

    private final UnsafeBuffer buffer;
    private final int capacity;
    private final AtomicLong released = new AtomicLong();

    private long claimed;
    private long cachedReleased;

    /** @param capacity buffer size in bytes; a power of two */
    PayloadArena(int capacity) {
        if (!BitUtil.isPowerOfTwo(capacity)) {
            throw new IllegalArgumentException("arena capacity must be a power of two: " + capacity);
        }
        this.capacity = capacity;
        this.buffer = new UnsafeBuffer(NativeMemory.allocateSparse(capacity));
    }

    /** Returns the maximum payload length in bytes. */
    int maxPayloadLength() {
        return capacity / 4;
    }

    /** Returns the underlying buffer. */
    DirectBuffer buffer() {
        return buffer;
    }

    /**
     * Copies a payload into the arena. Producer only.
     *
     * @return the position of its first byte, or {@link #FULL}
     */
    @HotPath
    long put(DirectBuffer source, int offset, int length) {
        int aligned = BitUtil.align(length, Long.BYTES);
        int index = (int) (claimed & (capacity - 1));
        if (index >= REWIND_OFFSET && released.getAcquire() == claimed) {
            claimed += capacity - index;
            cachedReleased = claimed;
            index = 0;
        }
        long start = index + aligned > capacity ? claimed + (capacity - index) : claimed;
        long end = start + aligned;
        if (end - cachedReleased > capacity) {
            cachedReleased = Math.max(cachedReleased, released.getAcquire());
            if (end - cachedReleased > capacity) {
                return FULL;
            }
        }
        buffer.putBytes(offsetOf(start), source, offset, length);
        claimed = end;
        return start;
    }

    /** Returns the position after the last payload. Producer only. */
    long claimedPosition() {
        return claimed;
    }

    /** Returns the offset of a position in {@link #buffer()}. */
    @HotPath
    int offsetOf(long position) {
        return (int) (position & (capacity - 1));
    }

    /** Releases all space below a position. Consumer only. */
    @HotPath
    void releaseBelow(long position) {
        released.setRelease(position);
    }
}
