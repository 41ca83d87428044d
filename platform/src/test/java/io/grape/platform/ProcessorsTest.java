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

/** Verifies {@link Processors} against the affinity reported by {@code /proc}. */
class ProcessorsTest {
    private static final Path STATUS = Path.of("/proc/thread-self/status");

    private String all;
    private List<Integer> allowed;
    private int last;

    @BeforeEach
    void thereIsAChoice() throws IOException {
        assumeTrue(Files.isReadable(STATUS) && Runtime.getRuntime().availableProcessors() > 1);
        all = ofCaller();
        allowed = Processors.allowed();
        last = allowed.getLast();
    }

    @Test
    void aBoundThreadHasOneProcessorAndStillKnowsThoseOfItsProcess() throws Exception {
        String bound = on(Thread::new, () -> {
            assertThat(Processors.bind(last)).isTrue();
            assertThat(Processors.allowed()).isEqualTo(allowed).hasSizeGreaterThan(1);
            return ofCaller();
        });

        assertThat(bound).isEqualTo(Integer.toString(last));
        assertThat(ofCaller()).isEqualTo(all);
    }

    @Test
    void aProcessorThatTheProcessLacksIsRefused() throws Exception {
        String after = on(Thread::new, () -> {
            assertThat(Processors.bind(last + 1)).isFalse();
            assertThat(Processors.bind(-1)).isFalse();
            return ofCaller();
        });

        assertThat(after).isEqualTo(all);
    }

    @Test
    void anOrdinaryThreadDoesNotInheritTheBinding() throws Exception {
        String ordinary = on(Thread::new, () -> {
            assertThat(Processors.bind(last)).isTrue();
            assertThat(on(Thread::new, ProcessorsTest::ofCaller)).isEqualTo(Integer.toString(last));
            return on(Processors.unboundThreads("unbound"), ProcessorsTest::ofCaller);
        });

        assertThat(ordinary).isEqualTo(all);
    }

    private static String on(ThreadFactory threads, Callable<String> work) throws Exception {
        try (ExecutorService executor = Executors.newSingleThreadExecutor(threads)) {
            return executor.submit(work).get();
        }
    }

    private static String ofCaller() throws IOException {
        return Files.readAllLines(STATUS).stream()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElseThrow();
    }
}
