package io.grape.server.ingress;

import io.grape.cluster.PeriodicTask;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.TimeAdvanceEncoder;
import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Advances a group's replicated time, which expires client deduplication state. While this node is the leader and the
 * group tracks any clients, it periodically proposes a {@code TimeAdvance} with the monotonic time elapsed since the
 * previous tick.
 *
 * <p>Apart from clock drift, replicated time never runs ahead of real time: a leader measures only from when it
 * observes its own leadership, time in uncommitted proposals is lost, and a deposed leader cannot commit once its
 * successor is measuring. A write is timestamped with the preceding tick. A client can therefore expire up to one
 * tick early, or somewhat late after leader changes and pauses.
 *
 * <p>The clocks of all groups on a node tick together, so that their entries share frames and syncs.
 *
 * <p>Confined to the ingress thread. Does not allocate.
 */
final class ReplicatedClock implements PeriodicTask {
    /** Sets the clock's resolution: a client expires at most one tick early. */
    private static final int TICKS_PER_EXPIRY = 16;

    /** Keeps a suspension of the leader from expiring its clients, which could not reach it meanwhile. */
    private static final int MAX_INTERVALS_PER_TICK = 4;

    /** Used instead of a term while this node is not the leader. */
    static final long NOT_LEADER = -1;

    /** Accepts commands for the group's log. */
    @FunctionalInterface
    interface Proposals {
        /** Enqueues a command. Returns false if the queue is full. */
        @HotPath
        boolean offer(DirectBuffer command, int length);
    }

    private final LongSupplier leaderTerm;
    private final IntSupplier clientCount;
    private final Proposals proposals;
    private final int expiryMs;
    private final long intervalNs;
    private final long originNs;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final TimeAdvanceEncoder advance = new TimeAdvanceEncoder();

    private long currentTerm = NOT_LEADER;
    private long intervalStartNs;
    private long nextTickNs;

    /**
     * @param leaderTerm supplies the current term if this node is the leader, otherwise {@link #NOT_LEADER}
     * @param clientCount supplies the number of clients in the deduplication table
     * @param proposals receives the ticks
     * @param expiryMs idle time after which a client's deduplication state expires
     * @param originNs the time to which ticks are aligned
     */
    ReplicatedClock(
            LongSupplier leaderTerm, IntSupplier clientCount, Proposals proposals, int expiryMs, long originNs) {
        this.leaderTerm = leaderTerm;
        this.clientCount = clientCount;
        this.proposals = proposals;
        this.expiryMs = expiryMs;
        this.intervalNs = TimeUnit.MILLISECONDS.toNanos(expiryMs / TICKS_PER_EXPIRY);
        this.originNs = originNs;
    }

    /** Proposes a tick if one is due. */
    @Override
    @HotPath
    public int doWork(long nowNs) {
        long term = clientCount.getAsInt() == 0 ? NOT_LEADER : leaderTerm.getAsLong();
        if (term != currentTerm) {
            currentTerm = term;
            startInterval(nowNs);
            return 0;
        }
        if (term == NOT_LEADER || nowNs - nextTickNs < 0) {
            return 0;
        }
        long elapsedNs = Math.min(nowNs - intervalStartNs, MAX_INTERVALS_PER_TICK * intervalNs);
        advance.wrapAndApplyHeader(buffer, 0, header)
                .elapsedMs(TimeUnit.NANOSECONDS.toMillis(elapsedNs))
                .expiryMs(expiryMs);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + advance.encodedLength();
        if (proposals.offer(buffer, length)) {
            startInterval(nowNs);
            return 1;
        }
        return 0;
    }

    @HotPath
    private void startInterval(long nowNs) {
        intervalStartNs = nowNs;
        nextTickNs = nowNs + intervalNs - Math.floorMod(nowNs - originNs, intervalNs);
    }
}
