package io.grape.client.internal.session;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;

/**
 * A decoded {@code ErrorReply}.
 *
 * @param sessionId the session on which the rejected attempt was sent
 * @param correlationId the request's correlation id
 * @param code the error code
 * @param retryAfterMs suggested retry delay in milliseconds; -1 if the request is not retryable
 * @param leaderNodeId the leader according to the node, or -1
 * @param details the reason, subject and values
 * @param message human-readable description
 */
record Rejection(
        long sessionId,
        long correlationId,
        ErrorCode code,
        int retryAfterMs,
        int leaderNodeId,
        ErrorDetails details,
        String message) {
    /** Returns whether an overloaded node has shed the request. */
    boolean isShed() {
        return code == ErrorCode.BACK_PRESSURE && retryAfterMs >= MessageLimits.SHED_RETRY_AFTER_MS;
    }
}
