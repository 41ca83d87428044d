package io.grape.testbed.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs short-lived external commands and captures their output. */
public final class Subprocess {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Subprocess() {}

    /**
     * Runs a command to completion and returns its output.
     *
     * @throws IOException if the command fails or takes more than a minute; the message includes its output
     */
    public static String run(String... command) throws IOException {
        return run(TIMEOUT, command);
    }

    /** Like {@link #run(String...)}, with another timeout. */
    public static String run(Duration timeout, String... command) throws IOException {
        // Redirect to a file, because reading a pipe to EOF could block beyond the timeout.
        Path outputFile = Files.createTempFile("grape-program", ".log");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(outputFile.toFile())
                    .start();
            boolean exited = process.waitFor(timeout);
            process.destroyForcibly();
            String text = new String(Files.readAllBytes(outputFile), StandardCharsets.UTF_8);
            if (!exited || process.exitValue() != 0) {
                throw new IOException(
                        String.join(" ", command) + (exited ? " failed: " : " timed out: ") + text.strip());
            }
            return text;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + command[0], e);
        } finally {
            Files.delete(outputFile);
        }
    }
}
