package io.grape.benchmarks.cluster;

import io.grape.benchmarks.report.StealTime;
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
    private static final long MAX_LATENCY_NS = TimeUnit.MINUTES.toNanos(2);
    private static final int DRAIN_SECONDS = 60;

    private final int window;
    private final LongFunction<CompletableFuture<?>> request;
    private long nextRequestNumber;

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
        Histogram latencyNs = new SynchronizedHistogram(MAX_LATENCY_NS, 3);
        AtomicLong failures = new AtomicLong();
        Semaphore permits = new Semaphore(window);
        StealTime initialStealTime = StealTime.now();
        long startNs = System.nanoTime();
        long endNs = startNs + (long) (seconds * 1e9);
        String failure = "";
        try {
            while (System.nanoTime() - endNs < 0) {
                if (!permits.tryAcquire(10, TimeUnit.MILLISECONDS)) {
                    continue;
                }
                long sentNs = System.nanoTime();
                var _ = OpenLoop.send(request, nextRequestNumber++).whenComplete((result, error) -> {
                    if (error == null) {
                        latencyNs.recordValue(Math.clamp(System.nanoTime() - sentNs, 0, MAX_LATENCY_NS));
                    } else {
                        failures.incrementAndGet();
                    }
                    permits.release();
                });
            }
            if (!permits.tryAcquire(window, DRAIN_SECONDS, TimeUnit.SECONDS)) {
                failures.addAndGet(window - permits.availablePermits());
                failure = "timed out waiting for outstanding responses";
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = "interrupted";
        }
        double elapsedSeconds = (System.nanoTime() - startNs) / 1e9;
        return new OpenLoop.Outcome(
                latencyNs,
                failures.get(),
                elapsedSeconds,
                elapsedSeconds,
                failure,
                StealTime.now().percentSince(initialStealTime));
    }
}
