package io.grape.client;

import io.grape.codecs.sbe.ErrorCode;

/**
 * Receives the outcome of a {@link GroupCallbacks} request. Each request produces exactly one result or error, unless
 * it is cancelled. Methods are called on the client's polling thread and must not block.
 *
 * @param <C> the type of cursor that exposes the reply
 */
public interface ReplyCallback<C> extends Cancellable {
    /**
     * Called when the request succeeds.
     *
     * @param reply cursor positioned at the start of the reply; valid only during this call
     */
    void onReply(C reply);

    /**
     * Called when the request fails or times out.
     *
     * @param code the error code; see {@link RetryAdvice#of}
     * @param message human-readable description of the error
     */
    void onError(ErrorCode code, String message);
}
