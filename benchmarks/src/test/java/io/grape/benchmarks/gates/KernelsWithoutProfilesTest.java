package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.process.ChildJvm;
import io.grape.vectors.VectorsWarmup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kernels are compiled after few calls, when profiles may not be ripe. One that needs them to know the class of a vector makes objects for as long as its
 * process lives, and only in some processes: here none has any.
 */
class KernelsWithoutProfilesTest {
    @Test
    void everyLoopOfTheWarmUpIsCompiledWithoutObjects(@TempDir Path directory) throws IOException {
        List<String> options = List.of("-XX:-UseTypeProfile");
        try (ChildJvm jvm =
                ChildJvm.start(WarmUp.class, options, directory.resolve("log"), List.of(directory.toString()))) {
            jvm.await(Duration.ofMinutes(5));

            assertThat(jvm.printed()).anyMatch(line -> line.endsWith("kernel=PanamaKernel not-compiled=0"));
        }
    }

    /** The other process. */
    static final class WarmUp {
        private WarmUp() {}

        public static void main(String[] arguments) {
            VectorsWarmup.begin();
            new VectorsWarmup(Path.of(arguments[0])).warmUpKernels(true, () -> false);
        }
    }
}
