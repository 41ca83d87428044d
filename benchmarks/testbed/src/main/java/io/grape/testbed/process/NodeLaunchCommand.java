package io.grape.testbed.process;

import io.grape.cli.GrapeCli;
import io.grape.node.config.OperationSettings;
import io.grape.platform.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Builds the command that starts a node through the {@code bin/grape} launcher, as in production. */
public final class NodeLaunchCommand {
    /** If this system property is true, nodes warm up and use the class cache, as those of users do. */
    public static final String WARM_PROPERTY = "grape.nodes.warm";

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

    /** Returns the command for another main class, which must not transform classes. */
    public static List<String> of(Class<?> main, List<String> options) {
        String home = System.getProperty("grape.home");
        Path launcher = Path.of(home == null ? "." : home, "bin", "grape").toAbsolutePath();
        String startup = Boolean.getBoolean(WARM_PROPERTY) && main == GrapeCli.class
                ? "GRAPE_WARM_UP_MAX_S="
                        + System.getenv()
                                .getOrDefault(
                                        "GRAPE_WARM_UP_MAX_S",
                                        Integer.toString(OperationSettings.DEFAULT_WARM_UP_SECONDS))
                : "GRAPE_AOT_CACHE=off";
        return home == null || !Files.isExecutable(launcher)
                ? JavaCommand.of(main.getName(), options)
                // env and the launcher both exec, so the node keeps the pid of the started process.
                : List.of(
                        "/usr/bin/env",
                        startup,
                        "GRAPE_CLASSPATH=" + System.getProperty("java.class.path"),
                        "GRAPE_MAIN_CLASS=" + main.getName(),
                        "GRAPE_JAVA_OPTS=" + String.join(" ", options),
                        launcher.toString());
    }
}
