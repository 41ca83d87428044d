package io.grape.platform;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command line for a child JVM with the same executable, flags and class path as this one. */
public final class JavaCommand {
    /**
     * Agents such as debuggers are not inherited. An agent configured in the environment would otherwise load twice.
     */
    private static final List<String> AGENT_PREFIXES = List.of("-javaagent:", "-agentlib:", "-agentpath:");

    private JavaCommand() {}

    /**
     * Returns the command up to and including the main class.
     *
     * @param mainClass fully qualified name of the main class
     * @param jvmOptions options appended to the inherited flags, which exclude heap sizes
     */
    public static List<String> of(String mainClass, List<String> jvmOptions) {
        return of(mainClass, System.getProperty("java.class.path"), jvmOptions);
    }

    /** Like {@link #of(String, List)}, but with the given class path. */
    public static List<String> of(String mainClass, String classPath, List<String> jvmOptions) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current()
                .info()
                .command()
                .orElseGet(() ->
                        Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        inheritableFlags().stream().filter(flag -> !flag.startsWith("-Xm")).forEach(command::add);
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, mainClass));
        return command;
    }

    /** Returns this JVM's flags, excluding agents. */
    public static List<String> inheritableFlags() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> AGENT_PREFIXES.stream().noneMatch(flag::startsWith))
                .toList();
    }
}
