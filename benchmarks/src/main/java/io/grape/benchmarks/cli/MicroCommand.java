package io.grape.benchmarks.cli;

import io.grape.benchmarks.harness.BenchmarkCommand;
import io.grape.benchmarks.micro.MicroBenchmarks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code grape bench micro} command. */
@Command(
        name = "micro",
        description = "Runs JMH microbenchmarks and reports bytes allocated per operation.",
        footerHeading = "%nExamples:%n",
        footer = "  grape bench micro Router Codec --quick")
final class MicroCommand extends BenchmarkCommand {
    @Parameters(paramLabel = "PATTERN", description = "Regular expressions for Class.method; none selects all.")
    private List<String> patterns = List.of();

    @Override
    protected void run() throws IOException {
        Path jmhResults = common.outputDirectory().resolve("micro-jmh.json");
        try {
            publish(MicroBenchmarks.run(patterns, common.isQuick(), jmhResults), "micro");
        } catch (RunnerException e) {
            throw new IllegalStateException("a microbenchmark failed", e);
        }
    }
}
