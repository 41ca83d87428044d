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
 * A closed-loop load generator that keeps a fixed number of requests in flight. Use it to measure peak throughput;
 * its latencies suffer from coordinated omission.
 *
 * <p>Requests are sent on the calling thread and complete on the client's thread.
 */
public final class ClosedLoop {
    private static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(2);
    private static final int DRAIN_SECONDS = 60;

    private final int window;
    private final LongFunction<CompletableFuture<?>> request;
    private long sent;

    /**
     * @param window number of requests to keep in flight
     * @param request sends the request with the given sequence number asynchronously
     */
    public ClosedLoop(int window, LongFunction<CompletableFuture<?>> request) {
        this.window = window;
        this.request = request;
    }

    /** Sends requests for the given duration, then waits for the outstanding responses. */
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
                failure = "timed out waiting for outstanding responses";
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
