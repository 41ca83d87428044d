package io.grape.codecs;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client in a node's process execute reads of points on the calling thread.
 *
 * <p>The link either answers a read or declines it. It never reports an error: the client then sends the read through its
 * session, which alone queues, sheds, retries and rejects requests. Thread-safe.
 */
public interface LocalLink {
    /** Returns whether the node has a replica of a group, and capacity for another read. Does not block. */
    boolean isAvailable(int groupId);

    /**
     * Authorizes a read, waits for its consistency level and executes it. An interrupt stops it.
     *
     * @param credentials the caller's API key or token
     * @param isGateway whether the caller is a gateway, which reports its requests to the node's metrics itself
     * @param frame holds, at offset 0, a {@code Search}, {@code Get} or {@code Query} that names its group and timeout
     * @return a new buffer that holds exactly the successful reply, or null if the read was declined
     */
    @Nullable
    DirectBuffer read(byte[] credentials, boolean isGateway, DirectBuffer frame, int length);
}
