package io.grape.ingest;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Collects latencies for one second, or for up to four seconds if there are too few samples to estimate a percentile.
 * Thread-safe.
 */
final class LatencyWindow {
    private static final long MIN_DURATION_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_DURATION_NS = TimeUnit.SECONDS.toNanos(4);
    private static final int MIN_SAMPLES = 20;

    private final Histogram samples = new Histogram(3);

    synchronized void record(long latencyNs) {
        samples.recordValue(latencyNs);
    }

    /**
     * Starts a new window if the current one is complete.
     *
     * @param elapsedNs time since the current window started
     * @return the p99 latency of the completed window, or {@code elapsedNs} if it has no samples; empty if the window
     *     is not complete
     */
    synchronized OptionalLong tryComplete(long elapsedNs) {
        long count = samples.getTotalCount();
        if (elapsedNs < (count >= MIN_SAMPLES ? MIN_DURATION_NS : MAX_DURATION_NS)) {
            return OptionalLong.empty();
        }
        long p99Ns = count == 0 ? elapsedNs : samples.getValueAtPercentile(99);
        samples.reset();
        return OptionalLong.of(p99Ns);
    }
}
