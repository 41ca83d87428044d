package io.grape.shards.migration;

import io.grape.platform.HotPath;

/**
 * Limits a node's migration traffic with one token bucket per direction. The rate follows AIMD: it is halved while
 * client requests are slow and increases linearly otherwise.
 *
 * <p>Requests are slow when their p99 latency exceeds {@value #SLOW_FACTOR} times the baseline, a moving average of
 * the p99 while no migration runs. The caller supplies timestamps and measurements.
 *
 * <p>Each bucket is confined to one thread. {@link #recordLatency} may run on a different thread.
 */
public final class MigrationThrottle {
    /** Multiple of the baseline p99 above which requests count as slow. */
    public static final double SLOW_FACTOR = 1.5;

    /** Minimum number of requests for an interval's latency to be significant. */
    public static final long MIN_REQUESTS = 50;

    /**
     * Consecutive low-traffic intervals after which clients count as absent. One is not enough, because an election
     * also pauses responses.
     */
    static final int QUIET_INTERVALS = 5;

    private static final double NS_PER_S = 1e9;
    private static final int MIN_RATE_DIVISOR = 64;
    private static final double INCREASE_FRACTION = 1.0 / 8;
    private static final double BASELINE_SMOOTHING = 0.2;

    private final double maxBytesPerSecond;
    private final TokenBucket outbound;
    private final TokenBucket inbound;
    private volatile double bytesPerSecond;
    private volatile double baselineNs;
    private volatile long halvings;
    private volatile int quietIntervals = QUIET_INTERVALS;

    /** State of the node's client traffic. */
    public enum ClientLoad {
        /** There are too few requests to measure. */
        NONE,
        /** Latency is near the baseline, or there is no baseline yet. */
        NORMAL,
        /** Latency is elevated, or was recently. */
        DEGRADED
    }

    /** Token bucket for one direction. Not thread-safe. */
    private final class TokenBucket {
        private final double capacity;
        private double tokens;
        private long lastRefillNs;

        TokenBucket(double capacity, long nowNs) {
            this.capacity = capacity;
            this.tokens = capacity;
            this.lastRefillNs = nowNs;
        }

        @HotPath
        boolean canAcquire(long bytes, long nowNs) {
            double refilledTokens = tokens + (double) (nowNs - lastRefillNs) / NS_PER_S * bytesPerSecond;
            lastRefillNs = nowNs;
            tokens = Math.min(capacity, refilledTokens);
            // A chunk larger than the capacity is admitted when the bucket is full, leaving a negative balance.
            return tokens >= Math.min((double) bytes, capacity);
        }

        @HotPath
        boolean tryAcquire(long bytes, long nowNs) {
            boolean isAvailable = canAcquire(bytes, nowNs);
            tokens -= isAvailable ? (double) bytes : 0;
            return isAvailable;
        }
    }

    /**
     * Creates a throttle that starts at the maximum rate.
     *
     * @param maxBytesPerSecond maximum rate in each direction, in bytes per second
     * @param nowNs current time from the injected clock
     */
    public MigrationThrottle(long maxBytesPerSecond, long nowNs) {
        if (maxBytesPerSecond < MIN_RATE_DIVISOR) {
            throw new IllegalArgumentException("migration rate must be at least " + MIN_RATE_DIVISOR
                    + " bytes per second, but was " + maxBytesPerSecond);
        }
        this.maxBytesPerSecond = (double) maxBytesPerSecond;
        this.bytesPerSecond = this.maxBytesPerSecond;
        // Allow bursts of 250 ms at the maximum rate.
        this.outbound = new TokenBucket(this.maxBytesPerSecond / 4, nowNs);
        this.inbound = new TokenBucket(this.maxBytesPerSecond / 4, nowNs);
    }

    /** Acquires tokens for an outbound chunk, or returns false if it must wait. Call from the sending thread. */
    @HotPath
    public boolean tryAcquireOutbound(long bytes, long nowNs) {
        return outbound.tryAcquire(bytes, nowNs);
    }

    /** Acquires tokens for an inbound chunk, or returns false if it must wait. Call from the receiving thread. */
    @HotPath
    public boolean tryAcquireInbound(long bytes, long nowNs) {
        return inbound.tryAcquire(bytes, nowNs);
    }

    /**
     * Acquires tokens from both buckets or neither, for a chunk copied within this node. The calling thread must own
     * both buckets.
     */
    @HotPath
    public boolean tryAcquireBoth(long bytes, long nowNs) {
        return outbound.canAcquire(bytes, nowNs)
                && inbound.tryAcquire(bytes, nowNs)
                && outbound.tryAcquire(bytes, nowNs);
    }

    /**
     * Adjusts the rate or the baseline from the last interval's client latency.
     *
     * @param p99Ns p99 latency in nanoseconds
     * @param requests number of requests in the interval
     * @param isMigrating whether any migration is in progress
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void recordLatency(long p99Ns, long requests, boolean isMigrating) {
        quietIntervals = requests >= MIN_REQUESTS ? 0 : Math.min(quietIntervals + 1, QUIET_INTERVALS);
        if (!isMigrating) {
            bytesPerSecond = maxBytesPerSecond;
            if (requests >= MIN_REQUESTS) {
                baselineNs = baselineNs == 0
                        ? (double) p99Ns
                        : baselineNs + BASELINE_SMOOTHING * ((double) p99Ns - baselineNs);
            }
            return;
        }
        boolean isSlow = requests >= MIN_REQUESTS && baselineNs > 0 && (double) p99Ns > SLOW_FACTOR * baselineNs;
        if (isSlow) {
            halvings++;
            bytesPerSecond = Math.max(maxBytesPerSecond / MIN_RATE_DIVISOR, bytesPerSecond / 2);
        } else {
            bytesPerSecond = Math.min(maxBytesPerSecond, bytesPerSecond + maxBytesPerSecond * INCREASE_FRACTION);
        }
    }

    /** Returns the recent state of client traffic. Thread-safe. */
    public ClientLoad clientLoad() {
        if (rateFraction() < 1) {
            return ClientLoad.DEGRADED;
        }
        return quietIntervals < QUIET_INTERVALS ? ClientLoad.NORMAL : ClientLoad.NONE;
    }

    /** Returns the current rate in bytes per second. Thread-safe. */
    public double bytesPerSecond() {
        return bytesPerSecond;
    }

    /** Returns the current rate as a fraction of the maximum, in (0, 1]. Thread-safe. */
    public double rateFraction() {
        return bytesPerSecond / maxBytesPerSecond;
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
