package io.grape.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentTest {
    @Test
    void isWorkedOutOnceForAllWhoAskSoonAndAgainLater() {
        AtomicInteger times = new AtomicInteger();
        AtomicLong nowNs = new AtomicLong(Long.MAX_VALUE - 5);
        Recent<Integer> recent = new Recent<>(times::incrementAndGet, 10, nowNs::get);

        assertEquals(1, recent.get());
        nowNs.addAndGet(9);
        assertEquals(1, recent.get(), "9 ns later, after the clock overflows");
        nowNs.addAndGet(1);
        assertEquals(2, recent.get(), "10 ns later");
    }
}
