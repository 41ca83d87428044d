package io.grape.vectors.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class DiskBudgetTest {
    private static final long LIMIT = 1_000;
    private static final Path LARGE = Path.of("large");
    private static final Path SMALL = Path.of("small");

    /** The second reservation is made during the free space check of the first. */
    @Test
    void reservationRejectedForDiskSpaceDoesNotBlockConcurrentReservation() {
        DiskBudget[] budget = new DiskBudget[1];
        AtomicBoolean spaceQueried = new AtomicBoolean();
        budget[0] = new DiskBudget(LIMIT, directory -> {
            if (spaceQueried.compareAndSet(false, true)) {
                budget[0].reserve(SMALL, 100);
            }
            return 500;
        });
        assertThatThrownBy(() -> budget[0].reserve(LARGE, 950))
                .isInstanceOfSatisfying(
                        VectorsException.class, ex -> assertThat(ex.reason()).isEqualTo(Reason.DISK_FULL));
        assertThat(budget[0].reservedBytes()).isEqualTo(100);
    }

    /** Models a graph that keeps retrying an oversized reservation while points are written. */
    @Test
    void reservationOverBudgetIsNeverCounted() throws InterruptedException {
        DiskBudget budget = new DiskBudget(LIMIT, directory -> Long.MAX_VALUE);
        AtomicBoolean stopped = new AtomicBoolean();
        Thread contender = Thread.ofPlatform().start(() -> {
            while (!stopped.get()) {
                assertThatThrownBy(() -> budget.reserve(LARGE, LIMIT + 1)).isInstanceOf(VectorsException.class);
            }
        });
        try {
            for (int i = 0; i < 300_000; i++) {
                assertThat(budget.fits(LIMIT)).isTrue();
                budget.reserve(SMALL, 100);
                budget.release(100);
            }
        } finally {
            stopped.set(true);
            contender.join();
        }
        assertThat(budget.reservedBytes()).isZero();
    }
}
