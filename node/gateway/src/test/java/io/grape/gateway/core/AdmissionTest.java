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

class AdmissionTest {
    private final Admission admission =
            new Admission(new GatewaySettings.Limits(1, 4, 1, 4 << 20, Duration.ZERO), () -> 0, () -> {});

    private static void assertStatus(int status, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        ApiException.class, ex -> assertThat(ex.status()).isEqualTo(status));
    }

    @Test
    void largeRequestKeepsItsShareInsteadOfWaiting() {
        try (Admission.Permit large = admission.admit(3 << 20);
                Admission.Permit _ = admission.admit(0)) {
            large.grow(1 << 20);
            assertStatus(429, () -> admission.admit(0));
        }
    }

    @Test
    void limitsTheNumberOfSmallRequests() {
        List<Admission.Permit> permits =
                Stream.generate(() -> admission.admit(0)).limit(4).toList();
        assertStatus(429, () -> admission.admit(0));
        permits.forEach(Admission.Permit::close);
        admission.admit(4 << 20).close();
    }

    @Test
    void slowWritesLeaveHalfOfThePermitsToReads() {
        try (Admission.Permit _ = admission.admitWrite(0);
                Admission.Permit _ = admission.admitWrite(0)) {
            assertStatus(429, () -> admission.admitWrite(0));
            admission.admitRead(2 << 20).close();
        }
        try (Admission.Permit _ = admission.admitRead(4 << 20)) {
            assertStatus(429, () -> admission.admitWrite(0));
        }
        admission.admitWrite(4 << 20).close();
    }

    @Test
    void readsLeavePlacesToWrites() {
        var large = new Admission(new GatewaySettings.Limits(1, 32, 1, 32 << 20, Duration.ZERO), () -> 0, () -> {});
        List<Admission.Permit> reads =
                Stream.generate(() -> large.admitRead(0)).limit(30).toList();

        assertStatus(429, () -> large.admitRead(0));
        large.admitWrite(0).close();

        reads.getFirst().close();
        large.admitRead(0).close();
    }

    @Test
    void resultsBeyondTheirEstimateTakeOnlyFreeMemory() {
        try (Admission.Permit reader = admission.admit(0);
                Admission.Permit _ = admission.admit(0)) {
            reader.grow(1L << 40);
            reader.charge(3 << 20);
            assertStatus(429, () -> reader.charge(1 << 20));
            assertStatus(413, () -> reader.charge(2 << 20));
        }
        admission.admit(4 << 20).close();
    }

    @Test
    void overloadShedsReadsButNoWrites() throws InterruptedException {
        AtomicLong nowNs = new AtomicLong();
        AtomicInteger shed = new AtomicInteger();
        var single = new Admission(
                new GatewaySettings.Limits(1, 1, 1, 1 << 20, Duration.ofMinutes(5)), nowNs::get, shed::incrementAndGet);
        BlockingQueue<Admission.Permit> executing = new LinkedBlockingQueue<>();
        List<String> failures = new CopyOnWriteArrayList<>();
        Admission.Permit current = single.admit(0);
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
            Admission.Permit next = executing.poll();
            if (next != null) {
                next.close();
                finished.incrementAndGet();
            }
            return finished.get() + failures.size() == offered;
        });
        assertThat(failures).containsOnly("read 429").hasSize(shed.get());
    }
}
