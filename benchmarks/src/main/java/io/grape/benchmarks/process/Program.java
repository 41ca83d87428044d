package io.grape.benchmarks.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Programs of the system that end soon and say little. */
public final class Program {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Program() {}

    /**
     * Runs one to its end, and returns what it printed.
     *
     * @throws IOException with that, if it fails or takes more than a minute
     */
    public static String run(String... command) throws IOException {
        return run(PATIENCE, command);
    }

    static String run(Duration patience, String... command) throws IOException {
        // Not a pipe: to read one to its end would wait for as long as the program likes.
        Path output = Files.createTempFile("grape-program", ".log");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            boolean hasEnded = process.waitFor(patience);
            process.destroyForcibly();
            String printed = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
            if (!hasEnded || process.exitValue() != 0) {
                throw new IOException(
                        String.join(" ", command) + (hasEnded ? " failed: " : " did not end: ") + printed.strip());
            }
            return printed;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + command[0] + " runs", interrupted);
        } finally {
            Files.delete(output);
        }
    }
}
