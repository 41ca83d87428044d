package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AwaitedTaskTest {

    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void whoWaitsForWorkThatNobodyHasBegunDoesIt() {
        AwaitedTask<Integer> task = new AwaitedTask<>(runs::incrementAndGet);

        assertThat(task.join()).isOne();
        task.run();

        assertThat(task.join()).isOne();
        assertThat(task.withdraw()).isFalse();
        assertThat(runs).hasValue(1);
    }

    @Test
    void workThatIsWithdrawnIsNeverDone() {
        AwaitedTask<Integer> task = new AwaitedTask<>(runs::incrementAndGet);

        assertThat(task.withdraw()).isTrue();
        task.run();

        assertThat(runs).hasValue(0);
    }

    @Test
    void whatTheWorkThrowsComesToWhoeverWaits() {
        AwaitedTask<Integer> task = new AwaitedTask<>(() -> {
            throw new IllegalStateException("disk full");
        });
        task.run();

        assertThatThrownBy(task::join).isInstanceOf(CompletionException.class).hasRootCauseMessage("disk full");
    }
}
