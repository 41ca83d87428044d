package io.grape.engine.trace;

import io.grape.platform.HotPath;
import io.grape.platform.RateLimiter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.agrona.concurrent.NanoClock;

/**
 * Collects the {@linkplain RequestTrace traces} of a node's requests into totals and a rate-limited log.
 *
 * <p>Thread-safe. Only writing a log line allocates or takes a lock.
 */
public final class RequestTracer {
    /** Minimum time from the arrival of a request to its end for it to count as slow. */
    public static final long SLOW_REQUEST_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A burst shows a long request together with those that waited for it. */
    static final int BURST_LINES = 10;

    static final long LINE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Looks up when requests reached the node. Thread-safe. */
    @FunctionalInterface
    public interface Arrivals {
        /** Returns the time from a request's arrival until {@code nowNs}, or 0 if it is unknown. */
        long ageNs(long sessionId, long correlationId, long nowNs);
    }

    final NanoClock clock;
    final Arrivals arrivals;
    final IntFunction<String> collectionNames;
    private final Consumer<String> log;
    private final LongAdder rowsRead = new LongAdder();
    private final AtomicLong slowRequests = new AtomicLong();
    private final AtomicLong suppressed = new AtomicLong();

    private final RateLimiter lines = new RateLimiter(1e9 / LINE_INTERVAL_NS, BURST_LINES * LINE_INTERVAL_NS);
    /** Commits have their own limit, so that a bulk load hides no slow read. One stall delays many, so there is no burst. */
    private final RateLimiter commitLines = new RateLimiter(1e9 / LINE_INTERVAL_NS, LINE_INTERVAL_NS);

    private final AtomicLong suppressedCommits = new AtomicLong();

    /**
     * Creates a tracer. All arguments must be thread-safe.
     *
     * @param collectionNames returns the name to log for a collection id, even if there is no such collection
     * @param log receives the lines
     */
    public RequestTracer(
            NanoClock clock, Arrivals arrivals, IntFunction<String> collectionNames, Consumer<String> log) {
        this.clock = clock;
        this.arrivals = arrivals;
        this.collectionNames = collectionNames;
        this.log = log;
    }

    /** Returns a tracer that only counts rows, for use outside a running node. */
    public static RequestTracer untimed() {
        return new RequestTracer(() -> 0, (_, _, _) -> 0, String::valueOf, _ -> {});
    }

    /** Returns the {@linkplain io.grape.vectors.search.StoreView#rowsRead rows read} by all reads and updates. */
    public long rowsRead() {
        return rowsRead.sum();
    }

    /** Returns the number of slow requests, logged or not. */
    public long slowRequests() {
        return slowRequests.get();
    }

    @HotPath
    void addRowsRead(long rows) {
        rowsRead.add(rows);
    }

    void onSlowRequest(RequestTrace trace, long nowNs) {
        slowRequests.incrementAndGet();
        if (lines.tryAcquire(1, nowNs)) {
            log(trace.describe(nowNs), suppressed);
        } else {
            suppressed.incrementAndGet();
        }
    }

    void onSlowCommit(CommitTrace trace, long nowNs) {
        if (commitLines.tryAcquire(1, nowNs)) {
            log(trace.describe(nowNs), suppressedCommits);
        } else {
            suppressedCommits.incrementAndGet();
        }
    }

    private void log(String description, AtomicLong omitted) {
        log.accept("Slow request: " + description + " suppressed=" + omitted.getAndSet(0));
    }
}
