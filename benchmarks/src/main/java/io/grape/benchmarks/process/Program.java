package io.grape.benchmarks.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Programs of the system that end soon and say little. */
public final class Program {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Program() {}

    /**
     * Runs one to its end, and returns what it printed.
     *
     * @throws IOException with that, if it fails
     */
    public static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (!process.waitFor(PATIENCE) || process.exitValue() != 0) {
                throw new IOException(String.join(" ", command) + " failed: " + printed.strip());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + command[0] + " runs", interrupted);
        }
        return printed;
    }
}
