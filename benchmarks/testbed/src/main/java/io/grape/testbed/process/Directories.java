package io.grape.testbed.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;

/** Creates and deletes the working directories of benchmarks. */
public final class Directories {
    private Directories() {}

    /** Deletes a directory and its contents, if it exists. */
    public static void deleteRecursively(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Creates an empty directory, deleting any existing one first. */
    public static Path recreate(Path directory) throws IOException {
        deleteRecursively(directory);
        return Files.createDirectories(directory);
    }

    /** Copies a directory to a path that does not exist yet. Sparse files stay sparse. */
    public static void copy(Path source, Path target) throws IOException {
        Files.createDirectories(target.toAbsolutePath().getParent());
        Subprocess.run(Duration.ofHours(1), "cp", "-a", source.toString(), target.toString());
    }
}
