package io.grape.server.metrics;

import io.grape.codecs.BackPressure;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.server.metrics.LatencyCollector.LabelledRecorder;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.NanoClock;

/**
 * Request counts, latencies and error codes.
 *
 * <p>The ingress thread calls {@link #onRequest} for each request. Each responding thread has its own
 * {@link ReplyRecorder}, and a scrape sums them.
 */
public final class RequestMetrics {
    private static final int START_TIME_SLOTS = 4096;

    private final RequestStartTimes startTimes = new RequestStartTimes(START_TIME_SLOTS);
    private final ApiMetrics api = new ApiMetrics();
    private final Counters<IngressCounter> ingress = new Counters<>(IngressCounter.class);
    private final NanoClock clock;
    private final List<ReplyRecorder> recorders = new CopyOnWriteArrayList<>();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong requestBytes = new AtomicLong();
    private final LongAdder localReads = new LongAdder();
    private final Queue<ReplyRecorder> spareRecorders = new ConcurrentLinkedQueue<>();

    /** @param clock thread-safe monotonic clock */
    public RequestMetrics(NanoClock clock) {
        this.clock = clock;
    }

    /** Returns the metrics that all protocols share. */
    public ApiMetrics api() {
        return api;
    }

    /** Returns the counters of inbound traffic. */
    public Counters<IngressCounter> ingress() {
        return ingress;
    }

    /** Records the arrival of a request, with a collection id of 0 if it has none. Ingress thread only. */
    @HotPath
    @SuppressWarnings("EnumOrdinal") // indexes a private array
    public void onRequest(
            int templateId, int collectionId, long sessionId, long correlationId, int length, long nowNs) {
        requests.setRelease(requests.getPlain() + 1);
        requestBytes.setRelease(requestBytes.getPlain() + length);
        Operation operation = Operation.of(templateId);
        if (operation != null) {
            startTimes.put(sessionId, correlationId, nowNs, operation.ordinal(), collectionId);
        }
    }

    /** Records a read that was answered on its caller's thread. It is native unless a gateway made it. Thread-safe. */
    public void onLocalRead(RequestView request, boolean isNative, long elapsedNs) {
        localReads.increment();
        ReplyRecorder recorder = Objects.requireNonNullElseGet(spareRecorders.poll(), this::newRecorder);
        recorder.sent(0);
        recorder.record(request.operation(), request.collectionId(), ErrorCode.OK, isNative, elapsedNs);
        spareRecorders.add(recorder);
    }

    /** Returns the time from a request's arrival until {@code nowNs}, or 0 if it is unknown. Thread-safe. */
    @HotPath
    public long ageNs(long sessionId, long correlationId, long nowNs) {
        long entry = startTimes.find(sessionId, correlationId);
        return entry == RequestStartTimes.UNKNOWN ? 0 : Math.max(0, RequestStartTimes.elapsedNs(entry, nowNs));
    }

    /** Creates a recorder for one responding thread. */
    public ReplyRecorder newRecorder() {
        ReplyRecorder recorder = new ReplyRecorder(startTimes, api, clock);
        recorders.add(recorder);
        return recorder;
    }

    /** Registers the request metrics. */
    public void register(MetricRegistrar registrar) {
        api.register(registrar);
        registrar.counter(
                "grape_requests_total",
                "Requests received on open sessions or answered locally.",
                () -> requests.get() + localReads.sum());
        registrar.counter(
                "grape_local_reads_total",
                "Reads that were answered on the thread that received them.",
                localReads::sum);
        registrar.counter(
                "grape_request_bytes_total", "Bytes of the requests received on sessions.", requestBytes::get);
        registrar.counter("grape_replies_total", "Replies sent to clients.", () -> sum(ReplyRecorder::replies));
        registrar.counter(
                "grape_reply_bytes_total",
                "Bytes of the replies sent on sessions.",
                () -> sum(ReplyRecorder::replyBytes));
        registrar.counter(
                "grape_replies_dropped_total",
                "Replies dropped because the client was too slow or had disconnected.",
                () -> sum(ReplyRecorder::dropped));
        registrar.labelledCounter("grape_request_errors_total", "Error responses by error code.", "code", sink -> {
            for (ErrorCode code : ErrorCode.values()) {
                long errors = sum(recorder -> recorder.rejected(code));
                if (errors > 0) {
                    sink.put(code.name(), (double) errors);
                }
            }
        });
        registrar.labelledCounter("grape_back_pressure_total", "BACK_PRESSURE responses by cause.", "cause", sink -> {
            for (BackPressure cause : BackPressure.values()) {
                long responses = sum(recorder -> recorder.counter(cause).get());
                sink.put(cause.name().toLowerCase(Locale.ROOT), (double) responses);
            }
        });
        registrar.latencyHistogram(
                "grape_request_seconds",
                "Server-side request latency by kind (search, get, upsert, delete, collection) and"
                        + " outcome (ok, error). Sampled when thousands of requests are in flight.",
                List.of("kind", "outcome"),
                this::latencies);
    }

    /** Adds the latencies of all successful requests to a histogram. */
    void addSuccessLatencies(Histogram target) {
        for (ReplyRecorder recorder : recorders) {
            for (RequestKind kind : RequestKind.ALL) {
                LatencyRecorder latency = recorder.latency(kind, false);
                if (latency != null) {
                    latency.addTo(target);
                }
            }
        }
    }

    private List<LabelledRecorder> latencies() {
        List<LabelledRecorder> series = new ArrayList<>();
        for (ReplyRecorder recorder : recorders) {
            for (RequestKind kind : RequestKind.ALL) {
                for (boolean isRejected : new boolean[] {false, true}) {
                    LatencyRecorder latency = recorder.latency(kind, isRejected);
                    if (latency != null) {
                        Labels labels = Labels.of("kind", kind.label(), "outcome", isRejected ? "error" : "ok");
                        series.add(new LabelledRecorder(labels, latency));
                    }
                }
            }
        }
        return series;
    }

    private long sum(ToLongFunction<ReplyRecorder> extractor) {
        return recorders.stream().mapToLong(extractor).sum();
    }
}
