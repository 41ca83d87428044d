package io.grape.platform;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket that starts full and refills continuously. The caller supplies monotonic time. Thread-safe, lock-free and
 * free of allocation.
 *
 * <p>Its state is the time at which it is full again; see the generic cell rate algorithm in ITU-T I.371.
 */
public final class RateLimiter {
    private static final double NS_PER_SECOND = 1e9;
    private static final long UNUSED = Long.MIN_VALUE;

    private final long burstNs;
    private final AtomicLong fullAtNs = new AtomicLong(UNUSED);
    private volatile double tokensPerSecond;

    /**
     * Creates a full bucket.
     *
     * @param tokensPerSecond the rate, or positive infinity for no limit
     * @param burstNs the capacity, as the time in which an empty bucket fills
     */
    public RateLimiter(double tokensPerSecond, long burstNs) {
        this.tokensPerSecond = tokensPerSecond;
        this.burstNs = burstNs;
    }

    /** Changes the rate for the tokens that are taken from now on. */
    public void setRate(double tokensPerSecond) {
        this.tokensPerSecond = tokensPerSecond;
    }

    /** Returns the time until the tokens are available, or 0 if they are. More than the capacity need a full bucket. */
    @HotPath
    public long delayNs(long tokens, long nowNs) {
        return delayAfterNs(refillNs(fullAtNs.get(), nowNs), costNs(tokens));
    }

    /** Takes the tokens if they are {@linkplain #delayNs available}, and returns whether it did. */
    @HotPath
    public boolean tryAcquire(long tokens, long nowNs) {
        return take(costNs(tokens), nowNs, false) == 0;
    }

    /** Takes the tokens even if that overdraws the bucket, and returns the {@linkplain #delayNs time to wait} for them. */
    @HotPath
    public long reserve(long tokens, long nowNs) {
        return take(costNs(tokens), nowNs, true);
    }

    @HotPath
    private long take(long costNs, long nowNs, boolean mayOverdraw) {
        while (true) {
            long previousNs = fullAtNs.get();
            long refillNs = refillNs(previousNs, nowNs);
            long delayNs = delayAfterNs(refillNs, costNs);
            if ((delayNs > 0 && !mayOverdraw) || fullAtNs.compareAndSet(previousNs, nowNs + refillNs + costNs)) {
                return delayNs;
            }
        }
    }

    private long delayAfterNs(long refillNs, long costNs) {
        return Math.clamp(refillNs + costNs - burstNs, 0, refillNs);
    }

    private long costNs(long tokens) {
        return (long) ((double) tokens * NS_PER_SECOND / tokensPerSecond);
    }

    private static long refillNs(long fullAtNs, long nowNs) {
        return fullAtNs == UNUSED ? 0 : Math.max(0, fullAtNs - nowNs);
    }
}
