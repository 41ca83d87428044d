package io.grape.shards.migration;

import io.grape.platform.HotPath;

/**
 * Limits a node's migration traffic with one token bucket per direction. The rate follows AIMD: it is halved while
 * client requests are slow and increases linearly otherwise.
 *
 * <p>Requests are slow when their p99 latency exceeds {@value #SLOW_FACTOR} times the baseline, a moving average of
 * the p99 while no migration runs. The caller supplies timestamps and measurements.
 *
 * <p>Each bucket is confined to one thread. {@link #measured} may run on a different thread.
 */
public final class HandoffThrottle {
    /** Multiple of the baseline p99 above which requests count as slow. */
    public static final double SLOW_FACTOR = 1.5;

    /** Minimum number of requests for an interval's latency to be significant. */
    public static final long LEAST_REQUESTS = 50;

    /**
     * Consecutive low-traffic intervals after which clients count as absent. One is not enough, because an election
     * also pauses responses.
     */
    static final int QUIET_INTERVALS = 5;

    private static final double NS_PER_S = 1e9;
    private static final int LOWEST_PART = 64;
    private static final double REGAINED_PART = 1.0 / 8;
    private static final double NEW_PART = 0.2;

    private final double mostBytesPerS;
    private final Bucket out;
    private final Bucket in;
    private volatile double bytesPerS;
    private volatile double baselineNs;
    private volatile long halvings;
    private volatile int quietIntervals = QUIET_INTERVALS;

    /** State of the node's client traffic. */
    public enum Clients {
        /** There are too few requests to measure. */
        NONE,
        /** Latency is near the baseline, or there is no baseline yet. */
        SERVED,
        /** Latency is elevated, or was recently. */
        WAITING
    }

    /** Token bucket for one direction. Not thread-safe. */
    private final class Bucket {
        private final double capacity;
        private double tokens;
        private long filledNs;

        Bucket(double capacity, long nowNs) {
            this.capacity = capacity;
            this.tokens = capacity;
            this.filledNs = nowNs;
        }

        @HotPath
        boolean has(long bytes, long nowNs) {
            double filled = tokens + (double) (nowNs - filledNs) / NS_PER_S * bytesPerS;
            filledNs = nowNs;
            tokens = Math.min(capacity, filled);
            // A chunk larger than the capacity is admitted when the bucket is full, leaving a negative balance.
            return tokens >= Math.min((double) bytes, capacity);
        }

        @HotPath
        boolean take(long bytes, long nowNs) {
            boolean isThere = has(bytes, nowNs);
            tokens -= isThere ? (double) bytes : 0;
            return isThere;
        }
    }

    /**
     * Creates a throttle that starts at the maximum rate.
     *
     * @param mostBytesPerS maximum rate in each direction, in bytes per second
     * @param nowNs current time from the injected clock
     */
    public HandoffThrottle(long mostBytesPerS, long nowNs) {
        if (mostBytesPerS < LOWEST_PART) {
            throw new IllegalArgumentException("migration rate must be at least " + LOWEST_PART + " bytes per second, but was " + mostBytesPerS);
        }
        this.mostBytesPerS = (double) mostBytesPerS;
        this.bytesPerS = this.mostBytesPerS;
        // Allow bursts of 250 ms at the maximum rate.
        this.out = new Bucket(this.mostBytesPerS / 4, nowNs);
        this.in = new Bucket(this.mostBytesPerS / 4, nowNs);
    }

    /** Acquires tokens for an outbound chunk, or returns false if it must wait. Call from the sending thread. */
    @HotPath
    public boolean takeOut(long bytes, long nowNs) {
        return out.take(bytes, nowNs);
    }

    /** Acquires tokens for an inbound chunk, or returns false if it must wait. Call from the receiving thread. */
    @HotPath
    public boolean takeIn(long bytes, long nowNs) {
        return in.take(bytes, nowNs);
    }

    /**
     * Acquires tokens from both buckets or neither, for a chunk copied within this node. The calling thread must own
     * both buckets.
     */
    @HotPath
    public boolean takeBoth(long bytes, long nowNs) {
        return out.has(bytes, nowNs) && in.take(bytes, nowNs) && out.take(bytes, nowNs);
    }

    /**
     * Adjusts the rate or the baseline from the last interval's client latency.
     *
     * @param p99Ns p99 latency in nanoseconds
     * @param requests number of requests in the interval
     * @param isHandingOver whether any migration is in progress
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void measured(long p99Ns, long requests, boolean isHandingOver) {
        quietIntervals = requests >= LEAST_REQUESTS ? 0 : Math.min(quietIntervals + 1, QUIET_INTERVALS);
        if (!isHandingOver) {
            bytesPerS = mostBytesPerS;
            if (requests >= LEAST_REQUESTS) {
                baselineNs = baselineNs == 0 ? (double) p99Ns : baselineNs + NEW_PART * ((double) p99Ns - baselineNs);
            }
            return;
        }
        boolean isSlow = requests >= LEAST_REQUESTS && baselineNs > 0 && (double) p99Ns > SLOW_FACTOR * baselineNs;
        if (isSlow) {
            halvings++;
            bytesPerS = Math.max(mostBytesPerS / LOWEST_PART, bytesPerS / 2);
        } else {
            bytesPerS = Math.min(mostBytesPerS, bytesPerS + mostBytesPerS * REGAINED_PART);
        }
    }

    /** Returns the recent state of client traffic. Thread-safe. */
    public Clients clients() {
        if (part() < 1) {
            return Clients.WAITING;
        }
        return quietIntervals < QUIET_INTERVALS ? Clients.SERVED : Clients.NONE;
    }

    /** Returns the current rate in bytes per second. Thread-safe. */
    public double bytesPerS() {
        return bytesPerS;
    }

    /** Returns the current rate as a fraction of the maximum, in (0, 1]. Thread-safe. */
    public double part() {
        return bytesPerS / mostBytesPerS;
    }

    /** Returns the baseline p99 in nanoseconds, or 0 if none has been measured. Thread-safe. */
    public double baselineNs() {
        return baselineNs;
    }

    /** Returns the number of times the rate was halved. Thread-safe. */
    public long halvings() {
        return halvings;
    }
}
