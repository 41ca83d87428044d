package io.grape.store.request;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import org.agrona.MutableDirectBuffer;

/** Sends responses to client sessions. Responses to closed sessions are dropped. Each thread uses its own instance. */
public interface ResponseSender extends Replies {
    /** Sends the encoded response in the first {@code length} bytes of {@code message}. */
    void send(long sessionId, MutableDirectBuffer message, int length);

    /**
     * Rejects a request with a specific error message.
     *
     * @param leaderNodeId leader to redirect to for {@code NOT_LEADER}, or -1 if unknown
     */
    void rejected(long sessionId, long correlationId, ErrorCode code, int leaderNodeId, String text);

    /** Rejects a read with {@code BACK_PRESSURE} because the node is overloaded. */
    default void shed(long sessionId, long correlationId, String text) {
        rejected(sessionId, correlationId, ErrorCode.BACK_PRESSURE, -1, text);
    }

    /** Returns who receives the responses of a session, or {@link Principal#UNKNOWN} if it is closed. */
    Principal principal(long sessionId);
}
