package io.grape.cluster;

import io.grape.codecs.BackPressure;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.request.ResponseSender;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tracks proposed admin requests. Each is acknowledged only after it is committed and applied, so a leader change
 * cannot lose an acknowledged request.
 *
 * <p>Confined to the inbound agent's thread.
 *
 * @param <S> the replicated state that the requests modify
 */
public final class PendingAdminRequests<S> {
    /** A request that is not applied within this time fails with a retryable error. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final ArrayDeque<PendingRequest<S>> pending = new ArrayDeque<>();

    private record PendingRequest<S>(
            Requester requester, Predicate<S> isApplied, Runnable onApplied, long proposedNs) {}

    /**
     * The recipient of a response.
     *
     * @param sessionId client session id
     * @param correlationId correlation id of the request
     * @param replies sends the response
     */
    public record Requester(long sessionId, long correlationId, ResponseSender replies) {
        /** Asks the client to retry, because a change of the cluster is in progress. */
        public void rejectForRetry() {
            replies.rejected(sessionId, correlationId, BackPressure.CLUSTER_CHANGE.error());
        }

        void rejectAsNotLeader() {
            replies.rejected(sessionId, correlationId, ErrorCode.NOT_LEADER);
        }
    }

    /**
     * Registers a request that has been proposed.
     *
     * @param requester recipient of the response
     * @param isApplied tests whether a state reflects the request
     * @param onApplied sends the success response
     * @param nowNs monotonic time in nanoseconds
     */
    public void add(Requester requester, Predicate<S> isApplied, Runnable onApplied, long nowNs) {
        pending.add(new PendingRequest<>(requester, isApplied, onApplied, nowNs));
    }

    /**
     * Acknowledges applied requests, and fails those that timed out or were interrupted by a leader change.
     *
     * @param state the applied state
     * @param isLeader whether this node still leads the group to which the requests were proposed
     * @param nowNs monotonic time in nanoseconds
     * @return the number of requests completed
     */
    @HotPath
    public int complete(S state, boolean isLeader, long nowNs) {
        return pending.isEmpty() ? 0 : completeAll(state, isLeader, nowNs);
    }

    private int completeAll(S state, boolean isLeader, long nowNs) {
        int sizeBefore = pending.size();
        pending.removeIf(request -> {
            if (request.isApplied().test(state)) {
                request.onApplied().run();
                return true;
            }
            // The next leader's log may or may not contain the request. A retry is safe in both cases.
            boolean mayBeLost = !isLeader || nowNs - request.proposedNs() > TIMEOUT_NS;
            if (!isLeader) {
                request.requester().rejectAsNotLeader();
            } else if (mayBeLost) {
                request.requester().rejectForRetry();
            }
            return mayBeLost;
        });
        return sizeBefore - pending.size();
    }
}
