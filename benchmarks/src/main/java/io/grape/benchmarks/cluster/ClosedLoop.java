package io.grape.benchmarks.cluster;

import io.grape.benchmarks.report.StolenTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Keeps so many requests in flight: what a system can do at most, never how long its users wait. One thread sends; outcomes come on the
 * client's.
 */
public final class ClosedLoop {
    private static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(2);
    private static final int DRAIN_SECONDS = 60;

    private final int window;
    private final LongFunction<CompletableFuture<?>> request;
    private long sent;

    /**
     * @param window  requests in flight
     * @param request sends the n-th one, without waiting
     */
    public ClosedLoop(int window, LongFunction<CompletableFuture<?>> request) {
        this.window = window;
        this.request = request;
    }

    /** Sends for so long, then waits for what is in flight. */
    public OpenLoop.Outcome run(double seconds) {
        Histogram latencyNs = new SynchronizedHistogram(HIGHEST_NS, 3);
        AtomicLong failed = new AtomicLong();
        Semaphore free = new Semaphore(window);
        StolenTime before = StolenTime.now();
        long beginNs = System.nanoTime();
        long endNs = beginNs + (long) (seconds * 1e9);
        String failure = "";
        try {
            while (System.nanoTime() - endNs < 0) {
                if (!free.tryAcquire(10, TimeUnit.MILLISECONDS)) {
                    continue;
                }
                long offeredNs = System.nanoTime();
                var _ = OpenLoop.send(request, sent++).whenComplete((result, refused) -> {
                    if (refused == null) {
                        latencyNs.recordValue(Math.clamp(System.nanoTime() - offeredNs, 0, HIGHEST_NS));
                    } else {
                        failed.incrementAndGet();
                    }
                    free.release();
                });
            }
            if (!free.tryAcquire(window, DRAIN_SECONDS, TimeUnit.SECONDS)) {
                failed.addAndGet(window - free.availablePermits());
                failure = "some were never answered";
            }
        } catch (InterruptedException wakeUp) {
            Thread.currentThread().interrupt();
            failure = "interrupted";
        }
        double tookSeconds = (System.nanoTime() - beginNs) / 1e9;
        return new OpenLoop.Outcome(
                latencyNs,
                failed.get(),
                tookSeconds,
                tookSeconds,
                failure,
                StolenTime.now().percentSince(before));
    }
}
