package io.grape.server.metrics;

import io.grape.codecs.BackPressure;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.query.trace.RequestTracer;
import io.grape.server.events.Events;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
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
    private static final int MAX_ERROR_CODES = 256;
    private static final int OUTCOMES = 2;

    private final RequestStartTimes startTimes;
    private final NanoClock clock;
    private final AtomicReferenceArray<LatencyRecorder> latencies =
            new AtomicReferenceArray<>(RequestKind.ALL.size() * OUTCOMES);
    private final AtomicLongArray errorCounts = new AtomicLongArray(MAX_ERROR_CODES);
    private final Map<BackPressure, AtomicLong> backPressure = new EnumMap<>(BackPressure.class);
    private final AtomicLong replies = new AtomicLong();
    private final AtomicLong replyBytes = new AtomicLong();
    private volatile long dropped;

    ReplyRecorder(RequestStartTimes startTimes, NanoClock clock) {
        this.startTimes = startTimes;
        this.clock = clock;
        for (BackPressure cause : BackPressure.values()) {
            backPressure.put(cause, new AtomicLong());
        }
    }

    /** Records a successful response. */
    @HotPath
    public void succeeded(long sessionId, long correlationId) {
        recordLatency(sessionId, correlationId, 0);
    }

    /** Records an error response. */
    @HotPath
    public void rejected(long sessionId, long correlationId, ErrorCode code) {
        int index = code.value() & (MAX_ERROR_CODES - 1);
        errorCounts.setRelease(index, errorCounts.getPlain(index) + 1);
        recordLatency(sessionId, correlationId, 1);
    }

    /** Records the cause of a {@code BACK_PRESSURE} response. */
    public void backPressured(BackPressure cause) {
        counter(cause).incrementAndGet();
    }

    AtomicLong counter(BackPressure cause) {
        return Objects.requireNonNull(backPressure.get(cause));
    }

    /** Records that the client's stream accepted a reply. */
    @HotPath
    public void sent(int length) {
        replies.setRelease(replies.getPlain() + 1);
        replyBytes.setRelease(replyBytes.getPlain() + length);
    }

    /** Records that a reply was dropped. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void sendFailed() {
        dropped++;
    }

    /** Returns the number of dropped replies. Thread-safe. */
    public long dropped() {
        return dropped;
    }

    @HotPath
    private void recordLatency(long sessionId, long correlationId, int outcome) {
        long entry = startTimes.find(sessionId, correlationId);
        if (entry == RequestStartTimes.UNKNOWN) {
            return;
        }
        int index = RequestStartTimes.kind(entry) * OUTCOMES + outcome;
        LatencyRecorder latency = latencies.getPlain(index);
        if (latency == null) {
            latency = createRecorder(index);
        }
        long elapsedNs = RequestStartTimes.elapsedNs(entry, clock.nanoTime());
        latency.record(elapsedNs);
        if (elapsedNs >= RequestTracer.SLOW_REQUEST_NS) {
            onSlowRequest(RequestStartTimes.kind(entry), outcome, elapsedNs);
        }
    }

    private static void onSlowRequest(int slot, int outcome, long elapsedNs) {
        Events.slowRequest(RequestKind.ALL.get(slot).label(), outcome == 1, elapsedNs);
    }

    private LatencyRecorder createRecorder(int index) {
        LatencyRecorder recorder = new LatencyRecorder();
        latencies.setRelease(index, recorder);
        return recorder;
    }

    @Nullable
    LatencyRecorder latency(RequestKind kind, boolean isRejected) {
        return latencies.getAcquire(kind.slot() * OUTCOMES + (isRejected ? 1 : 0));
    }

    long rejected(ErrorCode code) {
        boolean isDefined = code != ErrorCode.NULL_VAL && code != ErrorCode.SBE_UNKNOWN;
        return isDefined ? errorCounts.getAcquire(code.value() & (MAX_ERROR_CODES - 1)) : 0;
    }

    long replies() {
        return replies.get();
    }

    long replyBytes() {
        return replyBytes.get();
    }
}
