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
 * Requests that arrive on a schedule, whatever became of the ones before: the latency of each counts from its intended time, so that a
 * stall is charged to every request that it delays. One thread sends; outcomes come on the client's.
 */
public final class OpenLoop {
    private static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(30);

    private final int perSecond;
    private final LongFunction<CompletableFuture<?>> request;
    private long sent;

    /**
     * What came of a stretch of time.
     *
     * @param latencyNs of each answered request, from its intended time
     * @param failed    requests that were refused or not answered, or came due and could not even be sent
     * @param seconds   how long it was
     * @param untilAnswered seconds from its beginning to the last answer
     * @param failure   what the first of the failed ones was told, empty if there is none
     * @param stolenPercent of the processors' time meanwhile, which the host kept
     */
    public record Outcome(
            Histogram latencyNs,
            long failed,
            double seconds,
            double untilAnswered,
            String failure,
            double stolenPercent) {
        /** Returns a percentile in milliseconds. */
        public double millis(double percentile) {
            return latencyNs.getValueAtPercentile(percentile) / 1e6;
        }

        /** Of no time. */
        public static final Outcome NONE = new Outcome(new Histogram(HIGHEST_NS, 3), 0, 0, 0, "", 0);

        /** Returns what came of this stretch and the next. */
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

        /** Returns answers a second. */
        public double perSecond() {
            return latencyNs.getTotalCount() / untilAnswered;
        }
    }

    /**
     * @param perSecond requests that arrive in a second
     * @param request   sends the n-th one, without waiting
     */
    public OpenLoop(int perSecond, LongFunction<CompletableFuture<?>> request) {
        this.perSecond = perSecond;
        this.request = request;
    }

    /** Sends one; what is refused at once, such as by a client without a free place, is refused like any other. */
    static CompletableFuture<?> send(LongFunction<CompletableFuture<?>> request, long number) {
        try {
            return request.apply(number);
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** Sends for so long, then waits for what is in flight. */
    public Outcome run(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
        return until(() -> System.nanoTime() - endNs >= 0);
    }

    /** Sends until told otherwise, then waits for what is in flight. */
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
        // Who sends may have to wait itself, for a place in the client. What came due until the end is sent all the
        // same, or those that wait longest would be the ones that nobody counts.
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
