package io.grape.platform;

/** Limits a rate in bytes per second while allowing short bursts. The caller supplies the time. Not thread-safe. */
public final class TokenBucket {
    private static final long NS_PER_SECOND = 1_000_000_000;

    private final long bytesPerSecond;
    private final long burstBytes;
    private long tokens;
    private long lastRefillNs;
    private boolean started;

    public TokenBucket(long bytesPerSecond, long burstBytes) {
        this.bytesPerSecond = bytesPerSecond;
        this.burstBytes = burstBytes;
        this.tokens = burstBytes;
    }

    /** Refills the bucket and returns whether the balance is positive. */
    public boolean hasTokens(long nowNs) {
        long elapsedNs = started ? nowNs - lastRefillNs : 0;
        if (!started || elapsedNs >= NS_PER_SECOND) {
            tokens = burstBytes;
            lastRefillNs = nowNs;
            started = true;
        } else {
            long refill = elapsedNs * bytesPerSecond / NS_PER_SECOND;
            if (refill > 0) {
                tokens = Math.min(burstBytes, tokens + refill);
                lastRefillNs = nowNs;
            }
        }
        return tokens > 0;
    }

    /** Consumes one token per byte. The balance may become negative. */
    public void consume(long bytes) {
        tokens -= bytes;
    }
}
