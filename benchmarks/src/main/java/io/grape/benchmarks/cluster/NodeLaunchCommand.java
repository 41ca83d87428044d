package io.grape.benchmarks.cluster;

import io.grape.cli.GrapeCli;
import io.grape.platform.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Builds the command that starts a benchmark node through the {@code ./grape} launcher, as in production. */
public final class NodeLaunchCommand {
    private NodeLaunchCommand() {}

    /**
     * Returns the command without program arguments. Falls back to plain {@code java} if the launcher is unavailable,
     * as in tests.
     *
     * @param options JVM options that replace the launcher's heap and garbage collector options
     */
    public static List<String> of(List<String> options) {
        return of(GrapeCli.class, options);
    }

    /**
     * Returns the command for another main class of this module. That class may use only the node's libraries and
     * must not transform classes.
     */
    public static List<String> of(Class<?> main, List<String> options) {
        String home = System.getProperty("grape.home");
        Path launcher = Path.of(home == null ? "." : home, "grape").toAbsolutePath();
        return home == null || !Files.isExecutable(launcher)
                ? JavaCommand.of(main.getName(), options)
                // env and the launcher both exec, so the node keeps the pid of the started process.
                : List.of(
                        "/usr/bin/env",
                        "GRAPE_BUILD=off",
                        "GRAPE_MAIN_CLASS=" + (main.equals(GrapeCli.class) ? "" : main.getName()),
                        "GRAPE_JAVA_OPTS=" + String.join(" ", options),
                        launcher.toString());
    }
}
