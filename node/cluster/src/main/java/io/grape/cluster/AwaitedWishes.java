package io.grape.cluster;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.state.ResponseSender;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Wishes of operators that a leader has proposed: each is answered once the log has it, so that no leader takes one with it.
 *
 * <p>Thread: the inbound agent's.
 *
 * @param <S> what the log makes of wishes
 */
public final class AwaitedWishes<S> {
    /** After which a wish that the log does not have yet is to be asked for again. */
    private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(2);

    private final ArrayDeque<Wish<S>> wishes = new ArrayDeque<>();

    private record Wish<S>(Asker asker, Predicate<S> isDone, Runnable answer, long sinceNs) {}

    /**
     * Who hears of it.
     *
     * @param sessionId     the client's
     * @param correlationId of its request
     * @param replies       where answers go
     */
    public record Asker(long sessionId, long correlationId, ResponseSender replies) {}

    /**
     * Adds one that was proposed.
     *
     * @param asker  who hears of it
     * @param isDone whether a state shows it
     * @param answer sends the answer
     * @param nowNs  monotonic
     */
    public void add(Asker asker, Predicate<S> isDone, Runnable answer, long nowNs) {
        wishes.add(new Wish<>(asker, isDone, answer, nowNs));
    }

    /** Returns whether nobody waits. */
    @HotPath
    public boolean isEmpty() {
        return wishes.isEmpty();
    }

    /**
     * Answers the wishes that the state shows, and those that may be lost.
     *
     * @param state    as applied
     * @param isLeader whether this node still leads the group that was asked
     * @param nowNs    monotonic
     * @return how many were answered
     */
    public int answer(S state, boolean isLeader, long nowNs) {
        int before = wishes.size();
        wishes.removeIf(wish -> {
            if (wish.isDone().test(state)) {
                wish.answer().run();
                return true;
            }
            // Whoever leads next may have it in its log or not: asking again does no harm.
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
