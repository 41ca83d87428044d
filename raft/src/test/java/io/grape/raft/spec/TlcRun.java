package io.grape.raft.spec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of running the TLC model checker in a separate process with a 1 GB heap. Long runs use two workers.
 *
 * @param output TLC's combined standard output and error
 */
public record TlcRun(String output) {
    /** The specification directory, resolved so that tests in sibling modules can also use it. */
    public static final Path SPECIFICATION =
            Path.of("..", "raft", "src", "spec").toAbsolutePath().normalize();

    /** JIT flag for runs of a few seconds, which halves their CPU time. */
    public static final String SHORT = "-XX:TieredStopAtLevel=1";

    /** JIT flag for longer runs. */
    public static final String LONG = "-XX:+TieredCompilation";

    private static final Pattern STATES =
            Pattern.compile("(\\d+) states generated, (\\d+) distinct states found, 0 states left on queue");
    private static final Pattern DEPTH = Pattern.compile("depth of the complete state graph search is (\\d+)");
    private static final Pattern VIOLATED =
            Pattern.compile("(?:Invariant|Action property|Temporal property|Property) (\\w+) is violated");
    private static final Pattern REACHED = Pattern.compile("<<\"REACHED\", (\\d+), (\\d+)>>");
    private static final long TIMEOUT_SECONDS = 300;

    /**
     * Copies the specification into the directory and runs TLC there.
     *
     * @param module name of a module in the directory or in the specification
     * @param configuration contents of the TLC configuration file
     * @param jitFlag {@link #SHORT} or {@link #LONG}
     */
    public static TlcRun of(Path directory, String module, String configuration, String jitFlag) {
        try {
            try (Stream<Path> files = Files.list(SPECIFICATION)) {
                for (Path file :
                        files.filter(f -> f.toString().endsWith(".tla")).toList()) {
                    Path copy = directory.resolve(file.getFileName());
                    if (!Files.exists(copy)) {
                        Files.copy(file, copy);
                    }
                }
            }
            Files.writeString(directory.resolve(module + ".cfg"), configuration);
            Path log = directory.resolve(module + ".out");
            Process process = new ProcessBuilder(command(directory, module, jitFlag))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    throw new IllegalStateException(
                            "TLC timed out after " + TIMEOUT_SECONDS + " s on module " + module);
                }
            } finally {
                process.destroyForcibly();
            }
            return new TlcRun(Files.readString(log));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for TLC", e);
        }
    }

    private static List<String> command(Path directory, String module, String jitFlag) {
        String tools = tlc2.TLC
                .class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-Xss16m",
                "-XX:+UseSerialGC",
                jitFlag,
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                tools,
                "tlc2.TLC",
                "-workers",
                jitFlag.equals(LONG) ? "2" : "1",
                "-nowarning",
                "-metadir",
                directory.resolve("states").toString(),
                module);
    }

    /** Returns whether TLC explored every state without finding a violation. */
    public boolean passed() {
        return output.contains("Model checking completed. No error has been found.")
                && STATES.matcher(output).find();
    }

    /** Returns the name of the violated property, or an empty string. */
    public String violatedProperty() {
        Matcher matcher = VIOLATED.matcher(output);
        return matcher.find() ? matcher.group(1) : "";
    }

    /** Returns the number of distinct states, or 0 if the run did not complete. */
    public long distinctStates() {
        Matcher matcher = STATES.matcher(output);
        return matcher.find() ? Long.parseLong(matcher.group(2)) : 0;
    }

    /** Returns the depth of the state graph search. */
    public long depth() {
        Matcher matcher = DEPTH.matcher(output);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    /** Returns whether the specification accepts the original trace (0) or the given mutant (numbered from 1). */
    public boolean accepts(int mutant) {
        return output.contains("<<\"ACCEPTED\", " + mutant + ">>");
    }

    /** Returns the output without progress and parser messages. */
    public String filteredOutput() {
        return output.lines()
                .filter(l -> !REACHED.matcher(l).find() && !l.startsWith("Parsing") && !l.startsWith("Semantic"))
                .collect(Collectors.joining("\n"));
    }

    /** Maps the original trace (0) and each mutant to the first event that the specification could not match. */
    public Map<Integer, Integer> reached() {
        Map<Integer, Integer> reached = new TreeMap<>();
        Matcher matcher = REACHED.matcher(output);
        while (matcher.find()) {
            reached.merge(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)), Math::max);
        }
        return reached;
    }
}
