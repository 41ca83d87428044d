package io.grape.transport;

import io.grape.codecs.sbe.FragmentEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.common.MemoryBudget;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the messages that a connection cannot accept at once, and sends them in order as its window opens. A message
 * above the connection's maximum length is sent as {@code Fragment}s, which a {@link MessageAssembler} joins.
 *
 * <p>The queue fills only half of the window, so that heartbeats and other short messages can bypass it.
 *
 * <p>Thread-safe. An empty queue takes no lock.
 */
final class SendQueue {
    private static final int FRAGMENT_BYTES = 64 << 10;
    private static final int BODY_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int HEADER_LENGTH =
            BODY_OFFSET + FragmentEncoder.BLOCK_LENGTH + FragmentEncoder.dataHeaderLength();
    /** Approximate heap cost of a queued message, which dominates for short replies. */
    private static final int MESSAGE_OVERHEAD_BYTES = 128;

    private record Message(UnsafeBuffer bytes, MemoryBudget budget) {
        void release() {
            budget.release((long) bytes.capacity() + MESSAGE_OVERHEAD_BYTES);
            BufferUtil.free(bytes);
        }
    }

    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
    private final FragmentEncoder fragment =
            new FragmentEncoder().wrapAndApplyHeader(header, 0, new MessageHeaderEncoder());
    private int sentBytes;

    private volatile long unsentBytes;

    /** Returns the number of queued bytes that the connection has not accepted yet. */
    long unsentBytes() {
        return unsentBytes;
    }

    /** Queues a copy of a message, or returns false if it does not fit in the budget. */
    boolean add(DirectBuffer buffer, int offset, int length, MemoryBudget budget) {
        if (!budget.tryAcquire((long) length + MESSAGE_OVERHEAD_BYTES)) {
            return false;
        }
        // Large copies stay off the heap, where they would be promoted and cause full collections.
        var copy = new UnsafeBuffer(
                length > FRAGMENT_BYTES ? ByteBuffer.allocateDirect(length) : ByteBuffer.allocate(length));
        copy.putBytes(0, buffer, offset, length);
        synchronized (this) {
            messages.add(new Message(copy, budget));
            unsentBytes += length;
        }
        return true;
    }

    /** Returns whether the message has the same type as the oldest queued one. */
    synchronized boolean isSending(DirectBuffer buffer, int offset) {
        int field = MessageHeaderEncoder.templateIdEncodingOffset();
        return !messages.isEmpty() && messages.getFirst().bytes().getShort(field) == buffer.getShort(offset + field);
    }

    /** Sends as much as the window allows and returns the number of offers. A disconnection discards the queue. */
    int drain(Connection connection) {
        int workCount = 0;
        while (unsentBytes > 0 && sendNext(connection)) {
            workCount++;
        }
        return workCount;
    }

    private synchronized boolean sendNext(Connection connection) {
        if (messages.isEmpty() || !connection.isConnected()) {
            clear();
            return false;
        }
        if (!connection.isHalfEmpty()) {
            return false;
        }
        UnsafeBuffer message = messages.getFirst().bytes();
        int length = message.capacity();
        int headerLength = 0;
        if (length > connection.maxMessageLength()) {
            length = Math.min(
                    length - sentBytes, Math.min(FRAGMENT_BYTES, connection.maxMessageLength() - HEADER_LENGTH));
            headerLength = HEADER_LENGTH;
            // Every request and reply starts with its session id and correlation id, as a fragment does.
            header.putBytes(BODY_OFFSET, message, BODY_OFFSET, 2 * Long.BYTES);
            fragment.totalLength(message.capacity()).dataOffset(sentBytes);
            header.putInt(BODY_OFFSET + FragmentEncoder.BLOCK_LENGTH, length, ByteOrder.LITTLE_ENDIAN);
        }
        SendOutcome outcome = connection.offer(header, headerLength, message, sentBytes, length);
        if (outcome == SendOutcome.SENT) {
            unsentBytes -= length;
            sentBytes += length;
            if (sentBytes == message.capacity()) {
                messages.remove().release();
                sentBytes = 0;
            }
        } else if (!outcome.isTransient()) {
            clear();
        }
        return outcome == SendOutcome.SENT;
    }

    /** Discards all messages. */
    synchronized void clear() {
        messages.forEach(Message::release);
        messages.clear();
        sentBytes = 0;
        unsentBytes = 0;
    }
}
