package io.grape.server.metrics;

import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Caches an expensive value for a limited time, so that the metrics of one scrape share a single computation.
 * Thread-safe.
 */
final class CachedValue<T> implements Supplier<T> {
    private final Supplier<T> source;
    private final long maxAgeNs;
    private final NanoClock clock;
    private @Nullable T value;
    private long computedAtNs;

    /**
     * @param source computes the value
     * @param maxAgeNs age at which the next access recomputes the value
     * @param clock monotonic clock
     */
    CachedValue(Supplier<T> source, long maxAgeNs, NanoClock clock) {
        this.source = source;
        this.maxAgeNs = maxAgeNs;
        this.clock = clock;
    }

    @Override
    public synchronized T get() {
        T current = value;
        long nowNs = clock.nanoTime();
        if (current == null || nowNs - computedAtNs >= maxAgeNs) {
            current = source.get();
            value = current;
            computedAtNs = nowNs;
        }
        return current;
    }
}
