package io.grape.testbed;

import io.grape.transport.LinkFaults;
import io.grape.transport.SendOutcome;
import java.util.PriorityQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Drops, duplicates or delays outgoing messages as directed by its {@link Rules}.
 *
 * <p>At most {@link #MAX_DELAYED_MESSAGES} messages are delayed at once; further ones are dropped, as by a full
 * network queue. Thread-safe.
 */
final class FaultInjectingSender implements LinkFaults {
    static final int MAX_DELAYED_MESSAGES = 10_000;

    /** Decides the fate of each message. Called by one thread at a time. */
    interface Rules {
        /** Returns 0 to drop the message, 1 to deliver it normally, or more to duplicate it. */
        int copies(int peerNodeId, DirectBuffer message, int offset, int length);

        /** Returns the delay for the next copy, or 0 to send immediately. Delays can reorder messages. */
        long delayNs(int peerNodeId);
    }

    private record DelayedMessage(long dueNs, long sequence, int peerNodeId, UnsafeBuffer message)
            implements Comparable<DelayedMessage> {
        @Override
        public int compareTo(DelayedMessage other) {
            long difference = dueNs - other.dueNs;
            return difference != 0 ? Long.signum(difference) : Long.compare(sequence, other.sequence);
        }
    }

    private final Rules rules;
    private final PriorityQueue<DelayedMessage> delayed = new PriorityQueue<>();
    private long nextSequence;

    FaultInjectingSender(Rules rules) {
        this.rules = rules;
    }

    @Override
    public synchronized SendOutcome send(
            Link link, int peerNodeId, DirectBuffer buffer, int offset, int length, long nowNs) {
        sendDue(link, nowNs);
        SendOutcome outcome = SendOutcome.SENT;
        int copies = rules.copies(peerNodeId, buffer, offset, length);
        for (int i = 0; i < copies; i++) {
            long delayNs = rules.delayNs(peerNodeId);
            if (delayNs > 0) {
                enqueue(peerNodeId, buffer, offset, length, nowNs + delayNs);
            } else {
                outcome = link.offer(peerNodeId, buffer, offset, length);
            }
        }
        return outcome;
    }

    private void enqueue(int peerNodeId, DirectBuffer buffer, int offset, int length, long dueNs) {
        if (delayed.size() < MAX_DELAYED_MESSAGES) {
            byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            delayed.add(new DelayedMessage(dueNs, nextSequence++, peerNodeId, new UnsafeBuffer(copy)));
        }
    }

    /** A message whose offer fails is dropped. */
    @Override
    public synchronized int sendDue(Link link, long nowNs) {
        int sentCount = 0;
        for (DelayedMessage next = delayed.peek(); next != null && nowNs - next.dueNs() >= 0; next = delayed.peek()) {
            delayed.remove();
            link.offer(next.peerNodeId(), next.message(), 0, next.message().capacity());
            sentCount++;
        }
        return sentCount;
    }

    /** Returns the number of messages currently delayed. */
    synchronized int delayedCount() {
        return delayed.size();
    }
}
