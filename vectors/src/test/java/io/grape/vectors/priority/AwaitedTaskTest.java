package io.grape.vectors.priority;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AwaitedTaskTest {
    private static final int ASIDE = 5;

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
            throw new IllegalStateException("no room");
        });
        task.run();

        assertThatThrownBy(task::join).isInstanceOf(CompletionException.class).hasRootCauseMessage("no room");
    }

    @Test
    void theWorkHasThePriorityOfWhoWaitsUntilItIsDone() {
        Thread waiter = Thread.currentThread();
        CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Integer> afterwards = new CompletableFuture<>();
        AwaitedTask<Integer> task = new AwaitedTask<>(() -> {
            begun.complete(true);
            while (!isInJoin(waiter)) {
                Thread.yield();
            }
            return ThreadPriority.stepsOf(ThreadPriority.CALLER);
        });
        Thread.ofPlatform().daemon().start(() -> {
            boolean isAllowed = ThreadPriority.add(ASIDE + 1) && ThreadPriority.set(ThreadPriority.CALLER, ASIDE);
            mayReturn.complete(isAllowed);
            if (isAllowed) {
                task.run();
                afterwards.complete(ThreadPriority.stepsOf(ThreadPriority.CALLER));
            }
        });
        assumeTrue(mayReturn.join(), "this system lets no thread go back to a higher priority");
        begun.join();

        assertThat(task.join()).isEqualTo(ThreadPriority.stepsOf(ThreadPriority.CALLER));
        assertThat(afterwards.join()).isEqualTo(ASIDE);
    }

    private static boolean isInJoin(Thread thread) {
        StackTraceElement[] frames = thread.getStackTrace();
        for (int i = 1; i < frames.length; i++) {
            if (frames[i].getClassName().equals(AwaitedTask.class.getName())
                    && frames[i - 1].getClassName().equals(CompletableFuture.class.getName())) {
                return true;
            }
        }
        return false;
    }
}
