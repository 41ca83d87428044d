package io.grape.benchmarks.vectors.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs a program to its end. */
public final class Processes {
    private Processes() {}

    /**
     * Runs it with this process's output.
     *
     * @throws IOException if it fails
     */
    public static void run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).inheritIO().start();
        try {
            int code = process.waitFor();
            if (code != 0) {
                throw new IOException(command.getFirst() + " ended with " + code);
            }
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + command.getFirst() + " ran", e);
        }
    }

    /**
     * Has Maven fetch the libraries of a program that is no module of the build, unless their directory is there.
     *
     * @param home    of this repository
     * @param sources of the program, with its POM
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
