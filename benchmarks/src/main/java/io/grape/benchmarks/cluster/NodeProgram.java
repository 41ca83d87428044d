package io.grape.benchmarks.cluster;

import io.grape.cli.GrapeCli;
import io.grape.platform.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** How nodes are started that are measured: as operators start them, by {@code ./grape}. */
public final class NodeProgram {
    private NodeProgram() {}

    /**
     * Returns the command up to the arguments. Without the launcher, as in a test, it is a JVM like this one.
     *
     * @param options of the JVM, in place of those of the launcher for heap and collector
     */
    public static List<String> of(List<String> options) {
        return of(GrapeCli.class, options);
    }

    /** The same for a main class of this module that needs no other library than a node does, and changes no class. */
    public static List<String> of(Class<?> main, List<String> options) {
        String home = System.getProperty("grape.home");
        Path launcher = Path.of(home == null ? "." : home, "grape").toAbsolutePath();
        return home == null || !Files.isExecutable(launcher)
                ? JavaCommand.of(main.getName(), options)
                // Each replaces itself by the next: the process that is started becomes the node.
                : List.of(
                        "/usr/bin/env",
                        "GRAPE_BUILD=off",
                        "GRAPE_MAIN_CLASS=" + (main.equals(GrapeCli.class) ? "" : main.getName()),
                        "GRAPE_JAVA_OPTS=" + String.join(" ", options),
                        launcher.toString());
    }
}
