package io.grape.server.ingress;

import io.grape.cluster.InboundDuty;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.TimeAdvanceEncoder;
import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets time pass in the log: while this node leads and clients are remembered, it proposes a {@code TimeAdvance} now and
 * then, with what its monotonic clock counted since the one before. A group without clients gets no entry.
 *
 * <p>Replicated time is never ahead of real time, drift of the monotonic clocks aside: a leader counts from the moment
 * at which this node saw itself lead, what it counted for a proposal that was not committed is lost, and an old leader
 * cannot commit anything after a new one counts. A write counts as made at the last step before it. So clients are remembered for the expiry less at most one
 * step, and after changes of leader a little longer.
 *
 * <p>The clocks of a node's groups step at the same moments, so that their entries share frames and forces.
 *
 * <p>Thread: the inbound agent's. Allocates nothing.
 */
final class ReplicatedClock implements InboundDuty {
    /** A client is forgotten at most this part of the expiry too early. */
    private static final int STEPS_PER_EXPIRY = 16;

    /** In place of a term while this node does not lead. */
    static final long NOT_LEADING = -1;

    /** Takes proposals. */
    @FunctionalInterface
    interface Proposals {
        /** Queues a command; answers false when there is no room now. */
        @HotPath
        boolean offer(DirectBuffer command, int length);
    }

    private final LongSupplier leadingTerm;
    private final IntSupplier clientCount;
    private final Proposals proposals;
    private final int expiryMs;
    private final long intervalNs;
    private final long originNs;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final TimeAdvanceEncoder advance = new TimeAdvanceEncoder();

    private long countedTerm = NOT_LEADING;
    private long countedFromNs;
    private long dueNs;

    /**
     * @param leadingTerm the term in which this node leads, or {@link #NOT_LEADING}
     * @param clientCount clients that are remembered
     * @param proposals   where the entries go
     * @param expiryMs    pause after which a client is forgotten
     * @param originNs    steps are due at whole intervals from it
     */
    ReplicatedClock(
            LongSupplier leadingTerm, IntSupplier clientCount, Proposals proposals, int expiryMs, long originNs) {
        this.leadingTerm = leadingTerm;
        this.clientCount = clientCount;
        this.proposals = proposals;
        this.expiryMs = expiryMs;
        this.intervalNs = TimeUnit.MILLISECONDS.toNanos(expiryMs / STEPS_PER_EXPIRY);
        this.originNs = originNs;
    }

    /** Proposes what is due. */
    @Override
    @HotPath
    public int doWork(long nowNs) {
        long term = clientCount.getAsInt() == 0 ? NOT_LEADING : leadingTerm.getAsLong();
        if (term != countedTerm) {
            countedTerm = term;
            countFrom(nowNs);
            return 0;
        }
        if (term == NOT_LEADING || nowNs - dueNs < 0) {
            return 0;
        }
        advance.wrapAndApplyHeader(buffer, 0, header)
                .elapsedMs(TimeUnit.NANOSECONDS.toMillis(nowNs - countedFromNs))
                .expiryMs(expiryMs);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + advance.encodedLength();
        if (proposals.offer(buffer, length)) {
            countFrom(nowNs);
            return 1;
        }
        return 0;
    }

    @HotPath
    private void countFrom(long nowNs) {
        countedFromNs = nowNs;
        dueNs = nowNs + intervalNs - Math.floorMod(nowNs - originNs, intervalNs);
    }
}
