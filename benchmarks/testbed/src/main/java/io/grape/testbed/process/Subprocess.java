package io.grape.testbed.process;

import io.grape.cli.demo.cluster.ShutdownHook;
import io.grape.platform.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** An external process that writes its output to a file. It is stopped on {@link #close} or when this JVM shuts down. */
public final class Subprocess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final String name;
    private final Process process;
    private final Path log;
    private final @Nullable ShutdownHook hook;

    private Subprocess(String name, Process process, Path log) {
        this.name = name;
        this.process = process;
        this.log = log;
        this.hook = stopAtExit(process);
    }

    /** Returns null during shutdown, when other hooks run commands to clean up. */
    private static @Nullable ShutdownHook stopAtExit(Process process) {
        try {
            return ShutdownHook.add("stop-subprocess", process::destroyForcibly);
        } catch (IllegalStateException _) {
            return null;
        }
    }

    /** Starts a command whose standard output and error go to {@code log}. */
    public static Subprocess start(List<String> command, Path log) throws IOException {
        Files.createDirectories(log.toAbsolutePath().getParent());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new Subprocess(String.join(" ", command).replaceAll(" -cp \\S+", ""), process, log);
    }

    /** Starts a JVM with this JVM's flags and class path, and the given additional options. */
    public static Subprocess startJava(Class<?> main, List<String> options, Path log, List<?> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of(main.getName(), options));
        arguments.forEach(argument -> command.add(argument.toString()));
        return start(command, log);
    }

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
        Path log = Files.createTempFile("grape-program", ".log");
        try (Subprocess process = start(List.of(command), log)) {
            return process.awaitExit(timeout);
        } finally {
            Files.delete(log);
        }
    }

    /** Returns the process id. */
    public long pid() {
        return process.pid();
    }

    /** Waits until a server has printed a text. Otherwise stops it and throws an exception that includes its output. */
    public Subprocess awaitOutput(String text) throws IOException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!output().contains(text)) {
            if (exitsWithin(Duration.ofMillis(20)) || System.nanoTime() - deadlineNs > 0) {
                close();
                throw new IOException(name + " did not start: " + output().strip());
            }
        }
        return this;
    }

    /**
     * Waits for the process to exit and returns its output.
     *
     * @throws IOException on timeout or a non-zero exit code; the message includes the output
     */
    public String awaitExit(Duration timeout) throws IOException {
        boolean exited = exitsWithin(timeout);
        if (!exited || process.exitValue() != 0) {
            throw new IOException(name + (exited ? " failed: " : " timed out: ") + output().strip());
        }
        return output();
    }

    private String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    private boolean exitsWithin(Duration timeout) {
        try {
            return process.waitFor(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Sends SIGTERM, followed by SIGKILL after 20 seconds. */
    @Override
    public void close() {
        process.destroy();
        if (!exitsWithin(STOP_TIMEOUT)) {
            process.destroyForcibly();
        }
        CloseHelper.close(hook);
    }

    /** Returns a program in a directory or, if that is null, on the PATH. Returns null if the PATH lacks it. */
    public static @Nullable Path find(String name, @Nullable Path directory) {
        if (directory != null) {
            return directory.resolve(name);
        }
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(entry -> Path.of(entry, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
    }
}
