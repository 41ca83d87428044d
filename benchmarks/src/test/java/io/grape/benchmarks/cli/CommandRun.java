package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.grape.benchmarks.process.ChildJvm;
import io.grape.benchmarks.report.compare.Comparison;
import io.grape.cli.GrapeCli;
import io.grape.platform.JavaCommand;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A command that has run in a process of its own.
 *
 * @param exitCode with which it ended
 * @param printed  to both streams
 * @param out      where its reports are
 */
record CommandRun(int exitCode, String printed, Path out) {
    private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    /** A row of a report in which requests failed, unless they were those of a peer that has had no time to warm up. */
    private static final String FAILED_REQUESTS =
            "\\{\"name\":\"(?!Apache Ratis|SOFAJRaft)[^{}]*(not acknowledged|not answered|given up)\":[1-9]";

    /** Runs {@code grape}; the processes that it starts inherit the options of its JVM. */
    static CommandRun grape(List<String> options, List<String> arguments, Path out)
            throws IOException, InterruptedException {
        List<String> java = JavaCommand.of(GrapeCli.class.getName(), options);
        return of(Stream.concat(java.stream(), arguments.stream()).toList(), out);
    }

    static CommandRun of(List<String> command, Path out) throws IOException, InterruptedException {
        Path log = out.resolve("printed.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(HOME.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // Clients and members are processes of their own; of two options of one name JaCoCo takes the last.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("-javaagent:") && flag.contains("jacoco"))
                .forEach(agent -> builder.environment()
                        .put("JAVA_TOOL_OPTIONS", "\"" + agent + ",includes=io/grape/benchmarks/**\""));
        Process process = builder.start();
        try {
            boolean hasEnded = process.waitFor(PATIENCE);
            String printed = Files.readString(log);
            assertThat(hasEnded).as("%s", printed).isTrue();
            return new CommandRun(process.exitValue(), printed, out);
        } finally {
            ChildJvm.end(process, Duration.ofMinutes(1));
        }
    }

    CommandRun assertEndedWell() {
        assertThat(exitCode).as("%s", printed).isZero();
        return this;
    }

    /** Each report is a table and figures that can be compared, and no request has failed. */
    CommandRun assertReported() throws Exception {
        List<Path> reports = reports();
        assertThat(reports)
                .as("a column that says which way is good, after%n%s", printed)
                .anySatisfy(report -> assertThat(report).content().containsPattern("\"better\":\"(lower|higher)\""));
        for (Path report : reports) {
            assertThat(printed).containsSubsequence("|---|", "written to " + report);
            assertThat(report).content().doesNotContainPattern(FAILED_REQUESTS);
            assertThatNoException()
                    .as("compare finds figures in %s", report)
                    .isThrownBy(() -> Comparison.of(report, report));
        }
        return this;
    }

    /** Returns a figure of the printed tables, from the first row whose name begins so and that has that column. */
    double figure(String row, String column) {
        int at = -1;
        for (String line : printed.lines().filter(each -> each.startsWith("| ")).toList()) {
            List<String> cells = Stream.of(line.substring(1).split("\\|", -1))
                    .map(String::strip)
                    .toList();
            if (cells.getFirst().isEmpty()) {
                at = cells.indexOf(column);
            } else if (at > 0 && cells.getFirst().startsWith(row)) {
                return Double.parseDouble(cells.get(at).replaceAll(",| .*", ""));
            }
        }
        throw new AssertionError("no '" + column + "' of '" + row + "' in\n" + printed);
    }

    private List<Path> reports() throws IOException {
        try (Stream<Path> files = Files.list(out)) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .filter(file -> !file.endsWith("all.json") && !file.endsWith("micro-jmh.json"))
                    .toList();
        }
    }
}
