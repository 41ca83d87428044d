package io.grape.server.metrics;

import io.grape.codecs.BackPressure;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.trace.RequestTracer;
import io.grape.platform.HotPath;
import io.grape.server.events.Events;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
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
    private static final Operation[] OPERATIONS = Operation.values();

    private final RequestStartTimes startTimes;
    private final ApiMetrics api;
    private final List<String> labels = new ArrayList<>(List.of("native", "", "", ""));
    private final NanoClock clock;
    private final AtomicReferenceArray<LatencyRecorder> latencies =
            new AtomicReferenceArray<>(RequestKind.ALL.size() * OUTCOMES);
    private final AtomicLongArray errorCounts = new AtomicLongArray(MAX_ERROR_CODES);
    private final Map<BackPressure, AtomicLong> backPressure = new EnumMap<>(BackPressure.class);
    private final AtomicLong replies = new AtomicLong();
    private final AtomicLong replyBytes = new AtomicLong();
    private volatile long dropped;

    ReplyRecorder(RequestStartTimes startTimes, ApiMetrics api, NanoClock clock) {
        this.api = api;
        this.startTimes = startTimes;
        this.clock = clock;
        for (BackPressure cause : BackPressure.values()) {
            backPressure.put(cause, new AtomicLong());
        }
    }

    /** Records a successful response. A request is native unless a gateway sent it. */
    @HotPath
    public void succeeded(long sessionId, long correlationId, boolean isNative) {
        record(sessionId, correlationId, ErrorCode.OK, isNative);
    }

    /** Records an error response. */
    @HotPath
    public void rejected(long sessionId, long correlationId, ErrorCode code, boolean isNative) {
        int index = code.value() & (MAX_ERROR_CODES - 1);
        errorCounts.setRelease(index, errorCounts.getPlain(index) + 1);
        record(sessionId, correlationId, code, isNative);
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
    private void record(long sessionId, long correlationId, ErrorCode code, boolean isNative) {
        int collectionId = startTimes.collectionId(sessionId, correlationId);
        long entry = startTimes.find(sessionId, correlationId);
        Operation operation = entry == RequestStartTimes.UNKNOWN ? null : OPERATIONS[RequestStartTimes.kind(entry)];
        long elapsedNs = operation == null ? -1 : Math.max(0, RequestStartTimes.elapsedNs(entry, clock.nanoTime()));
        record(operation, collectionId, code, isNative, elapsedNs);
    }

    @HotPath
    void record(@Nullable Operation operation, int collectionId, ErrorCode code, boolean isNative, long elapsedNs) {
        if (isNative) {
            labels.set(1, operation == null ? "unknown" : operation.name());
            labels.set(2, code.name());
            labels.set(3, operation == null ? "" : api.nameOf(collectionId));
            api.record(labels, elapsedNs);
        }
        int kind = operation == null ? RequestKind.NOT_TIMED : RequestKind.slotOf(operation.templateId());
        if (kind == RequestKind.NOT_TIMED) {
            return;
        }
        int outcome = code == ErrorCode.OK ? 0 : 1;
        int index = kind * OUTCOMES + outcome;
        LatencyRecorder latency = latencies.getPlain(index);
        if (latency == null) {
            latency = createRecorder(index);
        }
        latency.record(elapsedNs);
        if (elapsedNs >= RequestTracer.SLOW_REQUEST_NS) {
            onSlowRequest(kind, outcome, elapsedNs);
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
