package io.grape.server.ingress;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.server.session.ReplyPublisher;

/** Serves {@code ReadChanges} requests from a group's log. Called on the ingress thread, which owns the log. */
@FunctionalInterface
public interface ChangeReader {
    /** Rejects all requests, for nodes without a change feed. */
    ChangeReader NONE = (request, replies) -> ErrorCode.UNSUPPORTED_VERSION;

    /**
     * Handles a request.
     *
     * @param replies publisher for the response
     * @return {@code OK} if a response was sent; otherwise the error, which the caller sends
     */
    ErrorCode read(RequestView request, ReplyPublisher replies);
}
