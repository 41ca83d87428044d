package io.grape.benchmarks.process;

import java.io.IOException;
import java.nio.file.Path;

/** Diagnostic commands to another JVM, by the {@code jcmd} of this one. */
public final class Jcmd {
    private Jcmd() {}

    /**
     * Runs one, and returns what it printed.
     *
     * @throws IOException if it fails
     */
    public static String run(long pid, String command) throws IOException {
        return Program.run(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid), command);
    }
}
