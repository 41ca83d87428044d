package io.grape.testbed.process;

import io.grape.cli.demo.cluster.ShutdownHook;
import io.grape.platform.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A child JVM that inherits this JVM's flags and class path and writes its output to a file. It is terminated on
 * {@link #close} or when this JVM shuts down.
 */
public final class ChildJvm implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Process process;
    private final Path log;
    private final ShutdownHook hook;

    private ChildJvm(Process process, Path log) {
        this.process = process;
        this.log = log;
        this.hook = ShutdownHook.add("stop-child", process::destroyForcibly);
    }

    /**
     * Starts a child JVM.
     *
     * @param main main class
     * @param options JVM options, appended to the inherited flags
     * @param log file that receives stdout and stderr
     * @throws IOException if the process cannot be started
     */
    public static ChildJvm start(Class<?> main, List<String> options, Path log, List<String> arguments)
            throws IOException {
        return start(main.getName(), System.getProperty("java.class.path"), options, log, arguments);
    }

    /** Starts a child JVM with the given class path. */
    public static ChildJvm start(String main, String classPath, List<String> options, Path log, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of(main, classPath, options));
        command.addAll(arguments);
        Files.createDirectories(log.toAbsolutePath().getParent());
        return new ChildJvm(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start(),
                log);
    }

    /** Returns the process id. */
    public long pid() {
        return process.pid();
    }

    /** Returns whether the process is alive. */
    public boolean isRunning() {
        return process.isAlive();
    }

    /** Returns the output written so far. */
    public List<String> outputLines() throws IOException {
        return Files.readAllLines(log);
    }

    /**
     * Waits for the process to exit.
     *
     * @throws IOException on timeout or a non-zero exit code; the message includes the last lines of output
     */
    public void awaitExit(Duration timeout) throws IOException {
        try {
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS) && process.exitValue() == 0) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        List<String> lines = outputLines();
        throw new IOException((isRunning() ? "still running after " + timeout : "exit code " + process.exitValue())
                + "; " + log + " ends with:\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size())));
    }

    /** Terminates the process with SIGTERM, followed by SIGKILL after 10 seconds. */
    @Override
    public void close() {
        terminate(process, STOP_TIMEOUT);
        hook.close();
    }

    /** Terminates a process with SIGTERM, followed by SIGKILL if it does not exit within the timeout. */
    public static void terminate(Process process, Duration timeout) {
        process.destroy();
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
