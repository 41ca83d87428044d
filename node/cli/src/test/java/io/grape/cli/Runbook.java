package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The commands in a section of a guide, to be run in order. Closing it fails if any was left out. */
final class Runbook implements AutoCloseable {
    private final Queue<String> commands = new ArrayDeque<>();

    /** Reads the {@code sh} blocks under a heading, such as {@code "## Restore"}, and under its subheadings. */
    Runbook(String page, String heading) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../../docs/how-to", page));
        assertThat(lines).contains(heading);
        boolean inBlock = false;
        for (int i = lines.indexOf(heading) + 1; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("```")) {
                // Requests with placeholders cannot run as they are, so their comment names the test that sends them.
                // Commands that install a scheduled job must never run on a developer's machine.
                inBlock = line.equals("```sh")
                        && !lines.get(i - 1).matches(".*(Test sends these requests|needs systemd or Kubernetes).*");
            } else if (inBlock) {
                commands.add(line);
            } else if (line.startsWith("#") && line.indexOf(' ') <= heading.indexOf(' ')) {
                break;
            }
        }
    }

    String next() {
        return commands.remove();
    }

    boolean hasNext() {
        return !commands.isEmpty();
    }

    /** Adapts the next command to the test, runs it and returns its output. A plain grape command runs in this JVM. */
    String runNext(UnaryOperator<String> adapt) {
        String command = adapt.apply(next());
        return command.startsWith("grape ")
                ? RecoveryFixture.run(Stream.of(command.split(" ", -1)).skip(1).toArray())
                : Shell.run(command);
    }

    @Override
    public void close() {
        assertThat(commands).as("commands that were not run").isEmpty();
    }
}
