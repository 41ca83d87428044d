package io.grape.client.callback;

/** Allows a callback to cancel its request. */
public interface Cancellable {
    /**
     * Returns whether the caller has cancelled the request. The polling thread calls this periodically, so it must
     * not block.
     *
     * <p>Cancellation discards a read, or a write that has not yet been sent, without invoking the callback. A write
     * that has already been sent completes normally.
     *
     * @return {@code true} to cancel; the default implementation returns {@code false}
     */
    default boolean isCancelled() {
        return false;
    }
}
