package io.grape.client.session;

import io.grape.transport.SendOutcome;
import org.agrona.DirectBuffer;

/** The way to one node; polling thread only. */
public interface NodeLink {
    /**
     * Offers one message.
     *
     * @param buffer holds the message
     * @param offset of its first byte
     * @param length of the message in bytes
     * @return what became of it
     */
    SendOutcome offer(DirectBuffer buffer, int offset, int length);

    /** Returns how often the node's host has answered that nobody listens at its port; always 0 on a network that does not tell. */
    default long refusals() {
        return 0;
    }

    /** Gives the way up. Idempotent. */
    void close();
}
