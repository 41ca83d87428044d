package io.grape.benchmarks.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Programs of the system that end soon and say little. */
public final class Program {
    private Program() {}

    /**
     * Runs one to its end, and returns what it printed.
     *
     * @throws IOException with that, if it fails
     */
    public static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + printed.strip());
        }
        return printed;
    }
}
