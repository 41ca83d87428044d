package io.grape.durability.compaction;

import static io.grape.vectors.StoreCompaction.COPY_COST;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.capacity.ClientPressure;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CompactionThrottleTest {
    private static final long MS = 1_000_000;

    private final ClientPressure pressure = new ClientPressure();
    private final CompactionThrottle throttle = new CompactionThrottle(pressure, 1_000);

    @BeforeEach
    void useInitialBurst() {
        throttle.acquire(0, 1_000);
    }

    @Test
    void frequentPollingDoesNotIncreaseRate() {
        long budget = 0;
        for (long nowNs = 0; nowNs <= 100 * MS; nowNs += 10_000) {
            budget += throttle.acquire(nowNs, 1_000);
        }
        assertThat(budget / COPY_COST).isEqualTo(3_200);
    }

    @Test
    void budgetGrowsAtTwiceWriteRate() {
        long budget = 0;
        for (int written = 1; written <= 1_600; written++) {
            budget += throttle.acquire(0, 1_000 + written);
        }
        assertThat(budget / COPY_COST).isEqualTo(3_200);
    }

    @Test
    void fullWriteBatchEarnsDoubleBudget() {
        assertThat(throttle.acquire(0, 1_000 + 256) / COPY_COST).isEqualTo(512);
    }

    @Test
    void budgetIsCappedAfterBulkWrite() {
        assertThat(throttle.acquire(0, 1_000 + 10_000) / COPY_COST).isEqualTo(512);
    }

    @Test
    void idleTimeAccruesLimitedBudget() {
        assertThat(throttle.acquire(5_000 * MS, 1_000) / COPY_COST).isEqualTo(128);
        assertThat(throttle.acquire(5_000 * MS, 1_000)).isZero();
    }

    @Test
    void lateReadsSlowCompactionButItStillOutpacesWrites() {
        pressure.recordLateReads(1, 0);
        long budget = 0;
        for (long nowNs = 0; nowNs <= 100 * MS; nowNs += 10_000) {
            budget += throttle.acquire(nowNs, 1_000);
        }
        assertThat(budget / COPY_COST).isEqualTo(800);
        assertThat(throttle.acquire(100 * MS, 1_100) / COPY_COST).isEqualTo(200);
    }
}
