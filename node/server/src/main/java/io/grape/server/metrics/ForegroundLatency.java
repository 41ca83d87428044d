package io.grape.server.metrics;

import io.grape.cluster.monitor.RequestLatency;
import org.HdrHistogram.Histogram;

/** Measures the latency of successful client requests over a sampling interval. Not thread-safe. */
public final class ForegroundLatency implements RequestLatency {
    private static final double P99 = 99;

    private final RequestMetrics requests;
    private Histogram baseline = LatencyRecorder.newHistogram();
    private Histogram total = LatencyRecorder.newHistogram();
    private Histogram interval = LatencyRecorder.newHistogram();

    /** @param requests the node's request metrics */
    public ForegroundLatency(RequestMetrics requests) {
        this.requests = requests;
    }

    @Override
    public void sample() {
        total.reset();
        requests.addSuccessLatencies(total);
        interval.reset();
        interval.add(total);
        interval.subtract(baseline);
    }

    @Override
    public void startInterval() {
        Histogram spare = baseline;
        baseline = total;
        total = spare;
    }

    @Override
    public long p99Ns() {
        return interval.getTotalCount() == 0 ? 0 : interval.getValueAtPercentile(P99);
    }

    @Override
    public long requests() {
        return interval.getTotalCount();
    }
}
