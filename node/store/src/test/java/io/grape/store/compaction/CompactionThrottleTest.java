package io.grape.store.compaction;

import static io.grape.vectors.StoreCompaction.COPY_COST;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompactionThrottleTest {
    private static final long MS = 1_000_000;

    private final CompactionThrottle throttle = new CompactionThrottle(0, 1_000);

    @Test
    void frequentPollingDoesNotIncreaseRate() {
        long budget = 0;
        for (long nowNs = 0; nowNs <= 100 * MS; nowNs += 10_000) {
            budget += throttle.acquire(nowNs, 1_000, false);
        }
        assertThat(budget / COPY_COST).isEqualTo(3_200);
    }

    @Test
    void budgetGrowsAtTwiceWriteRate() {
        long budget = 0;
        for (int written = 1; written <= 1_600; written++) {
            budget += throttle.acquire(0, 1_000 + written, false);
        }
        assertThat(budget / COPY_COST).isEqualTo(3_200);
    }

    @Test
    void fullWriteBatchEarnsDoubleBudget() {
        assertThat(throttle.acquire(0, 1_000 + 256, false) / COPY_COST).isEqualTo(512);
    }

    @Test
    void budgetIsCappedAfterBulkWrite() {
        assertThat(throttle.acquire(0, 1_000 + 10_000, false) / COPY_COST).isEqualTo(512);
    }

    @Test
    void idleTimeAccruesLimitedBudget() {
        assertThat(throttle.acquire(5_000 * MS, 1_000, false) / COPY_COST).isEqualTo(128);
        assertThat(throttle.acquire(5_000 * MS, 1_000, false)).isZero();
    }

    @Test
    void lateReadsSlowCompactionButItStillOutpacesWrites() {
        long budget = 0;
        for (long nowNs = 0; nowNs <= 100 * MS; nowNs += 10_000) {
            budget += throttle.acquire(nowNs, 1_000, true);
        }
        assertThat(budget / COPY_COST).isEqualTo(800);
        assertThat(throttle.acquire(100 * MS, 1_100, true) / COPY_COST).isEqualTo(200);
    }
}
