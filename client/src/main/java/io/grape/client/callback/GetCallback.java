package io.grape.client.callback;

import io.grape.codecs.GrapeException;

/**
 * Receives the outcome of {@link io.grape.client.CallbackClient#get}. Each request produces exactly one result or error, unless it is
 * cancelled. Methods are called on the client's polling thread and must not block.
 */
public interface GetCallback extends Cancellable {
    /**
     * Called when the read succeeds.
     *
     * @param points one entry per requested id, in request order; valid only during this call
     */
    void onPoints(PointCursor points);

    /**
     * Called when the read fails or times out.
     *
     * @param error the failure; see {@link io.grape.client.RetryAdvice#of}
     */
    void onError(GrapeException error);
}
