package io.grape.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class BackgroundTaskTest {
    @Test
    void runsUntilClosed() {
        AtomicInteger iterations = new AtomicInteger();
        try (BackgroundTask<?> task = BackgroundTask.run("counter", stopSignal -> {
            while (!stopSignal.getAsBoolean() || iterations.get() == 0) {
                iterations.incrementAndGet();
            }
        })) {
            task.throwIfFailed();
        }
        assertThat(iterations.get()).isPositive();
    }

    @Test
    void closeRethrowsFailure() {
        BackgroundTask<?> task = BackgroundTask.run("load", stopSignal -> {
            throw new IllegalStateException("cluster unreachable");
        });
        assertThatThrownBy(task::close).hasMessage("load failed").hasRootCauseMessage("cluster unreachable");
    }
}
