package io.grape.server.metrics;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.server.events.Events;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Records the counts and latencies of the responses sent by one thread.
 *
 * <p>Single writer; scrapes may read slightly stale values. Allocates only on the first response of each kind and
 * outcome.
 */
public final class ReplyRecorder {
    private static final int CODES = 256;
    private static final int OUTCOMES = 2;

    private final Arrivals arrivals;
    private final NanoClock clock;
    private final AtomicReferenceArray<LatencyRecorder> latencies =
            new AtomicReferenceArray<>(RequestKind.ALL.size() * OUTCOMES);
    private final AtomicLongArray refused = new AtomicLongArray(CODES);
    private volatile long replies;
    private volatile long replyBytes;
    private volatile long dropped;

    ReplyRecorder(Arrivals arrivals, NanoClock clock) {
        this.arrivals = arrivals;
        this.clock = clock;
    }

    /** Records a successful response. */
    @HotPath
    public void answered(long sessionId, long correlationId) {
        time(sessionId, correlationId, 0);
    }

    /** Records an error response. */
    @HotPath
    public void refused(long sessionId, long correlationId, ErrorCode code) {
        int at = code.value() & (CODES - 1);
        refused.setRelease(at, refused.getPlain(at) + 1);
        time(sessionId, correlationId, 1);
    }

    /** Records that the client's stream accepted a reply. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void sent(int length) {
        replies++;
        replyBytes += length;
    }

    /** Records that a reply was dropped. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void notTaken() {
        dropped++;
    }

    /** Returns the number of dropped replies. Thread-safe. */
    public long dropped() {
        return dropped;
    }

    @HotPath
    private void time(long sessionId, long correlationId, int outcome) {
        long found = arrivals.find(sessionId, correlationId);
        if (found == Arrivals.UNKNOWN) {
            return;
        }
        int at = Arrivals.kind(found) * OUTCOMES + outcome;
        LatencyRecorder latency = latencies.getPlain(at);
        if (latency == null) {
            latency = add(at);
        }
        long elapsedNs = Arrivals.elapsedNs(found, clock.nanoTime());
        latency.record(elapsedNs);
        if (elapsedNs >= Events.SLOW_REQUEST_NS) {
            onSlow(Arrivals.kind(found), outcome, elapsedNs);
        }
    }

    private static void onSlow(int slot, int outcome, long elapsedNs) {
        Events.slowRequest(RequestKind.ALL.get(slot).label(), outcome == 1, elapsedNs);
    }

    private LatencyRecorder add(int at) {
        LatencyRecorder added = new LatencyRecorder();
        latencies.setRelease(at, added);
        return added;
    }

    @Nullable
    LatencyRecorder latency(RequestKind kind, boolean isRefused) {
        return latencies.getAcquire(kind.slot() * OUTCOMES + (isRefused ? 1 : 0));
    }

    long refused(ErrorCode code) {
        boolean isCode = code != ErrorCode.NULL_VAL && code != ErrorCode.SBE_UNKNOWN;
        return isCode ? refused.getAcquire(code.value() & (CODES - 1)) : 0;
    }

    long replies() {
        return replies;
    }

    long replyBytes() {
        return replyBytes;
    }
}
