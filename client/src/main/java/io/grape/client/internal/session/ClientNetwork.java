package io.grape.client.internal.session;

import io.grape.transport.MessageHandler;
import org.jspecify.annotations.Nullable;

/** The client's transport, implemented by Aeron, by WebSockets or by a simulated network. Used only by the polling thread. */
public interface ClientNetwork {
    /** The endpoint that denotes the local node sharing the client's media driver. */
    String IPC_ENDPOINT = "ipc";

    /**
     * Opens a link to a node without blocking.
     *
     * @param endpoint {@code host:port}, a seed's URL or {@link #IPC_ENDPOINT}
     * @return a link whose offers return {@code NOT_CONNECTED} until the connection is established
     */
    NodeLink open(String endpoint);

    /**
     * Polls for incoming messages.
     *
     * @param handler receives reassembled messages
     * @param limit maximum number of fragments to read
     * @return the amount of work done
     */
    int poll(MessageHandler handler, int limit);

    /** Returns why a link cannot connect, with a remedy, or null if no reason is known. May be called from any thread. */
    default @Nullable String problem() {
        return null;
    }

    /** Returns whether the transport has failed permanently. May be called from any thread. */
    boolean isFailed();

    /** Releases sockets and files. Idempotent. */
    void close();
}
