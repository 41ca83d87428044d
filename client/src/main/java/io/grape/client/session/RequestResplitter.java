package io.grape.client.session;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a single-group request using the latest shard table, after a migration has spread its shards over several
 * groups. Called on the polling thread.
 */
@FunctionalInterface
public interface RequestResplitter {
    /**
     * Resubmits a request that has had no effect so far, and takes responsibility for completing its handler.
     *
     * @param request the request frame, including its header; valid only during this call
     * @param target a node id, {@link RequestSlot#LEADER} or {@link RequestSlot#ANY_NODE}
     * @param attachment the value passed to {@link RequestSlot#attach}
     * @param credential the request's own API key, if any
     * @param handler receives the outcome
     * @param timeoutNs time remaining until the request's deadline
     */
    void resplit(
            DirectBuffer request,
            int target,
            Object attachment,
            @Nullable Credential credential,
            ReplyHandler handler,
            long timeoutNs);
}
