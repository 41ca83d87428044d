package io.grape.server.metrics;

import io.grape.platform.HotPath;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;
import org.jspecify.annotations.Nullable;

/**
 * A cumulative latency histogram with a single writer.
 *
 * <p>Recording is wait-free and does not allocate; readers synchronize only with each other. The histogram covers 1
 * us to 64 s with two significant digits. Values outside that range are clamped, but the sum stays exact.
 */
public final class LatencyRecorder {
    static final long LOWEST_NS = 1_000;
    static final long HIGHEST_NS = 64_000_000_000L;
    static final int SIGNIFICANT_DIGITS = 2;

    private final SingleWriterRecorder recorder = new SingleWriterRecorder(LOWEST_NS, HIGHEST_NS, SIGNIFICANT_DIGITS);
    private final Histogram total = newHistogram();
    private @Nullable Histogram interval;
    private volatile long sumNs;

    static Histogram newHistogram() {
        return new Histogram(LOWEST_NS, HIGHEST_NS, SIGNIFICANT_DIGITS);
    }

    /** Records a duration. Writer thread only. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void record(long durationNs) {
        long nonNegativeNs = Math.max(0, durationNs);
        recorder.recordValue(Math.min(nonNegativeNs, HIGHEST_NS));
        sumNs += nonNegativeNs;
    }

    /** Adds all samples recorded so far to a histogram. Thread-safe. */
    synchronized void addTo(Histogram target) {
        interval = recorder.getIntervalHistogram(interval);
        // Adding visits every bucket, and an idle node samples all of its recorders twice per second.
        if (interval.getTotalCount() > 0) {
            total.add(interval);
        }
        if (total.getTotalCount() > 0) {
            target.add(total);
        }
    }

    /** Returns the sum of all recorded durations. Thread-safe. */
    long sumNs() {
        return sumNs;
    }
}
