package io.grape.testbed.process;

import java.io.IOException;
import java.nio.file.Path;

/** Sends diagnostic commands to another JVM using this JDK's {@code jcmd}. */
public final class Jcmd {
    private Jcmd() {}

    /**
     * Runs the commands in order and returns their output. Each call starts a new JVM.
     *
     * @throws IOException if {@code jcmd} fails
     */
    public static String run(long pid, String... commands) throws IOException {
        return Subprocess.run(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                Long.toString(pid),
                String.join("\n", commands));
    }
}
