package io.grape.benchmarks.process;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgramTest {
    @Test
    void oneThatFailsIsReportedWithWhatItPrinted() {
        assertThatIOException()
                .isThrownBy(() -> Program.run("sh", "-c", "echo $((6 * 7)) >&2; false"))
                .withMessageEndingWith("failed: 42");
    }

    @Test
    void oneThatKeepsItsOutputOpenIsNotWaitedFor() {
        assertThatIOException()
                .isThrownBy(() -> Program.run(Duration.ofMillis(1), "sleep", "60"))
                .withMessageContaining("timed out");
    }
}
