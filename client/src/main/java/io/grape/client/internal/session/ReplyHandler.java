package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import org.agrona.DirectBuffer;

/**
 * Receives the outcome of a request: exactly one call to {@link #onReply}, {@link #onError} or {@link #onCancelled}.
 * Methods are called on the client's polling thread and must not block.
 */
public interface ReplyHandler {
    /**
     * Called when the request succeeds.
     *
     * @param templateId the reply's SBE template id
     * @param buffer contains the validated reply frame; valid only during this call
     * @param offset offset of the frame's message header
     * @param length frame length in bytes
     */
    void onReply(int templateId, DirectBuffer buffer, int offset, int length);

    /**
     * Called, before the final outcome, for each group that replies to a multi-group request. Not called for a
     * request sent directly to one group.
     *
     * @param groupId the group that replied
     * @param index the log index of the read or write in that group
     */
    default void onPart(int groupId, long index) {}

    /**
     * Called when the request fails or times out.
     *
     * @param error the failure
     */
    void onError(GrapeException error);

    /** Called just before {@link #onError} if the request is a write that may have been applied nevertheless. */
    default void onOutcomeUnknown() {}

    /**
     * Returns whether this handler retries {@code NOT_OWNER} errors itself. If so, the session reports the error
     * instead of rerouting the request, whose contents are specific to its original group.
     */
    default boolean handlesRerouting() {
        return false;
    }

    /**
     * Returns whether the caller has cancelled the request. Cancelled reads and unsent writes are discarded. A write
     * that has been sent holds its slot until its outcome is known.
     */
    default boolean isCancelled() {
        return false;
    }

    /** Called instead of any other outcome when a {@linkplain #isCancelled cancelled} request is discarded. */
    default void onCancelled() {}

    /** Returns whether the request is a later stage of a query, whose earlier work would be lost if it were shed. */
    default boolean isContinuation() {
        return false;
    }
}
