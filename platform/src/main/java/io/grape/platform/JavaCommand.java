package io.grape.platform;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of another JVM like this one: same binary, flags and class path. */
public final class JavaCommand {
    /** Agents (coverage, debuggers) serve this process only. One that the environment names would be loaded twice. */
    private static final List<String> AGENTS = List.of("-javaagent:", "-agentlib:", "-agentpath:");

    private JavaCommand() {}

    /**
     * Returns the command up to and including the main class.
     *
     * @param mainClass  what runs
     * @param jvmOptions after those of this process, without its sizes of the heap
     */
    public static List<String> of(String mainClass, List<String> jvmOptions) {
        return of(mainClass, System.getProperty("java.class.path"), jvmOptions);
    }

    /** As {@link #of(String, List)}, with another class path. */
    public static List<String> of(String mainClass, String classPath, List<String> jvmOptions) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current()
                .info()
                .command()
                .orElseGet(() ->
                        Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        flags().stream().filter(flag -> !flag.startsWith("-Xm")).forEach(command::add);
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath, mainClass));
        return command;
    }

    /** Returns the flags of this JVM that another one may have too. */
    public static List<String> flags() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> AGENTS.stream().noneMatch(flag::startsWith))
                .toList();
    }
}
