package io.grape.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class LoadTest {
    private final AtomicInteger polls = new AtomicInteger();

    @Test
    void openLoopRecordsSuccessfulResponses() {
        Load loop = Load.open(10_000, number -> CompletableFuture.completedFuture(number));

        Outcome outcome = loop.runUntil(() -> polls.incrementAndGet() > 300);

        assertThat(outcome.latencyNs().getTotalCount()).isPositive();
        assertThat(outcome.failed()).isZero();
        assertThat(outcome.failure()).isEmpty();
    }

    @Test
    void openLoopKeepsFirstErrorAndRecordsNoLatencyForFailures() {
        Load loop = Load.open(
                10_000,
                number -> CompletableFuture.failedFuture(new IllegalStateException("rejected request " + number)));

        Outcome outcome = loop.runUntil(() -> polls.incrementAndGet() > 300);

        assertThat(outcome.latencyNs().getTotalCount()).isZero();
        assertThat(outcome.failed()).isPositive();
        assertThat(outcome.failure()).contains("rejected request 0");
    }

    @Test
    void openLoopSendsRequestsScheduledDuringStall() {
        long stallNs = 300_000_000;
        Load loop = Load.open(1_000, number -> {
            for (long endNs = System.nanoTime() + stallNs; number == 0 && System.nanoTime() < endNs; ) {
                Thread.onSpinWait();
            }
            return CompletableFuture.completedFuture(number);
        });

        Outcome outcome = loop.run(0.2);

        assertThat(outcome.latencyNs().getTotalCount()).isEqualTo(200);
        assertThat(outcome.failed()).isZero();
        assertThat(outcome.percentileMs(50)).isGreaterThan(100);
    }

    @Test
    void synchronousExceptionCountsAsFailure() {
        Load.Request request = number -> {
            if (number == 0) {
                throw new IllegalStateException("no free request slot");
            }
            return CompletableFuture.completedFuture(number);
        };

        Outcome open = Load.open(10_000, request).runUntil(() -> polls.incrementAndGet() > 300);
        Outcome closed = Load.closed(1, request).runRequests(5);

        assertThat(open.failed()).isOne();
        assertThat(open.failure()).contains("no free request slot");
        assertThat(open.latencyNs().getTotalCount()).isPositive();
        assertThat(closed.failed()).isOne();
        assertThat(closed.latencyNs().getTotalCount()).isPositive();
    }

    @Test
    void requestsUnsentAtTheTimeoutCountAsFailed() {
        Load stalled = Load.open(100_000, number -> {
            BenchCluster.pause(0.02);
            return CompletableFuture.completedFuture(number);
        });

        Outcome outcome = stalled.drainTimeout(Duration.ZERO).run(0.01);

        assertThat(outcome.responses()).isOne();
        assertThat(outcome.failed()).isEqualTo(999);
        assertThat(outcome.failure()).contains("999 requests never sent");
    }

    @Test
    void lateResponsesDoNotCountInTheNextRun() {
        CompletableFuture<Void> late = new CompletableFuture<>();
        Load load = Load.closed(8, number -> {
                    if (number == 8) {
                        late.complete(null);
                    }
                    return late;
                })
                .drainTimeout(Duration.ZERO);

        Outcome first = load.runRequests(8);
        Outcome second = load.runRequests(3);

        assertThat(first.failed()).isEqualTo(8);
        assertThat(first.responses()).isZero();
        assertThat(second.failed()).isZero();
        assertThat(second.responses()).isEqualTo(3);
    }

    @Test
    void closedLoopRespectsWindowAndDrains() {
        AtomicInteger inFlight = new AtomicInteger();
        AtomicInteger maxInFlight = new AtomicInteger();
        Load loop = Load.closed(4, number -> {
            maxInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            return CompletableFuture.runAsync(inFlight::decrementAndGet);
        });

        Outcome outcome = loop.run(0.05);

        assertThat(maxInFlight.get()).isBetween(1, 4);
        assertThat(inFlight).hasValue(0);
        assertThat(outcome.failed()).isZero();
        assertThat(outcome.responsesPerSecond()).isPositive();
    }
}
