package io.grape.server.metrics;

import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Caches an expensive value for a limited time, so that the metrics of one scrape share a single computation.
 * Thread-safe.
 */
final class Recent<T> implements Supplier<T> {
    private final Supplier<T> source;
    private final long longestAgeNs;
    private final NanoClock clock;
    private @Nullable T value;
    private long takenNs;

    /**
     * @param source computes the value
     * @param longestAgeNs age at which the next access recomputes the value
     * @param clock monotonic clock
     */
    Recent(Supplier<T> source, long longestAgeNs, NanoClock clock) {
        this.source = source;
        this.longestAgeNs = longestAgeNs;
        this.clock = clock;
    }

    @Override
    public synchronized T get() {
        T known = value;
        long nowNs = clock.nanoTime();
        if (known == null || nowNs - takenNs >= longestAgeNs) {
            known = source.get();
            value = known;
            takenNs = nowNs;
        }
        return known;
    }
}
