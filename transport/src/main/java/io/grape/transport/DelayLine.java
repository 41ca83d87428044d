package io.grape.transport;

import io.grape.transport.fault.LinkFaults;
import java.util.PriorityQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Drops, duplicates or delays outgoing messages as directed by {@link LinkFaults}.
 *
 * <p>At most {@link #MAX_HELD} messages are delayed at once; further ones are dropped, as by a full network queue.
 * Confined to the sending thread. This class allocates, but is used only when fault injection is enabled.
 */
final class DelayLine {
    static final int MAX_HELD = 10_000;

    /** Destination for messages that are due. */
    @FunctionalInterface
    interface Outlet {
        /** Offers a message to a peer and returns the outcome. */
        SendOutcome offer(int peerNodeId, DirectBuffer buffer, int offset, int length);
    }

    private record Held(long dueNs, long ordinal, int peerNodeId, UnsafeBuffer message) implements Comparable<Held> {
        @Override
        public int compareTo(Held other) {
            long difference = dueNs - other.dueNs;
            return difference != 0 ? Long.signum(difference) : Long.compare(ordinal, other.ordinal);
        }
    }

    private final Outlet outlet;
    private final PriorityQueue<Held> held = new PriorityQueue<>();
    private long nextOrdinal;

    DelayLine(Outlet outlet) {
        this.outlet = outlet;
    }

    /**
     * Sends a message, applying the given faults.
     *
     * @param faults determines the number of copies and their delays
     * @param peerNodeId destination node id
     * @param buffer buffer containing the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     * @param nowNs current monotonic time
     * @return the outcome of the offer, or {@code SENT} if the message was dropped or delayed
     */
    SendOutcome send(LinkFaults faults, int peerNodeId, DirectBuffer buffer, int offset, int length, long nowNs) {
        release(nowNs);
        SendOutcome seen = SendOutcome.SENT;
        int copies = faults.copies(peerNodeId, buffer, offset, length);
        for (int i = 0; i < copies; i++) {
            long delayNs = faults.delayNs(peerNodeId);
            if (delayNs > 0) {
                hold(peerNodeId, buffer, offset, length, nowNs + delayNs);
            } else {
                seen = outlet.offer(peerNodeId, buffer, offset, length);
            }
        }
        return seen;
    }

    private void hold(int peerNodeId, DirectBuffer buffer, int offset, int length, long dueNs) {
        if (held.size() < MAX_HELD) {
            byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            held.add(new Held(dueNs, nextOrdinal++, peerNodeId, new UnsafeBuffer(copy)));
        }
    }

    /**
     * Offers the delayed messages that are due. A message whose offer fails is dropped.
     *
     * @param nowNs current monotonic time
     * @return the number of messages offered
     */
    int release(long nowNs) {
        int released = 0;
        for (Held next = held.peek(); next != null && nowNs - next.dueNs() >= 0; next = held.peek()) {
            held.remove();
            outlet.offer(next.peerNodeId(), next.message(), 0, next.message().capacity());
            released++;
        }
        return released;
    }

    /** Returns the number of messages currently delayed. */
    int heldCount() {
        return held.size();
    }
}
