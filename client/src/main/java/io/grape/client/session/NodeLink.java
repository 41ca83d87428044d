package io.grape.client.session;

import io.grape.transport.SendOutcome;
import org.agrona.DirectBuffer;

/** An outbound connection to one node. Used only by the polling thread. */
public interface NodeLink {
    /**
     * Attempts to send a message without blocking.
     *
     * @param buffer the buffer that contains the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     * @return {@code SENT}, or the reason that the message was not sent
     */
    SendOutcome offer(DirectBuffer buffer, int offset, int length);

    /**
     * Returns the number of port-unreachable errors from the node's host, or 0 if the transport does not report them.
     */
    default long portUnreachableCount() {
        return 0;
    }

    /** Continues to send a fragmented message, and returns the work count. */
    default int doSendWork() {
        return 0;
    }

    /** Returns whether part of a fragmented message is still unsent. */
    default boolean isSending() {
        return false;
    }

    /** Closes the link. Idempotent. */
    void close();
}
