package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verifies {@link CpuAffinity} against the affinity reported by {@code /proc}. */
class CpuAffinityTest {
    private static final Path STATUS = Path.of("/proc/thread-self/status");

    private String initialAffinity;
    private List<Integer> allowed;
    private int lastCpu;

    @BeforeEach
    void assumeMultipleCpus() throws IOException {
        assumeTrue(Files.isReadable(STATUS) && Runtime.getRuntime().availableProcessors() > 1);
        initialAffinity = currentThreadAffinity();
        allowed = CpuAffinity.allowedCpus();
        lastCpu = allowed.getLast();
    }

    @Test
    void bindRestrictsOnlyCallingThread() throws Exception {
        String bound = callOn(Thread::new, () -> {
            assertThat(CpuAffinity.bind(lastCpu)).isTrue();
            assertThat(CpuAffinity.allowedCpus()).isEqualTo(allowed).hasSizeGreaterThan(1);
            return currentThreadAffinity();
        });

        assertThat(bound).isEqualTo(Integer.toString(lastCpu));
        assertThat(currentThreadAffinity()).isEqualTo(initialAffinity);
    }

    @Test
    void rejectsCpuOutsideProcessMask() throws Exception {
        String after = callOn(Thread::new, () -> {
            assertThat(CpuAffinity.bind(lastCpu + 1)).isFalse();
            assertThat(CpuAffinity.bind(-1)).isFalse();
            return currentThreadAffinity();
        });

        assertThat(after).isEqualTo(initialAffinity);
    }

    @Test
    void unboundThreadDoesNotInheritAffinity() throws Exception {
        String unbound = callOn(Thread::new, () -> {
            assertThat(CpuAffinity.bind(lastCpu)).isTrue();
            assertThat(callOn(Thread::new, CpuAffinityTest::currentThreadAffinity))
                    .isEqualTo(Integer.toString(lastCpu));
            return callOn(CpuAffinity.unboundThreads("unbound"), CpuAffinityTest::currentThreadAffinity);
        });

        assertThat(unbound).isEqualTo(initialAffinity);
    }

    private static String callOn(ThreadFactory factory, Callable<String> task) throws Exception {
        try (ExecutorService executor = Executors.newSingleThreadExecutor(factory)) {
            return executor.submit(task).get();
        }
    }

    private static String currentThreadAffinity() throws IOException {
        return Files.readAllLines(STATUS).stream()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElseThrow();
    }
}
