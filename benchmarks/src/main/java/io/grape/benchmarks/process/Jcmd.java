package io.grape.benchmarks.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** Diagnostic commands to another JVM, by the {@code jcmd} of this one. */
public final class Jcmd {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Jcmd() {}

    /**
     * Runs one, and returns what it printed.
     *
     * @throws IOException if it fails
     */
    public static String run(long pid, String command) throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid), command)
                .redirectErrorStream(true)
                .start();
        String printed = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (!jcmd.waitFor(PATIENCE) || jcmd.exitValue() != 0) {
                throw new IOException("jcmd " + pid + " " + command + " failed: " + printed);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while jcmd runs", interrupted);
        }
        return printed;
    }
}
