package io.grape.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grape.benchmarks.replication.LoadGenerator.TrialStats;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Test;

class LoadGeneratorTest {
    private final LoadGenerator generator = new LoadGenerator(new YieldingIdleStrategy());

    /**
     * Completes one entry per poll. Applies backpressure to every third offer, and rejects ids that are multiples of
     * {@code rejectEvery}.
     */
    private final class FakeClient implements LogClient {
        private final Deque<Long> pending = new ArrayDeque<>();
        private final long rejectEvery;
        private int offers;
        private int maxInFlight;

        FakeClient(long rejectEvery) {
            this.rejectEvery = rejectEvery;
        }

        @Override
        public void setEntryBytes(int bytes) {}

        @Override
        public boolean offer(long correlationId) {
            if (++offers % 3 == 0) {
                return false;
            }
            pending.add(correlationId);
            maxInFlight = Math.max(maxInFlight, pending.size());
            return true;
        }

        @Override
        public int poll() {
            Long correlationId = pending.poll();
            if (correlationId == null) {
                return 0;
            }
            if (rejectEvery > 0 && correlationId % rejectEvery == 0) {
                generator.onFailure(correlationId, "no");
            } else {
                generator.onCommit(correlationId);
            }
            return 1;
        }

        @Override
        public void close() {}
    }

    @Test
    void openLoopSendsAndRecordsEveryScheduledEntry() {
        TrialStats stats = generator.runOpenLoop(new FakeClient(0), 100_000, 0.01);

        assertThat(stats.latencyNs().getTotalCount()).isEqualTo(1_000);
        assertThat(stats.failed()).isZero();
    }

    @Test
    void closedLoopNeverExceedsWindow() {
        FakeClient client = new FakeClient(0);

        TrialStats stats = generator.runClosedLoop(client, 8, 0.01);

        assertThat(client.maxInFlight).isLessThanOrEqualTo(8);
        assertThat(stats.latencyNs().getTotalCount()).isPositive();
    }

    @Test
    void lateResponsesDoNotWidenNextTrialWindow() {
        LoadGenerator shortTimeout = new LoadGenerator(new YieldingIdleStrategy(), 500_000_000);
        Deque<Long> pending = new ArrayDeque<>();
        long[] maxSecondTrialInFlight = {0};
        boolean[] responding = {false};
        LogClient lateClient = new LogClient() {
            @Override
            public void setEntryBytes(int bytes) {}

            @Override
            public boolean offer(long correlationId) {
                pending.add(correlationId);
                long secondTrialInFlight =
                        pending.stream().filter(id -> id >= 8).count();
                maxSecondTrialInFlight[0] = Math.max(maxSecondTrialInFlight[0], secondTrialInFlight);
                return true;
            }

            @Override
            public int poll() {
                if (responding[0] && !pending.isEmpty()) {
                    shortTimeout.onCommit(pending.remove());
                }
                return 0;
            }

            @Override
            public void close() {}
        };
        assertThat(shortTimeout.runClosedLoop(lateClient, 8, 0.01).failed()).isEqualTo(8);
        responding[0] = true;

        TrialStats next = shortTimeout.runClosedLoop(lateClient, 2, 0.01);

        assertThat(maxSecondTrialInFlight[0]).isEqualTo(2);
        assertThat(next.failed()).isZero();
        assertThat(next.latencyNs().getTotalCount()).isPositive();
    }

    @Test
    void entriesUnsentAtTimeoutCountAsFailed() {
        LoadGenerator shortTimeout = new LoadGenerator(new YieldingIdleStrategy(), 1_000_000);
        LogClient fullAfterTen = new LogClient() {
            @Override
            public void setEntryBytes(int bytes) {}

            @Override
            public boolean offer(long correlationId) {
                if (correlationId < 10) {
                    shortTimeout.onCommit(correlationId);
                }
                return correlationId < 10;
            }

            @Override
            public int poll() {
                return 0;
            }

            @Override
            public void close() {}
        };

        TrialStats stats = shortTimeout.runOpenLoop(fullAfterTen, 100_000, 0.01);

        assertThat(stats.latencyNs().getTotalCount()).isEqualTo(10);
        assertThat(stats.failed()).isEqualTo(990);
        assertThat(stats.lastError()).isEqualTo("990 entries were never sent");
    }

    @Test
    void rejectedEntriesAreReportedAndExcludedFromLatency() {
        TrialStats stats = generator.runOpenLoop(new FakeClient(10), 100_000, 0.01);

        assertThat(stats.failed()).isEqualTo(100);
        assertThat(stats.lastError()).isEqualTo("no");
        assertThat(stats.latencyNs().getTotalCount()).isEqualTo(900);
    }

    @Test
    void trialResultRoundTripsThroughText() {
        TrialStats stats = generator.runOpenLoop(new FakeClient(10), 100_000, 0.01);
        TrialResult line = new TrialResult(
                512,
                new LoadLevel(LoadLevel.Kind.RATE, 1000),
                stats.perSecond(),
                stats.failed(),
                new TrialResult.CpuUsage(1.5, 0.9),
                stats.latencyNs());

        assertThat(TrialResult.parse(line.format())).contains(line);
        assertThat(line.cpuMicrosPerEntry())
                .as("CPU time per entry over 900 committed entries")
                .isCloseTo(1_000, within(1e-6));
        assertThat(TrialResult.parse("unrelated log line")).isEmpty();
    }

    @Test
    void loadPercentIsRelativeToSaturationAtSameEntrySize() {
        Workload workload =
                new Workload(List.of(64, 512), List.of(), List.of(1, 8), List.of(10), 0.02, 0, "yield", 1408);
        List<TrialResult> results = new ArrayList<>();

        ClientMain.run(
                workload,
                generator,
                new FakeClient(0),
                () -> 0,
                line -> TrialResult.parse(line).ifPresent(results::add));

        assertThat(results).hasSize(6);
        for (List<TrialResult> resultsForSize : List.of(results.subList(0, 3), results.subList(3, 6))) {
            double best = Math.max(
                    resultsForSize.get(0).perSecond(), resultsForSize.get(1).perSecond());
            assertThat((double) resultsForSize.get(2).latencyNs().getTotalCount())
                    .isCloseTo(best * 0.1 * 0.02, within(2.0));
        }
    }

    @Test
    void workloadRoundTripsThroughArguments() {
        Workload workload = new Workload(List.of(64, 512), List.of(), List.of(1), List.of(80), 0.5, 2, "yield", 1408);

        assertThat(Workload.parse(workload.toArguments())).isEqualTo(workload);
        assertThat(workload.totalSeconds()).isEqualTo(4);
    }
}
