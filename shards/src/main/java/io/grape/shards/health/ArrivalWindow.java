package io.grape.shards.health;

import io.grape.platform.HotPath;

/**
 * Sliding window of one node's heartbeat inter-arrival times, from which its suspicion level is computed.
 *
 * <p>See Hayashibara, Defago, Yared and Katayama, "The phi accrual failure detector" (2004): {@code phi =
 * -log10(P(interval > elapsed))}, assuming normally distributed intervals. The normal tail uses the logistic
 * approximation of Bowling et al. (2009), which is accurate to 0.0002 and never reaches zero.
 *
 * <p>Not thread-safe.
 */
final class ArrivalWindow {
    private static final int SIZE = 100;

    /** A lower bound on the standard deviation, so that slight jitter from a regular sender is tolerated. */
    private static final long MIN_DEVIATION_NS = 50_000_000L;

    /** The additional delay that is allowed for GC or scheduling pauses on the sender. */
    private static final long ACCEPTABLE_PAUSE_NS = 300_000_000L;

    private final long[] intervalsNs = new long[SIZE];
    private int count;
    private int nextIndex;
    private long lastArrivalNs;
    private double sum;
    private double sumOfSquares;

    ArrivalWindow(long expectedIntervalNs, long nowNs) {
        this.lastArrivalNs = nowNs;
        // Seed the window with two samples around the expected interval.
        add(expectedIntervalNs - MIN_DEVIATION_NS);
        add(expectedIntervalNs + MIN_DEVIATION_NS);
    }

    @HotPath
    void recordArrival(long nowNs) {
        add(nowNs - lastArrivalNs);
        lastArrivalNs = nowNs;
    }

    @HotPath
    double phi(long nowNs) {
        double mean = sum / count;
        double variance = Math.max(0, sumOfSquares / count - mean * mean);
        double deviation = Math.max((double) MIN_DEVIATION_NS, Math.sqrt(variance));
        double zScore = ((double) (nowNs - lastArrivalNs - ACCEPTABLE_PAUSE_NS) - mean) / deviation;
        double exponent = -zScore * (1.5976 + 0.070566 * zScore * zScore);
        if (zScore > 0) {
            double e = Math.exp(exponent);
            // After a long gap, e underflows to 0. Use the asymptotic form to avoid log10(0).
            return e == 0 ? -exponent / Math.log(10) : -Math.log10(e / (1 + e));
        }
        return -Math.log10(1 - 1 / (1 + Math.exp(exponent)));
    }

    private void add(long intervalNs) {
        if (count == intervalsNs.length) {
            double oldest = (double) intervalsNs[nextIndex];
            sum -= oldest;
            sumOfSquares -= oldest * oldest;
        } else {
            count++;
        }
        intervalsNs[nextIndex] = intervalNs;
        nextIndex = nextIndex + 1 == intervalsNs.length ? 0 : nextIndex + 1;
        sum += intervalNs;
        sumOfSquares += (double) intervalNs * intervalNs;
    }
}
