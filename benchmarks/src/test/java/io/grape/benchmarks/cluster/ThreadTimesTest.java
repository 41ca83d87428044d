package io.grape.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.cluster.ThreadTimes.Task;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ThreadTimesTest {
    @Test
    void threadsOfSeveralNodesAreOneByWhatTheyDo() {
        assertThat(ThreadTimes.kind("grape-1-apply")).isEqualTo("apply");
        assertThat(ThreadTimes.kind("grape-12-index")).isEqualTo("index");
        assertThat(ThreadTimes.kind("grape-1-index-2")).isEqualTo("index");
        assertThat(ThreadTimes.kind("C2 CompilerThre")).isEqualTo("compiler");
        assertThat(ThreadTimes.kind("GC Thread#0")).isEqualTo("GC Thread");
    }

    @Test
    void whatAThreadHadUsedBeforeIsNotCountedWhenItEnds() {
        ThreadTimes before = new ThreadTimes(Map.of(new Task(1, "apply"), 1.0, new Task(2, "warm-up"), 8.0), 9);
        ThreadTimes after = new ThreadTimes(Map.of(new Task(1, "apply"), 1.5, new Task(3, "index"), 0.25), 9.875);
        ThreadTimes used = after.since(before);
        assertThat(used.total()).isEqualTo(0.875);
        assertThat(used.microsPer(1_000)).isEqualTo("apply 500.0, index 250.0, ended 125.0");
    }

    @Test
    void theThreadsOfThisProcessHaveUsedTime() throws Exception {
        long busyUntilNs = System.nanoTime() + 30_000_000;
        long spins = 0;
        while (System.nanoTime() < busyUntilNs) {
            spins++;
        }
        assertThat(spins).isPositive();
        assertThat(ThreadTimes.of(ProcessHandle.current().pid()).total()).isPositive();
    }

    @Test
    void whatAThreadUsedIsCountedAlsoOnceItHasEnded() throws Exception {
        long itself = ProcessHandle.current().pid();
        ThreadTimes before = ThreadTimes.of(itself);
        Thread thread = new Thread(() -> {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            while (threads.getCurrentThreadCpuTime() < 300_000_000) {
                Thread.onSpinWait();
            }
        });
        thread.start();
        thread.join();
        assertThat(ThreadTimes.of(itself).since(before).total()).isGreaterThan(0.25);
    }
}
