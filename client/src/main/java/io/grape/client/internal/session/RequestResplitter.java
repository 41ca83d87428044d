package io.grape.client.internal.session;

import org.agrona.DirectBuffer;

/**
 * Splits a single-group write using the latest shard table, after a migration has spread its shards over several
 * groups. Called on the polling thread.
 */
@FunctionalInterface
public interface RequestResplitter {
    /**
     * Resubmits a request that has had no effect so far, and takes responsibility for completing its handler.
     *
     * @param request the request frame, including its header
     * @param handler receives the outcome
     * @param timeoutNs time remaining until the request's deadline
     */
    void resplit(DirectBuffer request, ReplyHandler handler, long timeoutNs);
}
