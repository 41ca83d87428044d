package io.grape.benchmarks.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs short-lived external commands and captures their output. */
public final class Program {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Program() {}

    /**
     * Runs a command to completion and returns its output.
     *
     * @throws IOException if the command fails or takes more than a minute; the message includes its output
     */
    public static String run(String... command) throws IOException {
        return run(PATIENCE, command);
    }

    static String run(Duration patience, String... command) throws IOException {
        // Redirect to a file, because reading a pipe to EOF could block beyond the timeout.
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
                        String.join(" ", command) + (hasEnded ? " failed: " : " timed out: ") + printed.strip());
            }
            return printed;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + command[0], interrupted);
        } finally {
            Files.delete(output);
        }
    }
}
