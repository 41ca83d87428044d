package io.grape.server.metrics;

import org.HdrHistogram.Histogram;

/**
 * What requests of clients took between two looks. One thread.
 */
public final class ForegroundLatency {
    private static final double P99 = 99;

    private final RequestMetrics requests;
    private Histogram before = LatencyRecorder.newHistogram();
    private Histogram total = LatencyRecorder.newHistogram();
    private Histogram interval = LatencyRecorder.newHistogram();

    /** @param requests of the node */
    public ForegroundLatency(RequestMetrics requests) {
        this.requests = requests;
    }

    /** Looks: what was answered since {@link #begin}. */
    public void look() {
        total.reset();
        requests.addAnswered(total);
        interval.reset();
        interval.add(total);
        interval.subtract(before);
    }

    /** The next interval begins where the one that was looked at ended. */
    public void begin() {
        Histogram spare = before;
        before = total;
        total = spare;
    }

    /** Returns the 99th percentile of the interval, nanoseconds; 0 if nothing was answered. */
    public long p99Ns() {
        return interval.getTotalCount() == 0 ? 0 : interval.getValueAtPercentile(P99);
    }

    /** Returns how many requests were answered in the interval. */
    public long requests() {
        return interval.getTotalCount();
    }
}
