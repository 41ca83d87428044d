package io.grape.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.cluster.OpenLoop.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class LoadGeneratorTest {
    private final AtomicInteger polls = new AtomicInteger();

    @Test
    void openLoopRecordsSuccessfulResponses() {
        OpenLoop loop = new OpenLoop(10_000, number -> CompletableFuture.completedFuture(number));

        Outcome outcome = loop.runUntil(() -> polls.incrementAndGet() > 300);

        assertThat(outcome.latencyNs().getTotalCount()).isPositive();
        assertThat(outcome.failed()).isZero();
        assertThat(outcome.failure()).isEmpty();
    }

    @Test
    void openLoopKeepsFirstErrorAndRecordsNoLatencyForFailures() {
        OpenLoop loop = new OpenLoop(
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
        OpenLoop loop = new OpenLoop(1_000, number -> {
            for (long endNs = System.nanoTime() + stallNs; number == 0 && System.nanoTime() < endNs; ) {
                Thread.onSpinWait();
            }
            return CompletableFuture.completedFuture(number);
        });

        Outcome outcome = loop.run(0.2);

        assertThat(outcome.latencyNs().getTotalCount()).isGreaterThanOrEqualTo(300);
        assertThat(outcome.failed()).isZero();
        assertThat(outcome.percentileMs(50)).isGreaterThan(100);
    }

    @Test
    void synchronousExceptionCountsAsFailure() {
        LongFunction<CompletableFuture<?>> request = number -> {
            if (number == 0) {
                throw new IllegalStateException("no free request slot");
            }
            return CompletableFuture.completedFuture(number);
        };

        Outcome open = new OpenLoop(10_000, request).runUntil(() -> polls.incrementAndGet() > 300);
        Outcome closed = new ClosedLoop(1, request).run(0.2);

        assertThat(open.failed()).isOne();
        assertThat(open.failure()).contains("no free request slot");
        assertThat(open.latencyNs().getTotalCount()).isPositive();
        assertThat(closed.failed()).isOne();
        assertThat(closed.latencyNs().getTotalCount()).isPositive();
    }

    @Test
    void closedLoopRespectsWindowAndDrains() {
        AtomicInteger inFlight = new AtomicInteger();
        AtomicInteger maxInFlight = new AtomicInteger();
        ClosedLoop loop = new ClosedLoop(4, number -> {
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
