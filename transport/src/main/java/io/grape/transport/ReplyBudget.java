package io.grape.transport;

import io.grape.codecs.MessageLimits;
import io.grape.common.MemoryBudget;
import org.agrona.DirectBuffer;

/** Bounds the memory of the replies that a node has queued for all of its clients. Thread-safe. */
final class ReplyBudget {
    private static final int SHORT_REPLY_BYTES = 1024;

    private final MemoryBudget results = new MemoryBudget(2L * MessageLimits.MAX_REPLY_BYTES);
    /** Separate, so that results cannot displace acknowledgements, or the errors that report back pressure. */
    private final MemoryBudget shortReplies = new MemoryBudget(16 << 20);

    /** Queues a reply, unless the node's budget or the client's share of it is exhausted. */
    boolean tryQueue(SendQueue queue, DirectBuffer buffer, int offset, int length) {
        if (length <= SHORT_REPLY_BYTES) {
            return queue.add(buffer, offset, length, shortReplies);
        }
        return queue.unsentBytes() + length <= MessageLimits.MAX_REPLY_BYTES
                && queue.add(buffer, offset, length, results);
    }

    /** Returns whether any reply is queued. */
    boolean isInUse() {
        return results.usedBytes() > 0 || shortReplies.usedBytes() > 0;
    }
}
