package io.grape.benchmarks.cluster;

import io.grape.benchmarks.report.StolenTime;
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
    private static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(30);

    private final int perSecond;
    private final LongFunction<CompletableFuture<?>> request;
    private long sent;

    /**
     * The results of one measurement interval.
     *
     * @param latencyNs latencies of successful requests, measured from their scheduled times
     * @param failed number of requests that were rejected, timed out, or were scheduled but never sent
     * @param seconds length of the interval
     * @param untilAnswered time from the start of the interval to the last response
     * @param failure first error message, or empty if there was none
     * @param stolenPercent CPU steal time during the interval, in percent
     */
    public record Outcome(
            Histogram latencyNs,
            long failed,
            double seconds,
            double untilAnswered,
            String failure,
            double stolenPercent) {
        /** Returns a latency percentile in milliseconds. */
        public double millis(double percentile) {
            return latencyNs.getValueAtPercentile(percentile) / 1e6;
        }

        /** The results of a zero-length interval. */
        public static final Outcome NONE = new Outcome(new Histogram(HIGHEST_NS, 3), 0, 0, 0, "", 0);

        /** Returns the combined results of this interval and {@code next}. */
        public Outcome plus(Outcome next) {
            Histogram both = latencyNs.copy();
            both.add(next.latencyNs);
            return new Outcome(
                    both,
                    failed + next.failed,
                    seconds + next.seconds,
                    untilAnswered + next.untilAnswered,
                    failure.isEmpty() ? next.failure : failure,
                    (stolenPercent * seconds + next.stolenPercent * next.seconds) / (seconds + next.seconds));
        }

        /** Returns the number of successful responses per second. */
        public double perSecond() {
            return latencyNs.getTotalCount() / untilAnswered;
        }
    }

    /**
     * @param perSecond target request rate
     * @param request sends the request with the given sequence number asynchronously
     */
    public OpenLoop(int perSecond, LongFunction<CompletableFuture<?>> request) {
        this.perSecond = perSecond;
        this.request = request;
    }

    /** Sends a request. A synchronous failure, such as a full client queue, is returned as a failed future. */
    static CompletableFuture<?> send(LongFunction<CompletableFuture<?>> request, long number) {
        try {
            return request.apply(number);
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** Sends requests for the given duration, then waits for the outstanding responses. */
    public Outcome run(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        return until(() -> System.nanoTime() - endNs >= 0);
    }

    /** Sends requests until {@code ended} returns true, then waits for the outstanding responses. */
    public Outcome until(BooleanSupplier ended) {
        Histogram latencyNs = new SynchronizedHistogram(HIGHEST_NS, 3);
        AtomicLong failed = new AtomicLong();
        AtomicLong answered = new AtomicLong();
        AtomicReference<@Nullable Throwable> first = new AtomicReference<>();
        long intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        StolenTime before = StolenTime.now();
        long beginNs = System.nanoTime();
        long endNs = Long.MAX_VALUE;
        long here = 0;
        // The sender can block on a client request slot. Requests scheduled before the end are still sent; otherwise
        // the highest latencies would go unrecorded.
        for (long dueNs = 0; dueNs < endNs; dueNs = here * intervalNs) {
            long sinceNs = System.nanoTime() - beginNs;
            if (endNs == Long.MAX_VALUE && ended.getAsBoolean()) {
                endNs = sinceNs;
            } else if (endNs != Long.MAX_VALUE && sinceNs - endNs > DRAIN_NS) {
                break;
            } else if (dueNs > sinceNs) {
                LockSupport.parkNanos(dueNs - sinceNs);
            } else {
                long intendedNs = beginNs + dueNs;
                var _ = send(request, sent++).whenComplete((result, failure) -> {
                    if (failure == null) {
                        latencyNs.recordValue(Math.clamp(System.nanoTime() - intendedNs, 0, HIGHEST_NS));
                    } else {
                        first.compareAndSet(null, failure);
                        failed.incrementAndGet();
                    }
                    answered.incrementAndGet();
                });
                here++;
            }
        }
        long due = Math.max(here, endNs / intervalNs);
        long drainNs = System.nanoTime();
        while (answered.get() < here && System.nanoTime() - drainNs < DRAIN_NS) {
            LockSupport.parkNanos(intervalNs);
        }
        double untilAnswered = (System.nanoTime() - beginNs) / 1e9;
        Throwable failure = first.get();
        return new Outcome(
                latencyNs,
                failed.get() + due - answered.get(),
                endNs / 1e9,
                untilAnswered,
                failure == null ? "" : failure.toString(),
                StolenTime.now().percentSince(before));
    }
}
