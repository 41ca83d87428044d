package io.grape.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CachedValueTest {
    @Test
    void recomputesOnlyAfterMaxAge() {
        AtomicInteger computations = new AtomicInteger();
        AtomicLong nowNs = new AtomicLong(Long.MAX_VALUE - 5);
        CachedValue<Integer> cached = new CachedValue<>(computations::incrementAndGet, 10, nowNs::get);

        assertEquals(1, cached.get());
        nowNs.addAndGet(9);
        assertEquals(1, cached.get(), "9 ns later, after the clock overflows");
        nowNs.addAndGet(1);
        assertEquals(2, cached.get(), "10 ns later");
    }
}
