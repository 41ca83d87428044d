package io.grape.transport;

import io.grape.platform.HotPath;
import org.agrona.DirectBuffer;

/** Sends responses to one client. Implementations are thread-safe. */
public interface ClientEgress extends AutoCloseable {
    /**
     * Offers a message to the client without blocking.
     *
     * @param buffer buffer containing the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     * @return the outcome of the offer
     */
    @HotPath
    SendOutcome offer(DirectBuffer buffer, int offset, int length);

    /** Continues to send the messages that were accepted but queued, and returns the work count. */
    default int doSendWork() {
        return 0;
    }

    /** Returns whether the client's subscription is connected. */
    boolean isConnected();

    /** Returns whether the request that is being delivered arrived on this connection. Called on the polling thread. */
    @HotPath
    boolean isRequestSource();

    /** Closes the response stream. Idempotent. Called on the polling thread. */
    @Override
    void close();
}
