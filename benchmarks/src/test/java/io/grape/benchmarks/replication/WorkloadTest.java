package io.grape.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.harness.Outcome;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class WorkloadTest {
    /** Completes one entry per poll. */
    private static final class PolledClient implements LogClient {
        private final Queue<CompletableFuture<Void>> pending = new ArrayDeque<>();

        @Override
        public void setEntryBytes(int bytes) {
            assertThat(pending).isEmpty();
        }

        @Override
        public CompletableFuture<?> append(long number) {
            CompletableFuture<Void> commit = new CompletableFuture<>();
            pending.add(commit);
            return commit;
        }

        @Override
        public int poll() {
            return !pending.isEmpty() && pending.remove().complete(null) ? 1 : 0;
        }

        @Override
        public void close() {}
    }

    @Test
    void loadPercentIsRelativeToSaturationAtSameEntrySize() {
        Workload workload =
                new Workload(List.of(64, 512), List.of(), List.of(1, 8), List.of(10), 0.02, 0.02, 0.02, "yield");

        List<Outcome> outcomes = workload.run(new PolledClient(), List.of()).stream()
                .map(Workload.Trial::outcome)
                .toList();

        assertThat(outcomes).hasSize(6);
        for (List<Outcome> ofSize : List.of(outcomes.subList(0, 3), outcomes.subList(3, 6))) {
            double expected = 0.1
                    * 0.02
                    * Math.max(ofSize.get(0).responsesPerSecond(), ofSize.get(1).responsesPerSecond());
            assertThat((double) ofSize.get(2).responses()).isBetween(0.99 * expected, 1.01 * expected + 1);
        }
    }
}
