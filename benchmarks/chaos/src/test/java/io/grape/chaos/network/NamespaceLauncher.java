package io.grape.chaos.network;

import static org.junit.jupiter.api.Assumptions.abort;

import io.grape.platform.JavaCommand;
import io.grape.testbed.FaultyCluster;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Support for tests that need a {@link Network}. Skips the test if {@code bin/own-network} fails. */
public final class NamespaceLauncher {
    private NamespaceLauncher() {}

    /** Returns a command that runs a main class in a private network namespace. */
    public static String[] command(Class<?> main, String... arguments) {
        String script = Path.of("../../bin/own-network").toAbsolutePath().toString();
        try {
            Subprocess.run(script);
        } catch (IOException e) {
            abort(e.getMessage());
        }
        List<String> command = new ArrayList<>(List.of(script));
        command.addAll(JavaCommand.of(main.getName(), FaultyCluster.FAST_START_JVM_OPTIONS));
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }
}
