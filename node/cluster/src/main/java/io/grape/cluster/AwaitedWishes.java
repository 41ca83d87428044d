package io.grape.cluster;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.state.ResponseSender;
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
public final class AwaitedWishes<S> {
    /** A request that is not applied within this time fails with a retryable error. */
    private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(2);

    private final ArrayDeque<Wish<S>> wishes = new ArrayDeque<>();

    private record Wish<S>(Asker asker, Predicate<S> isDone, Runnable answer, long sinceNs) {}

    /**
     * The recipient of a response.
     *
     * @param sessionId client session id
     * @param correlationId correlation id of the request
     * @param replies sends the response
     */
    public record Asker(long sessionId, long correlationId, ResponseSender replies) {}

    /**
     * Registers a request that has been proposed.
     *
     * @param asker recipient of the response
     * @param isDone tests whether a state reflects the request
     * @param answer sends the success response
     * @param nowNs monotonic time in nanoseconds
     */
    public void add(Asker asker, Predicate<S> isDone, Runnable answer, long nowNs) {
        wishes.add(new Wish<>(asker, isDone, answer, nowNs));
    }

    /** Returns whether no requests are pending. */
    @HotPath
    public boolean isEmpty() {
        return wishes.isEmpty();
    }

    /**
     * Acknowledges applied requests, and fails those that timed out or were interrupted by a leader change.
     *
     * @param state the applied state
     * @param isLeader whether this node still leads the group to which the requests were proposed
     * @param nowNs monotonic time in nanoseconds
     * @return the number of requests completed
     */
    public int answer(S state, boolean isLeader, long nowNs) {
        int before = wishes.size();
        wishes.removeIf(wish -> {
            if (wish.isDone().test(state)) {
                wish.answer().run();
                return true;
            }
            // The next leader's log may or may not contain the request. A retry is safe in both cases.
            boolean isLost = !isLeader || nowNs - wish.sinceNs() > AGAIN_NS;
            if (isLost) {
                Asker asker = wish.asker();
                ErrorCode code = isLeader ? ErrorCode.BACK_PRESSURE : ErrorCode.NOT_LEADER;
                asker.replies().refused(asker.sessionId(), asker.correlationId(), code);
            }
            return isLost;
        });
        return before - wishes.size();
    }
}
