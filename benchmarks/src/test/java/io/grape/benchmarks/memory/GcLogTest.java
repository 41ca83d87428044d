package io.grape.benchmarks.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class GcLogTest {
    private static final List<String> LINES = List.of(
            "[0.012s] Using Serial",
            "[1.250s] GC(0) Pause Young (Allocation Failure) 17M->3M(62M) 4.125ms",
            "[2.500s] GC(1) Pause Full (Metadata GC Threshold) 5M->2M(62M) 11.000ms",
            "[3.000s] GC(1) something else");

    @Test
    void parsesPauseTimeAndDuration() {
        GcLog log = GcLog.parse(LINES);

        assertThat(log.pauses()).hasSize(2);
        assertThat(log.pauses().getFirst().uptimeSeconds()).isEqualTo(1.25);
        assertThat(log.pauses().getFirst().description()).startsWith("Young");
        assertThat(log.maxPauseMs()).isEqualTo(11);
    }

    @Test
    void skipDropsEarlierPauses() {
        assertThat(GcLog.parse(LINES).skip(1).pauses()).hasSize(1);
        assertThat(GcLog.parse(LINES).skip(2).maxPauseMs()).isZero();
        assertThat(GcLog.parse(LINES).skip(5).pauses()).isEmpty();
    }
}
