package io.grape.vectors.priority;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Asks the kernel by another way than {@link TimeSlice} does. */
class TimeSliceTest {
    private static final Path SCHEDULING = Path.of("/proc/thread-self/sched");

    @BeforeEach
    void theKernelHasSlicesAndShowsThem() throws IOException {
        assumeTrue(Files.isReadable(SCHEDULING) && Files.readString(SCHEDULING).contains("se.slice"));
        String[] release = System.getProperty("os.version").split("\\D+", -1);
        assumeTrue(Integer.parseInt(release[0]) * 100 + Integer.parseInt(release[1]) >= 612);
    }

    @Test
    void aThreadGetsAShorterSliceAndKeepsItsNiceValue() throws Exception {
        long usualNs = sliceNs();
        int stepsBefore = ThreadPriority.stepsOf(ThreadPriority.CALLER);

        long shortNs = on(Thread::new, () -> {
            ThreadPriority.add(3);
            assertThat(TimeSlice.shorten()).isTrue();
            assertThat(ThreadPriority.stepsOf(ThreadPriority.CALLER)).isEqualTo(stepsBefore + 3);
            return sliceNs();
        });

        assertThat(shortNs).isEqualTo(TimeSlice.SHORT_NS).isLessThan(usualNs);
        assertThat(sliceNs()).isEqualTo(usualNs);
    }

    @Test
    void anOrdinaryThreadDoesNotInheritIt() throws Exception {
        long usualNs = sliceNs();

        long ordinaryNs = on(Thread::new, () -> {
            TimeSlice.shorten();
            assertThat(on(Thread::new, TimeSliceTest::sliceNs)).isEqualTo(TimeSlice.SHORT_NS);
            return on(ThreadPriority.ordinary("ordinary"), TimeSliceTest::sliceNs);
        });

        assertThat(ordinaryNs).isEqualTo(usualNs);
    }

    private static long on(ThreadFactory threads, Callable<Long> work) throws Exception {
        try (ExecutorService executor = Executors.newSingleThreadExecutor(threads)) {
            return executor.submit(work).get();
        }
    }

    private static long sliceNs() throws IOException {
        return Files.readAllLines(SCHEDULING).stream()
                .filter(line -> line.startsWith("se.slice"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }
}
