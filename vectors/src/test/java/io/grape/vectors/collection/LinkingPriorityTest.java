package io.grape.vectors.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grape.vectors.priority.ScheduledThread;
import io.grape.vectors.priority.ThreadPriority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class LinkingPriorityTest {
    private static final int NICE_FIELD_AFTER_NAME = 16;
    private static final int LOWEST = 19;

    @Test
    void builderStepsAsideOnItsOwnThreadOnly() throws InterruptedException {
        int others = nice();
        int[] builders = new int[2];
        Thread thread = new Thread(() -> {
            IndexBuilder builder = new IndexBuilder();
            builder.hold();
            builder.onStart();
            builder.doWork();
            builders[0] = nice();
            builder.go();
            builder.doWork();
            builder.doWork();
            builders[1] = nice();
        });
        thread.start();
        thread.join();

        assertThat(builders).containsExactly(others, Math.min(LOWEST, others + LinkingPriority.STEPS));
        assertThat(nice()).isEqualTo(others);
    }

    @Test
    void whoeverLinksOnAThreadOfTheirOwnKeepsItsPriority() {
        int before = nice();
        new IndexBuilder().doWork();
        assertThat(nice()).isEqualTo(before);
    }

    @Test
    void aThreadIsToldWhetherItGoesFirst() throws InterruptedException {
        int before = nice();
        boolean[] changed = new boolean[1];
        int[] then = new int[1];
        Thread thread = new Thread(() -> {
            changed[0] = ThreadPriority.add(-1);
            then[0] = nice();
        });
        thread.start();
        thread.join();
        assertThat(then[0]).as("only some users may go first").isEqualTo(changed[0] ? before - 1 : before);
        assertThat(nice()).isEqualTo(before);
    }

    @Test
    void threadsAreGivenAPriorityByTheirNames() throws InterruptedException {
        int before = nice();
        int[] then = new int[1];
        CountDownLatch isSet = new CountDownLatch(1);
        CountDownLatch runs = new CountDownLatch(1);
        Thread thread = new Thread(
                () -> {
                    runs.countDown();
                    awaitQuietly(isSet);
                    then[0] = nice();
                },
                "steps aside by name");
        thread.start();
        runs.await();
        int changed = ThreadPriority.setOf("steps aside by ", LOWEST);
        isSet.countDown();
        thread.join();

        assertThat(changed).isEqualTo(1);
        assertThat(then[0]).isEqualTo(LOWEST);
        assertThat(nice()).isEqualTo(before);
    }

    @Test
    void theCollectorGoesBeforeThoseThatGoFirst() throws IOException {
        assumeTrue(on(Thread::new, () -> ThreadPriority.add(-2)), "nobody may go first here");
        try {
            ThreadPriority.setOfJvm(-1);

            assertThat(niceOf("VM Thread")).isEqualTo(nice() - 2);
            assertThat(niceOf("C1 CompilerThre")).isEqualTo(nice() - 1);
        } finally {
            ThreadPriority.setOfJvm(0);
        }
    }

    private static int niceOf(String name) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            // The JVM's own are the oldest, and do not end.
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).strip().equals(name)) {
                    return nice(thread);
                }
            }
        }
        throw new AssertionError("no thread is called " + name);
    }

    @Test
    void anOrdinaryThreadDoesNotInheritThePriorityOfOneThatGoesFirst() {
        int[] values = on(Thread::new, () -> {
            ThreadPriority.add(-3);
            return new int[] {on(Thread::new, () -> nice()), on(ThreadPriority.ordinary("ordinary"), () -> nice())};
        });

        assumeTrue(values[0] < nice(), "nobody may go first here");
        assertThat(values[1]).isEqualTo(nice());
    }

    @Test
    void aThreadIsFoundByItsNameWatchedAndGivenAPriority() {
        assumeTrue(Files.exists(Path.of("/proc/thread-self/schedstat")), "this kernel does not count");
        int then = on(task -> new Thread(task, "is watched"), () -> {
            try (ScheduledThread thread = ScheduledThread.named("is watched").orElseThrow()) {
                long ranNs = thread.times().ranNs();
                assertThat(thread.nice(2)).isTrue();
                LockSupport.parkNanos(1_000_000); // it is counted when the thread leaves its processor
                assertThat(thread.times().ranNs()).isGreaterThan(ranNs);
                return nice();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(then).isEqualTo(Math.min(LOWEST, nice() + 2));
    }

    private static <T> T on(ThreadFactory threads, Supplier<T> work) {
        return CompletableFuture.supplyAsync(
                        work, task -> threads.newThread(task).start())
                .join();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** See proc_pid_stat(5); the name may hold spaces, so fields are counted from behind it. */
    private static int nice() {
        return nice(Path.of("/proc/thread-self"));
    }

    private static int nice(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Integer.parseInt(fields[NICE_FIELD_AFTER_NAME]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
