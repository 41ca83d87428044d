package io.grape.benchmarks.process;

import java.io.IOException;
import java.nio.file.Path;

/** Diagnostic commands to another JVM, by the {@code jcmd} of this one. */
public final class Jcmd {
    private Jcmd() {}

    /**
     * Runs them one after the other, and returns what they printed. Each call starts a JVM.
     *
     * @throws IOException if it fails
     */
    public static String run(long pid, String... commands) throws IOException {
        return Program.run(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                Long.toString(pid),
                String.join("\n", commands));
    }
}
