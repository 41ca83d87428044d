package io.grape.server.metrics;

import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** A figure that takes long to work out and that several metrics of one scrape show: it is worked out once for all of them. Any thread. */
final class Recent<T> implements Supplier<T> {
    private final Supplier<T> source;
    private final long longestAgeNs;
    private final NanoClock clock;
    private @Nullable T value;
    private long takenNs;

    /**
     * @param source       works it out
     * @param longestAgeNs after which it is worked out again, when somebody asks
     * @param clock        monotonic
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
