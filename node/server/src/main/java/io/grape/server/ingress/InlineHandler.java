package io.grape.server.ingress;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.group.HostedGroup;

/**
 * Implements one {@linkplain Operation.Kind#INLINE inline operation}. Handlers are registered in
 * {@link InlineHandlers}.
 *
 * <p>Runs on the ingress thread and must not block.
 */
@FunctionalInterface
interface InlineHandler {
    /**
     * Validates and executes a request. The view is valid only during the call.
     *
     * @return {@code OK} if the handler has replied or will reply later; otherwise the error, which the caller sends
     */
    ErrorCode execute(RequestView request, HostedGroup group);
}
