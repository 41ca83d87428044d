package io.grape.benchmarks.cluster;

import io.grape.benchmarks.report.StealTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.jspecify.annotations.Nullable;

/**
 * An open-loop load generator that sends requests at a fixed rate, regardless of outstanding responses. Latency is
 * measured from each request's scheduled time to avoid coordinated omission.
 *
 * <p>Requests are sent on the calling thread and complete on the client's thread.
 */
public final class OpenLoop {
    private static final long MAX_LATENCY_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final int requestsPerSecond;
    private final LongFunction<CompletableFuture<?>> request;
    private long nextRequestNumber;

    /**
     * The results of one measurement interval.
     *
     * @param latencyNs latencies of successful requests, measured from their scheduled times
     * @param failed number of requests that were rejected, timed out, or were scheduled but never sent
     * @param seconds length of the interval
     * @param elapsedSeconds time from the start of the interval to the last response
     * @param failure first error message, or empty if there was none
     * @param stealPercent CPU steal time during the interval, in percent
     */
    public record Outcome(
            Histogram latencyNs,
            long failed,
            double seconds,
            double elapsedSeconds,
            String failure,
            double stealPercent) {
        /** Returns a latency percentile in milliseconds. */
        public double percentileMs(double percentile) {
            return latencyNs.getValueAtPercentile(percentile) / 1e6;
        }

        /** The results of a zero-length interval. */
        public static final Outcome EMPTY = new Outcome(new Histogram(MAX_LATENCY_NS, 3), 0, 0, 0, "", 0);

        /** Returns the combined results of this interval and {@code next}. */
        public Outcome plus(Outcome next) {
            Histogram merged = latencyNs.copy();
            merged.add(next.latencyNs);
            return new Outcome(
                    merged,
                    failed + next.failed,
                    seconds + next.seconds,
                    elapsedSeconds + next.elapsedSeconds,
                    failure.isEmpty() ? next.failure : failure,
                    (stealPercent * seconds + next.stealPercent * next.seconds) / (seconds + next.seconds));
        }

        /** Returns the number of successful responses per second. */
        public double responsesPerSecond() {
            return latencyNs.getTotalCount() / elapsedSeconds;
        }
    }

    /**
     * @param requestsPerSecond target request rate
     * @param request sends the request with the given sequence number asynchronously
     */
    public OpenLoop(int requestsPerSecond, LongFunction<CompletableFuture<?>> request) {
        this.requestsPerSecond = requestsPerSecond;
        this.request = request;
    }

    /** Sends a request. A synchronous failure, such as a full client queue, is returned as a failed future. */
    static CompletableFuture<?> send(LongFunction<CompletableFuture<?>> request, long number) {
        try {
            return request.apply(number);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends requests for the given duration, then waits for the outstanding responses. */
    public Outcome run(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        return runUntil(() -> System.nanoTime() - endNs >= 0);
    }

    /** Sends requests until {@code shouldStop} returns true, then waits for the outstanding responses. */
    public Outcome runUntil(BooleanSupplier shouldStop) {
        Histogram latencyNs = new SynchronizedHistogram(MAX_LATENCY_NS, 3);
        AtomicLong failed = new AtomicLong();
        AtomicLong completed = new AtomicLong();
        AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
        long intervalNs = TimeUnit.SECONDS.toNanos(1) / requestsPerSecond;
        StealTime initialStealTime = StealTime.now();
        long startNs = System.nanoTime();
        long endNs = Long.MAX_VALUE;
        long sentCount = 0;
        // The sender can block on a client request slot. Requests scheduled before the end are still sent; otherwise
        // the highest latencies would go unrecorded.
        for (long dueNs = 0; dueNs < endNs; dueNs = sentCount * intervalNs) {
            long elapsedNs = System.nanoTime() - startNs;
            if (endNs == Long.MAX_VALUE && shouldStop.getAsBoolean()) {
                endNs = elapsedNs;
            } else if (endNs != Long.MAX_VALUE && elapsedNs - endNs > DRAIN_TIMEOUT_NS) {
                break;
            } else if (dueNs > elapsedNs) {
                LockSupport.parkNanos(dueNs - elapsedNs);
            } else {
                long intendedNs = startNs + dueNs;
                var _ = send(request, nextRequestNumber++).whenComplete((result, failure) -> {
                    if (failure == null) {
                        latencyNs.recordValue(Math.clamp(System.nanoTime() - intendedNs, 0, MAX_LATENCY_NS));
                    } else {
                        firstFailure.compareAndSet(null, failure);
                        failed.incrementAndGet();
                    }
                    completed.incrementAndGet();
                });
                sentCount++;
            }
        }
        long scheduledCount = Math.max(sentCount, endNs / intervalNs);
        long drainStartNs = System.nanoTime();
        while (completed.get() < sentCount && System.nanoTime() - drainStartNs < DRAIN_TIMEOUT_NS) {
            LockSupport.parkNanos(intervalNs);
        }
        double elapsedSeconds = (System.nanoTime() - startNs) / 1e9;
        Throwable failure = firstFailure.get();
        return new Outcome(
                latencyNs,
                failed.get() + scheduledCount - completed.get(),
                endNs / 1e9,
                elapsedSeconds,
                failure == null ? "" : failure.toString(),
                StealTime.now().percentSince(initialStealTime));
    }
}
