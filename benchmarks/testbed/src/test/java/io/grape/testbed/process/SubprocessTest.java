package io.grape.testbed.process;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class SubprocessTest {
    @Test
    void failureIncludesOutput() {
        assertThatIOException()
                .isThrownBy(() -> Subprocess.run("sh", "-c", "echo $((6 * 7)) >&2; false"))
                .withMessageEndingWith("failed: 42");
    }

    @Test
    void timesOutWhileOutputIsStillOpen() {
        assertThatIOException()
                .isThrownBy(() -> Subprocess.run(Duration.ofMillis(1), "sleep", "60"))
                .withMessageContaining("timed out");
    }
}
