package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.testing.Wait;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestBudgetTest {
    private final RequestBudget budget =
            new RequestBudget(new GatewaySettings.Limits(1, 4, 1, 4 << 20, Duration.ZERO), () -> 0, () -> {});

    private static void assertStatus(int status, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        ApiException.class, ex -> assertThat(ex.status()).isEqualTo(status));
    }

    @Test
    void largeRequestKeepsItsShareInsteadOfWaiting() {
        try (RequestBudget.Permit large = budget.admit(3 << 20);
                RequestBudget.Permit _ = budget.admit(0)) {
            large.grow(1 << 20);
            assertStatus(429, () -> budget.admit(0));
        }
    }

    @Test
    void limitsTheNumberOfSmallRequests() {
        List<RequestBudget.Permit> permits =
                Stream.generate(() -> budget.admit(0)).limit(4).toList();
        assertStatus(429, () -> budget.admit(0));
        permits.forEach(RequestBudget.Permit::close);
        budget.admit(4 << 20).close();
    }

    @Test
    void slowWritesLeaveHalfOfThePermitsToReads() {
        try (RequestBudget.Permit _ = budget.admitWrite(0);
                RequestBudget.Permit _ = budget.admitWrite(0)) {
            assertStatus(429, () -> budget.admitWrite(0));
            budget.admitRead(2 << 20).close();
        }
        try (RequestBudget.Permit _ = budget.admitRead(4 << 20)) {
            assertStatus(429, () -> budget.admitWrite(0));
        }
        budget.admitWrite(4 << 20).close();
    }

    @Test
    void readsLeavePlacesToWrites() {
        var large = new RequestBudget(new GatewaySettings.Limits(1, 32, 1, 32 << 20, Duration.ZERO), () -> 0, () -> {});
        List<RequestBudget.Permit> reads =
                Stream.generate(() -> large.admitRead(0)).limit(30).toList();

        assertStatus(429, () -> large.admitRead(0));
        large.admitWrite(0).close();

        reads.getFirst().close();
        large.admitRead(0).close();
    }

    @Test
    void resultsBeyondTheirEstimateTakeOnlyFreeMemory() {
        try (RequestBudget.Permit reader = budget.admit(0);
                RequestBudget.Permit _ = budget.admit(0)) {
            reader.grow(1L << 40);
            reader.charge(3 << 20);
            assertStatus(429, () -> reader.charge(1 << 20));
            assertStatus(413, () -> reader.charge(2 << 20));
        }
        budget.admit(4 << 20).close();
    }

    @Test
    void overloadShedsReadsButNoWrites() throws InterruptedException {
        AtomicLong nowNs = new AtomicLong();
        AtomicInteger shed = new AtomicInteger();
        var single = new RequestBudget(
                new GatewaySettings.Limits(1, 1, 1, 1 << 20, Duration.ofMinutes(5)), nowNs::get, shed::incrementAndGet);
        BlockingQueue<RequestBudget.Permit> executing = new LinkedBlockingQueue<>();
        List<String> failures = new CopyOnWriteArrayList<>();
        RequestBudget.Permit current = single.admit(0);
        int offered = 120;
        int served = 0;
        for (int i = 0; i < offered; i++) {
            boolean isRead = i % 10 != 0;
            Thread caller = Thread.startVirtualThread(() -> {
                try {
                    executing.add(isRead ? single.admitRead(0) : single.admit(0));
                } catch (ApiException ex) {
                    failures.add((isRead ? "read " : "write ") + ex.status());
                }
            });
            Wait.until("the request waits", () -> caller.getState() == Thread.State.TIMED_WAITING);
            if (i % 2 == 1) {
                nowNs.addAndGet(200_000_000);
                current.close();
                current = executing.take();
                served++;
            }
        }
        // Without shedding, 60 requests would be waiting.
        Wait.until("the queue is short", () -> failures.size() >= 40);
        current.close();
        AtomicInteger finished = new AtomicInteger(served);
        Wait.until("every request has ended", () -> {
            RequestBudget.Permit next = executing.poll();
            if (next != null) {
                next.close();
                finished.incrementAndGet();
            }
            return finished.get() + failures.size() == offered;
        });
        assertThat(failures).containsOnly("read 429").hasSize(shed.get());
    }
}
