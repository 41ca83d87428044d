package io.grape.benchmarks.vectors.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs external programs to completion. */
public final class Processes {
    private Processes() {}

    /**
     * Runs a command with inherited standard streams and waits for it to exit.
     *
     * @throws IOException if the command fails
     */
    public static void run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).inheritIO().start();
        try {
            int exitCode = process.waitFor();
            if (exitCode != 0) {
                throw new IOException(command.getFirst() + " exited with code " + exitCode);
            }
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + command.getFirst(), e);
        }
    }

    /**
     * Downloads the dependencies of a standalone program with Maven, unless the target directory already exists.
     *
     * @param home repository root
     * @param sources source directory containing the program's POM
     * @throws IOException if Maven fails
     */
    public static void fetchLibraries(Path home, Path sources, Path libraries) throws IOException {
        if (!Files.isDirectory(libraries)) {
            run(List.of(
                    home.resolve("mvnw").toString(),
                    "-q",
                    "-B",
                    "-ntp",
                    "-f",
                    sources.resolve("pom.xml").toString(),
                    "dependency:copy-dependencies",
                    "-DoutputDirectory=" + libraries.toAbsolutePath()));
        }
    }
}
