package io.grape.transport;

import org.agrona.DirectBuffer;

/** Lets a test drop, duplicate or delay the messages to peers. Called by every thread that sends. */
@FunctionalInterface
public interface LinkFaults {
    /** Injects no faults. */
    LinkFaults NONE = (link, peer, buffer, offset, length, nowNs) -> link.offer(peer, buffer, offset, length);

    /**
     * Offers a message to {@code link} any number of times, now or in {@link #sendDue}.
     *
     * @return the outcome of the offer, or {@code SENT} if the message was dropped or delayed
     */
    SendOutcome send(Link link, int peerNodeId, DirectBuffer buffer, int offset, int length, long nowNs);

    /** Offers the delayed messages that are due, and returns their number. */
    default int sendDue(Link link, long nowNs) {
        return 0;
    }

    /** The real streams to the peers. */
    @FunctionalInterface
    interface Link {
        /** Offers a message to a peer and returns the outcome. */
        SendOutcome offer(int peerNodeId, DirectBuffer buffer, int offset, int length);
    }
}
