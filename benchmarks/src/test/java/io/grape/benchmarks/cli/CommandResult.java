package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.grape.benchmarks.report.compare.Comparison;
import io.grape.cli.GrapeCli;
import io.grape.platform.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of running a command in a child process.
 *
 * @param exitCode process exit code
 * @param output combined stdout and stderr
 * @param reportDirectory directory that contains the reports
 */
record CommandResult(int exitCode, String output, Path reportDirectory) {
    private static final Path REPOSITORY_ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    /** Matches a report row with failed requests. */
    private static final String FAILED_REQUESTS =
            "\\{\"name\":\"[^{}]*(not acknowledged|not answered|given up)\":[1-9]";

    /** Runs {@code grape} with the given JVM options, which its child processes inherit. */
    static CommandResult runGrape(List<String> options, List<String> arguments, Path reportDirectory)
            throws IOException, InterruptedException {
        List<String> java = JavaCommand.of(GrapeCli.class.getName(), options);
        return run(Stream.concat(java.stream(), arguments.stream()).toList(), reportDirectory);
    }

    static CommandResult run(List<String> command, Path reportDirectory) throws IOException, InterruptedException {
        Path log = reportDirectory.resolve("printed.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(REPOSITORY_ROOT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Process process = builder.start();
        try {
            boolean exited = process.waitFor(TIMEOUT);
            String output = Files.readString(log);
            assertThat(exited).as("%s", output).isTrue();
            return new CommandResult(process.exitValue(), output, reportDirectory);
        } finally {
            process.destroy();
        }
    }

    CommandResult assertSucceeded() {
        assertThat(exitCode).as("%s", output).isZero();
        return this;
    }

    /** Asserts that every report was printed, is readable by {@code bench compare}, and shows no failed requests. */
    CommandResult assertValidReports() throws Exception {
        List<Path> reports = reports();
        assertThat(reports)
                .as("a column marked lower-is-better or higher-is-better; output:%n%s", output)
                .anySatisfy(report -> assertThat(report).content().containsPattern("\"better\":\"(lower|higher)\""));
        for (Path report : reports) {
            assertThat(output).containsSubsequence("|---|", "written to " + report);
            assertThat(report).content().doesNotContainPattern(FAILED_REQUESTS);
            assertThatNoException()
                    .as("comparable results in %s", report)
                    .isThrownBy(() -> Comparison.of(report, report));
        }
        return this;
    }

    /** Returns this result without the output that precedes a report's title. */
    CommandResult from(String title) {
        return new CommandResult(exitCode, output.substring(output.indexOf("## " + title)), reportDirectory);
    }

    /** Returns a value from the first printed table row that starts with {@code row} and has the given column. */
    double tableValue(String row, String column) {
        int columnIndex = -1;
        for (String line :
                output.lines().filter(candidate -> candidate.startsWith("| ")).toList()) {
            List<String> cells = Stream.of(line.substring(1).split("\\|", -1))
                    .map(String::strip)
                    .toList();
            if (cells.getFirst().isEmpty()) {
                columnIndex = cells.indexOf(column);
            } else if (columnIndex > 0 && cells.getFirst().startsWith(row)) {
                return Double.parseDouble(cells.get(columnIndex).replaceAll(",| .*", ""));
            }
        }
        throw new AssertionError("no column '" + column + "' for row '" + row + "' in output:\n" + output);
    }

    private List<Path> reports() throws IOException {
        try (Stream<Path> files = Files.list(reportDirectory)) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .filter(file -> !file.endsWith("all.json") && !file.endsWith("micro-jmh.json"))
                    .toList();
        }
    }
}
