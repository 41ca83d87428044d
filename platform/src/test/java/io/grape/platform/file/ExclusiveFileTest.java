package io.grape.platform.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExclusiveFileTest {
    private static final int REFUSED = 7;

    @TempDir
    private Path directory;

    /** Tries to acquire the lock from another process. */
    static final class Stranger {
        private Stranger() {}

        public static void main(String[] arguments) throws IOException {
            System.exit(ExclusiveFile.tryTake(Path.of(arguments[0]), "lock") == null ? REFUSED : 0);
        }
    }

    private int stranger() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        return new ProcessBuilder(List.of(java, "-cp", classes, Stranger.class.getName(), directory.toString()))
                .inheritIO()
                .start()
                .waitFor();
    }

    @Test
    void aSecondAttemptOfTheOwnersProcessDoesNotGiveItAway() throws Exception {
        try (ExclusiveFile file = ExclusiveFile.tryTake(directory, "lock")) {
            assertThat(file).isNotNull();
            assertThat(ExclusiveFile.tryTake(directory, "lock")).isNull();
            assertThat(stranger()).isEqualTo(REFUSED);
            // The other process acquired and released the guard, which must not affect the lock.
            assertThat(ExclusiveFile.tryTake(directory, "lock")).isNull();
            assertThat(stranger()).isEqualTo(REFUSED);
        }
        assertThat(stranger()).isZero();
        ExclusiveFile.tryTake(directory, "lock").close();
    }
}
