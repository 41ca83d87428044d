package io.grape.benchmarks.vectors;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What the machine alone does to the tail of short queries: a loop that is always the same, and touches no memory, is timed again and again. A
 * contender whose queries are as short cannot have a flatter tail. One thread.
 */
final class Jitter {
    /** Some tens of microseconds, as the fastest queries take. */
    private static final int STEPS = 15_000;

    private static final int TIMES = 2_000;
    private static final int WARM_UP_SAMPLES = 5;

    private final Histogram tookNs = new Histogram(TimeUnit.MINUTES.toNanos(1), 3);
    private long state = 1;

    /** Has the loop compiled, and forgets how long it took until then. */
    void warmUp() {
        for (int i = 0; i < WARM_UP_SAMPLES; i++) {
            sample();
        }
        tookNs.reset();
    }

    /** Takes a fraction of a second. */
    void sample() {
        for (int i = 0; i < TIMES; i++) {
            long beganNs = System.nanoTime();
            state = loop(state);
            tookNs.recordValue(System.nanoTime() - beganNs);
        }
    }

    private static long loop(long from) {
        long value = from;
        for (int step = 0; step < STEPS; step++) {
            value = (value ^ (value >>> 31)) * 0x9E37_79B9_7F4A_7C15L;
        }
        return value;
    }

    /** Returns what was seen, for a report. */
    String describe() {
        double p50 = tookNs.getValueAtPercentile(50) / 1e3;
        double p99 = tookNs.getValueAtPercentile(99) / 1e3;
        return String.format(
                Locale.ROOT,
                "p50 %.0f us, p99 %.0f us, %.2f times as long; timed between the beams",
                p50,
                p99,
                p99 / p50);
    }
}
