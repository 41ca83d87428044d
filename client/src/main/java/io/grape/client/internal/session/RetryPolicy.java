package io.grape.client.internal.session;

import io.grape.codecs.sbe.ErrorCode;
import java.util.concurrent.TimeUnit;

/** Decides whether, where and when the client retries a rejected request. Stateless. */
final class RetryPolicy {
    private static final int MAX_BACKOFF_DOUBLINGS = 3;
    private static final int MAX_MIGRATING_WRITE_DOUBLINGS = 5;
    private static final long INITIAL_MIGRATION_BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_REDIRECT_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(64);

    /** The client's response to a rejection. */
    enum Action {
        /** Report the error to the caller. */
        FAIL,
        /** Resend to the same node after a backoff. */
        RETRY_LATER,
        /** Resend to the group's leader. */
        FOLLOW_LEADER,
        /** Suspend the session and resend to another node with the same sequence number. */
        FAIL_OVER,
        /** Refresh the shard table and resend to the shard's new owner. */
        REROUTE,
        /** Open a new session with the node and resend. */
        RECONNECT
    }

    private RetryPolicy() {}

    /**
     * Returns the delay before following a redirect. It grows exponentially, to avoid a tight loop between nodes that
     * redirect to each other.
     */
    static long redirectDelayNs(int redirects) {
        return redirects == 0
                ? 0
                : Math.min(MAX_REDIRECT_DELAY_NS, TimeUnit.MILLISECONDS.toNanos(1L << Math.min(redirects - 1, 6)));
    }

    /**
     * Returns the delay before resending a request to the same node.
     *
     * <p>For {@code BACK_PRESSURE}, the delay grows exponentially from the node's hint, because retries add to the
     * overload. For {@code MIGRATING}, it starts small and never exceeds the hint, because a cutover takes only
     * milliseconds and the rejection is cheap.
     *
     * @param backoffs number of earlier backoffs for this request
     */
    static long backoffNs(Rejection rejection, int backoffs, boolean isWrite) {
        long retryAfterNs = TimeUnit.MILLISECONDS.toNanos(Math.max(1, rejection.retryAfterMs()));
        if (rejection.code() == ErrorCode.MIGRATING) {
            int doublings = isWrite ? MAX_MIGRATING_WRITE_DOUBLINGS : MAX_BACKOFF_DOUBLINGS;
            return Math.min(retryAfterNs, INITIAL_MIGRATION_BACKOFF_NS << Math.min(backoffs, doublings));
        }
        return rejection.code() == ErrorCode.BACK_PRESSURE
                ? retryAfterNs << Math.min(backoffs, MAX_BACKOFF_DOUBLINGS)
                : retryAfterNs;
    }

    static Action actionFor(ErrorCode code, int retryAfterMs) {
        return switch (code) {
            case NOT_LEADER, QUARANTINED, LEADERSHIP_LOST -> Action.FOLLOW_LEADER;
            case NODE_STOPPING -> Action.FAIL_OVER;
            case SESSION_UNKNOWN -> Action.RECONNECT;
            case NOT_OWNER -> Action.REROUTE;
            case BACK_PRESSURE, MIGRATING, POSITION_NOT_REACHED -> retryAfterMs < 0 ? Action.FAIL : Action.RETRY_LATER;
            default -> Action.FAIL;
        };
    }

    /**
     * Returns whether every earlier attempt must have been rejected with the same code, because the rejection depends
     * only on the request or is recorded for deduplication.
     *
     * @param code the rejection's error code
     * @return false if an earlier attempt may have been applied
     */
    static boolean isDeterministic(ErrorCode code) {
        return switch (code) {
            case MALFORMED_MESSAGE,
                    MESSAGE_TOO_LARGE,
                    DIMENSION_MISMATCH,
                    NOT_FINITE,
                    INVALID_K,
                    INVALID_EF,
                    MALFORMED_REQUEST,
                    VALIDATION_FAILED,
                    BAD_REQUEST,
                    UNKNOWN_VECTOR,
                    UNKNOWN_SHARD_KEY,
                    SHARD_KEY_EXISTS,
                    BATCH_TOO_LARGE,
                    EMPTY_BATCH,
                    PAYLOAD_TOO_LARGE -> true;
            // The state machine records this outcome, so every attempt receives the same one.
            case VERSION_MISMATCH, STALE_CATALOG, UNKNOWN_POINT, PAYLOAD_CONFLICT, COLLECTION_EXISTS -> true;
            // Whatever an earlier attempt wrote was dropped with the collection.
            case UNKNOWN_COLLECTION -> true;
            default -> false;
        };
    }

    /** Returns whether a code already tells the caller that a write may have been applied. */
    static boolean leavesOutcomeOpen(ErrorCode code) {
        return switch (code) {
            case TIMED_OUT, LEADERSHIP_LOST, SESSION_EXPIRED, CLIENT_CLOSED, IO_FAILURE -> true;
            default -> false;
        };
    }
}
