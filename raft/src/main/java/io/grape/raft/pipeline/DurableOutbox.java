package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds outgoing messages until the state they depend on is durable: votes, append acknowledgements and vote
 * requests.
 *
 * <p>Each message is stored with the ordinal of the journal write that covers it, and is sent in FIFO order once that
 * write is durable. Confined to the pipeline thread. Does not allocate after construction.
 *
 * <pre>
 * Ring buffer record
 * offset  size  field
 *      0     8  ordinal of the write that must be durable
 *      8     4  destination node
 *     12     4  message length; -1 means wrap to the start of the buffer
 *     16     n  message, padded to 16 bytes so that a header never straddles the end of the buffer
 * </pre>
 */
final class DurableOutbox {
    private static final int HEADER_LENGTH = 16;
    private static final int SKIP = -1;

    private final UnsafeBuffer buffer;
    private final int capacity;
    private long head;
    private long tail;
    private long lastWriteOrdinal;

    /** @param capacity buffer size in bytes; a power of two */
    DurableOutbox(int capacity) {
        if (!BitUtil.isPowerOfTwo(capacity)) {
            throw new IllegalArgumentException("outbox capacity must be a power of two: " + capacity);
        }
        this.capacity = capacity;
        this.buffer = new UnsafeBuffer(NativeMemory.allocateSparse(capacity));
    }

    /**
     * Holds a message until the given journal write, and those of all earlier messages, are durable.
     *
     * @return false if the outbox is full; the message is dropped and Raft retransmits it
     */
    @HotPath
    boolean hold(long writeOrdinal, int nodeId, DirectBuffer message, int offset, int length) {
        int requiredBytes = BitUtil.align(HEADER_LENGTH + length, HEADER_LENGTH);
        int index = (int) (tail & (capacity - 1));
        int skip = index + requiredBytes > capacity ? capacity - index : 0;
        if (tail + skip + requiredBytes - head > capacity) {
            return false;
        }
        if (skip > 0) {
            buffer.putInt(index + 12, SKIP);
            tail += skip;
            index = 0;
        }
        lastWriteOrdinal = Math.max(lastWriteOrdinal, writeOrdinal);
        buffer.putLong(index, lastWriteOrdinal);
        buffer.putInt(index + 8, nodeId);
        buffer.putInt(index + 12, length);
        buffer.putBytes(index + HEADER_LENGTH, message, offset, length);
        tail += requiredBytes;
        return true;
    }

    /**
     * Sends all messages whose write is durable.
     *
     * @return the number of messages sent
     */
    @HotPath
    int release(long durableOrdinal, PeerSender sender) {
        int sent = 0;
        while (head < tail) {
            int index = (int) (head & (capacity - 1));
            int length = buffer.getInt(index + 12);
            if (length == SKIP) {
                head += capacity - index;
                continue;
            }
            if (buffer.getLong(index) > durableOrdinal) {
                break;
            }
            sender.send(buffer.getInt(index + 8), buffer, index + HEADER_LENGTH, length);
            head += BitUtil.align(HEADER_LENGTH + length, HEADER_LENGTH);
            sent++;
        }
        return sent;
    }

    /** Returns whether no message is held. */
    boolean isEmpty() {
        return head == tail;
    }
}
