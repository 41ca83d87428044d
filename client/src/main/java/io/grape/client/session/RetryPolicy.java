package io.grape.client.session;

import io.grape.codecs.sbe.ErrorCode;
import java.util.concurrent.TimeUnit;

/** Decides whether, where and when the client retries a rejected request. Stateless. */
final class RetryPolicy {
    private static final int MAX_PAUSE_DOUBLINGS = 3;
    private static final int MAX_MOVED_WRITE_DOUBLINGS = 5;
    private static final long FIRST_MOVE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_BOUNCE_NS = TimeUnit.MILLISECONDS.toNanos(64);

    /** The client's response to a rejection. */
    enum Action {
        /** Report the error to the caller. */
        FAIL,
        /** Resend to the same node after a backoff. */
        RETRY_LATER,
        /** Resend to the group's leader. */
        FOLLOW_LEADER,
        /** Suspend the session and resend to another node with the same sequence number. */
        LEAVE_NODE,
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
    static long bounceNs(int bounces) {
        return bounces == 0
                ? 0
                : Math.min(MAX_BOUNCE_NS, TimeUnit.MILLISECONDS.toNanos(1L << Math.min(bounces - 1, 6)));
    }

    /**
     * Returns the delay before resending a request to the same node.
     *
     * <p>For {@code BACK_PRESSURE}, the delay grows exponentially from the node's hint, because retries add to the
     * overload. For {@code MIGRATING}, it starts small and never exceeds the hint, because a cutover takes only
     * milliseconds and the rejection is cheap.
     *
     * @param pauses number of earlier backoffs for this request
     */
    static long pauseNs(Refusal refusal, int pauses, boolean isWrite) {
        long askedNs = TimeUnit.MILLISECONDS.toNanos(Math.max(1, refusal.retryAfterMs()));
        if (refusal.code() == ErrorCode.MIGRATING) {
            int doublings = isWrite ? MAX_MOVED_WRITE_DOUBLINGS : MAX_PAUSE_DOUBLINGS;
            return Math.min(askedNs, FIRST_MOVE_NS << Math.min(pauses, doublings));
        }
        return refusal.code() == ErrorCode.BACK_PRESSURE ? askedNs << Math.min(pauses, MAX_PAUSE_DOUBLINGS) : askedNs;
    }

    static Action onError(ErrorCode code, int retryAfterMs) {
        return switch (code) {
            case NOT_LEADER, LEADERSHIP_LOST -> Action.FOLLOW_LEADER;
            case NODE_STOPPING -> Action.LEAVE_NODE;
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
                    INVALID_COLLECTION,
                    DIMENSION_MISMATCH,
                    NOT_FINITE,
                    ZERO_VECTOR,
                    INVALID_K,
                    INVALID_EF,
                    INVALID_FILTER,
                    BATCH_TOO_LARGE,
                    EMPTY_BATCH,
                    PAYLOAD_TOO_LARGE -> true;
            // The state machine records this outcome, so every attempt receives the same one.
            case VERSION_MISMATCH -> true;
            default -> false;
        };
    }
}
