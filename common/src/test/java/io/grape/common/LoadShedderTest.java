package io.grape.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates one server with random arrivals, in steps of a millisecond. */
class LoadShedderTest {
    private static final long MS = 1_000_000;

    private final LoadShedder shedder = new LoadShedder(1_000 * MS);
    private final Queue<Long> arrivalsMs = new ArrayDeque<>();
    private final List<Long> waitsMs = new ArrayList<>();
    private final Random random = new Random(62);
    private long nowMs = -1_000;
    private long busyUntilMs = nowMs;
    private int shed;

    @ParameterizedTest
    @CsvSource({"4, 2, 100", "4, 1.2, 150", "20, 2, 400", "20, 10, 100", "200, 2, 4000"})
    void sustainedOverloadIsShedAtFullThroughput(int serviceMs, double load, int boundMs) {
        run(30_000, serviceMs, openLoop(load / serviceMs));
        waitsMs.clear();
        run(60_000, serviceMs, openLoop(load / serviceMs));
        Collections.sort(waitsMs);
        assertThat(waitsMs.get(waitsMs.size() * 4 / 5)).isLessThanOrEqualTo(boundMs);
        assertThat(waitsMs.getLast()).as("while the overload is tested again").isLessThanOrEqualTo(65L * serviceMs);
        assertThat(waitsMs.size()).isGreaterThan(59_000 / serviceMs);
    }

    @Test
    void constantNumberOfCallersDoesNotKeepAnOverloadGoing() {
        run(10_000, 5, () -> 1);
        run(40_000, 5, () -> 64 - arrivalsMs.size());
        assertThat(shed).isPositive();
        shed = 0;
        run(10_000, 5, () -> 64 - arrivalsMs.size());
        assertThat(shed).isZero();
    }

    @Test
    void burstIsNotOverload() {
        run(1_000, 5, () -> 1);
        assertDrainsWithoutShedding();
    }

    @Test
    void pauseOrSlowRequestIsNotOverload() {
        run(1, 10_000, () -> 1);
        assertDrainsWithoutShedding();
    }

    @Test
    void serverThatIsWarmingUpIsNotOverloaded() {
        for (int serviceMs = 100; serviceMs > 5; serviceMs = serviceMs * 2 / 3) {
            run(600, serviceMs, openLoop(0.1));
        }
        assertDrainsWithoutShedding();
    }

    @ParameterizedTest
    @CsvSource({"8, 5000", "64, 500", "64, 20", "500, 1"})
    void constantNumberOfCallersIsNotOverloadDespitePauses(int callers, int serviceMs) {
        for (int pause = 0; pause < 10; pause++) {
            run(20_000, serviceMs, () -> callers - arrivalsMs.size());
            busyUntilMs += 2_000;
        }
        assertThat(shed).isZero();
    }

    @Test
    void longSlowQueueIsOverloadEvenIfAnEarlierLimitStopsItsGrowth() {
        run(5_000, 50, () -> 128 - arrivalsMs.size());
        assertThat(shed).isPositive();
    }

    private void assertDrainsWithoutShedding() {
        run(30_000, 5, openLoop(0.1));
        assertThat(Collections.max(waitsMs)).isGreaterThan(1_500);
        assertThat(shed).isZero();
        assertThat(arrivalsMs).hasSizeLessThan(LoadShedder.SHORT_QUEUE);
    }

    private IntSupplier openLoop(double perMs) {
        return () -> random.nextDouble() < perMs ? 1 : 0;
    }

    private void run(int durationMs, int serviceMs, IntSupplier arrivals) {
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs++) {
            for (int i = arrivals.getAsInt(); i > 0; i--) {
                arrivalsMs.add(nowMs);
            }
            while (nowMs >= busyUntilMs && !arrivalsMs.isEmpty()) {
                long waitMs = nowMs - arrivalsMs.remove();
                if (shedder.admit(waitMs * MS, arrivalsMs.size(), nowMs * MS)) {
                    waitsMs.add(waitMs);
                    busyUntilMs = nowMs + serviceMs;
                } else {
                    shed++;
                }
            }
        }
    }
}
