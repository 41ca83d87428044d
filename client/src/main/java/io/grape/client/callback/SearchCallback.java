package io.grape.client.callback;

import io.grape.codecs.GrapeException;

/**
 * Receives the outcome of a {@link io.grape.client.CallbackClient} search. Each request produces exactly one result or error, unless
 * it is cancelled. Methods are called on the client's polling thread and must not block.
 */
public interface SearchCallback extends Cancellable {
    /**
     * Called when the search succeeds.
     *
     * @param hits the hits, best first; valid only during this call
     */
    void onHits(HitCursor hits);

    /**
     * Called when the search fails or times out.
     *
     * @param error the failure; see {@link io.grape.client.RetryAdvice#of}
     */
    void onError(GrapeException error);
}
