package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CheckpointCountersTest {
    private static final int FAILURES_PER_THREAD = 5_000_000;

    @Test
    void countsConcurrentCheckpointAndSnapshotFailures() throws InterruptedException {
        CheckpointCounters counters = new CheckpointCounters();
        Runnable countFailures = () -> {
            for (int i = 0; i < FAILURES_PER_THREAD; i++) {
                counters.countFailed();
            }
        };
        Thread other = Thread.ofPlatform().start(countFailures);
        countFailures.run();
        other.join();
        assertThat(counters.failed()).isEqualTo(2L * FAILURES_PER_THREAD);
    }
}
