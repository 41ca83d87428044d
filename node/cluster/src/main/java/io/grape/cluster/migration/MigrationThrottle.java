package io.grape.cluster.migration;

import io.grape.platform.HotPath;
import io.grape.platform.RateLimiter;
import io.grape.store.capacity.ClientPressure;
import java.util.concurrent.TimeUnit;

/** Limits a node's migration traffic in each direction, to a maximum rate divided by the {@link ClientPressure}. */
public final class MigrationThrottle {
    private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final double maxBytesPerSecond;
    private final ClientPressure pressure;
    private final RateLimiter outbound;
    private final RateLimiter inbound;

    /** Creates a throttle with full buckets. */
    public MigrationThrottle(long maxBytesPerSecond, ClientPressure pressure) {
        this.maxBytesPerSecond = (double) maxBytesPerSecond;
        this.pressure = pressure;
        this.outbound = new RateLimiter(this.maxBytesPerSecond, BURST_NS);
        this.inbound = new RateLimiter(this.maxBytesPerSecond, BURST_NS);
    }

    @HotPath
    boolean tryAcquireOutbound(long bytes, long nowNs) {
        return outbound.tryAcquire(tokens(bytes), nowNs);
    }

    @HotPath
    boolean tryAcquireInbound(long bytes, long nowNs) {
        return inbound.tryAcquire(tokens(bytes), nowNs);
    }

    /** Acquires from both buckets or neither, for a chunk copied within this node. No other thread may acquire. */
    @HotPath
    boolean tryAcquireBoth(long bytes, long nowNs) {
        long tokens = tokens(bytes);
        return outbound.delayNs(tokens, nowNs) == 0
                && inbound.tryAcquire(tokens, nowNs)
                && outbound.tryAcquire(tokens, nowNs);
    }

    private long tokens(long bytes) {
        return (long) ((double) bytes * pressure.slowdown());
    }

    /** Returns the current rate. Thread-safe. */
    public double bytesPerSecond() {
        return maxBytesPerSecond / pressure.slowdown();
    }

    /** Returns the signal that this throttle follows. */
    public ClientPressure pressure() {
        return pressure;
    }
}
