package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class JoinableTaskTest {

    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void joinRunsUnstartedTaskOnce() {
        JoinableTask<Integer> task = new JoinableTask<>(runs::incrementAndGet);

        assertThat(task.join()).isOne();
        task.run();

        assertThat(task.join()).isOne();
        assertThat(task.cancel()).isFalse();
        assertThat(runs).hasValue(1);
    }

    @Test
    void cancelledTaskNeverRuns() {
        JoinableTask<Integer> task = new JoinableTask<>(runs::incrementAndGet);

        assertThat(task.cancel()).isTrue();
        task.run();

        assertThat(runs).hasValue(0);
    }

    @Test
    void joinPropagatesTaskException() {
        JoinableTask<Integer> task = new JoinableTask<>(() -> {
            throw new IllegalStateException("disk full");
        });
        task.run();

        assertThatThrownBy(task::join).isInstanceOf(CompletionException.class).hasRootCauseMessage("disk full");
    }
}
