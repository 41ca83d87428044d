package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.JavaCommand;
import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Runs shell commands, and nodes as child processes, which are killed on close. */
final class Shell implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private final Map<Integer, Process> nodes = new HashMap<>();

    /** Creates a shell that writes the nodes' logs to a directory. */
    Shell(Path directory) {
        this.directory = directory;
    }

    /** Returns the words that stand for {@code grape} in a script. */
    static String grape(String... jvmOptions) {
        List<String> options = new ArrayList<>(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        options.addAll(List.of(jvmOptions));
        return JavaCommand.of(GrapeCli.class.getName(), options).stream().collect(Collectors.joining("' '", "'", "'"));
    }

    /** Runs a script, which must succeed, and returns its output. */
    static String run(String script) {
        try {
            Process process = new ProcessBuilder("sh", "-c", script)
                    .redirectErrorStream(true)
                    .start();
            String output = process.inputReader().readAllAsString();
            assertThat(process.onExit().join().exitValue()).as("%s", output).isZero();
            return output;
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Starts a script that replaces itself with {@code grape serve}. */
    void start(int node, String script, Map<String, String> environment) throws IOException {
        var builder = new ProcessBuilder(
                "sh",
                "-c",
                script.replace(
                        " serve",
                        " serve --parent-pid " + ProcessHandle.current().pid()));
        builder.environment().put("GRAPE_WARM_UP_MAX_S", "0");
        builder.environment().putAll(environment);
        // The nodes share one machine.
        builder.environment()
                .putAll(Map.of("GRAPE_RAFT_ELECTION_TIMEOUT_MS", "2000", "GRAPE_JOURNAL_SEGMENT_MIB", "16"));
        nodes.put(
                node,
                builder.redirectErrorStream(true)
                        .redirectOutput(log(node).toFile())
                        .start());
    }

    /** Waits for a condition, and fails with the log of any node that exits meanwhile. */
    void await(String description, BooleanSupplier condition) {
        Wait.until(description, () -> {
            nodes.forEach((node, process) -> assertThat(process.isAlive())
                    .as(() -> run("tail " + log(node)))
                    .isTrue());
            return condition.getAsBoolean();
        });
    }

    void kill(int node) {
        nodes.remove(node).destroyForcibly().onExit().join();
    }

    private Path log(int node) {
        return directory.resolve(node + ".log");
    }

    @Override
    public void close() {
        nodes.values().forEach(Process::destroy);
        nodes.values().forEach(process -> process.onExit().join());
    }
}
