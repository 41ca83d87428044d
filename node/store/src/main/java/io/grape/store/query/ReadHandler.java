package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.group.HostedGroup;

/**
 * Implements one {@linkplain Operation.Kind#READ read operation}. Handlers are registered in {@link ReadHandlers}.
 *
 * <p>An instance belongs to one query thread, so it may keep flyweights and buffers in fields.
 */
interface ReadHandler {
    /**
     * Validates and executes a request. The replica already satisfies the requested consistency level. The caller
     * handles the exception thrown by a store that is closed during the read.
     *
     * @return {@code OK} if the handler sent the reply; otherwise the error, which the caller sends
     */
    ErrorCode execute(RequestView request, HostedGroup group);

    /** Returns whether the operation counts as search load, which throttles background work. */
    default boolean isSearch() {
        return false;
    }
}
