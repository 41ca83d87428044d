package io.grape.platform.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockFileTest {
    private static final int EXIT_LOCK_HELD = 7;

    @TempDir
    private Path directory;

    /** Tries to acquire the lock from another process. */
    static final class CompetingProcess {
        private CompetingProcess() {}

        public static void main(String[] arguments) throws IOException {
            System.exit(LockFile.tryAcquire(Path.of(arguments[0]), "lock") == null ? EXIT_LOCK_HELD : 0);
        }
    }

    private int runCompetingProcess() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        return new ProcessBuilder(
                        List.of(java, "-cp", classPath, CompetingProcess.class.getName(), directory.toString()))
                .inheritIO()
                .start()
                .waitFor();
    }

    @Test
    void failedAttemptInOwningProcessDoesNotReleaseLock() throws Exception {
        try (LockFile file = LockFile.tryAcquire(directory, "lock")) {
            assertThat(file).isNotNull();
            assertThat(LockFile.tryAcquire(directory, "lock")).isNull();
            assertThat(runCompetingProcess()).isEqualTo(EXIT_LOCK_HELD);
            // The other process acquired and released the guard, which must not affect the lock.
            assertThat(LockFile.tryAcquire(directory, "lock")).isNull();
            assertThat(runCompetingProcess()).isEqualTo(EXIT_LOCK_HELD);
        }
        assertThat(runCompetingProcess()).isZero();
        LockFile.tryAcquire(directory, "lock").close();
    }
}
