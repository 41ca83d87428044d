package io.grape.client.callback;

import io.grape.codecs.GrapeException;

/**
 * Receives the outcome of a write. Exactly one of {@link #onWritten} and {@link #onError} is called per request,
 * unless the request is cancelled before it is sent. Methods are called on the client's polling thread and must not
 * block.
 */
public interface WriteCallback extends Cancellable {
    /**
     * Called when every group involved has committed and applied the write.
     *
     * @param groupId the group that committed the write, or the last to respond if there were several
     * @param index the write's index in that group's log
     * @param changed total number of points written or deleted
     * @param duplicate whether an earlier attempt had already been applied
     */
    void onWritten(int groupId, long index, int changed, boolean duplicate);

    /**
     * Called, before the final outcome, for each group that commits its part of a multi-group write. Not called for a
     * single-group write. The default implementation does nothing.
     *
     * @param groupId the group that committed the part
     * @param index the part's index in that group's log
     */
    default void onPart(int groupId, long index) {}

    /**
     * Called when the write fails. After {@code TIMED_OUT}, the write may or may not have been applied. A multi-group
     * write may have committed in some groups; see {@link #onPart}.
     *
     * @param error the failure; see {@link io.grape.client.RetryAdvice#of}
     */
    void onError(GrapeException error);
}
