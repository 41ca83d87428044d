package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.transport.SendOutcome;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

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

    /** Returns false if the connection is known to be lost, which ends its sessions. */
    default boolean isConnected() {
        return true;
    }

    /** Returns why the node refused the last connection or was not trusted, or null. */
    default @Nullable GrapeException failure() {
        return null;
    }

    /** Closes the link. Idempotent. */
    void close();
}
