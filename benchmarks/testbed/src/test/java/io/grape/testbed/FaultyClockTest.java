package io.grape.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class FaultyClockTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    @TempDir
    private Path directory;

    private final AtomicLong realTimeNs = new AtomicLong(5 * SECOND_NS);

    @Test
    void staysMonotonicAcrossRateChanges() throws IOException {
        NodeFaults faults = NodeFaults.open(directory);
        FaultyClock clock = new FaultyClock(faults, realTimeNs::get);
        assertThat(clock.nanoTime()).isEqualTo(5 * SECOND_NS);

        realTimeNs.addAndGet(SECOND_NS);
        assertThat(clock.nanoTime()).isEqualTo(6 * SECOND_NS);

        faults.clockRatePerMille(100);
        assertThat(clock.nanoTime()).isEqualTo(6 * SECOND_NS);
        realTimeNs.addAndGet(SECOND_NS);
        assertThat(clock.nanoTime()).isEqualTo(6 * SECOND_NS + SECOND_NS / 10);

        faults.heal();
        long healedNs = clock.nanoTime();
        realTimeNs.addAndGet(SECOND_NS);
        assertThat(clock.nanoTime()).isEqualTo(healedNs + SECOND_NS);
    }

    @Test
    void jumpAppliesOnceAndSurvivesHealing() throws IOException {
        NodeFaults faults = NodeFaults.open(directory);
        FaultyClock clock = new FaultyClock(faults, realTimeNs::get);

        faults.advanceClockMs(2_000);
        faults.advanceClockMs(1_000);
        assertThat(clock.nanoTime()).isEqualTo(8 * SECOND_NS);
        faults.heal();
        assertThat(clock.nanoTime()).isEqualTo(8 * SECOND_NS);

        assertThat(new FaultyClock(faults, realTimeNs::get).nanoTime()).isEqualTo(5 * SECOND_NS);
    }
}
